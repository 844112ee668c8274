onlink_file: /var/cache/onlink.{{ 'rpm' if onlink_package is search('[.]rpm($|[?#])') else 'deb' }}

onlink_values: "{{ ({'encrypt': 'require'} if onlink_grants | bool else {}) | combine(onlink_settings or {}, onlink_host_settings or {}) }}"
onlink_wanted: "{{ onlink_values | dict2items }}"
onlink_unwanted: "{{ onlink_wanted | selectattr('value', 'none') | map(attribute='key') | list }}"

# One flag on each line. YAML reads an unquoted "off" as false.
onlink_flag_lines: |
  {% for one in onlink_wanted | rejectattr('value', 'none') %}
  {% if one.value is false and one.key in ['access', 'direct', 'encrypt', 'guard', 'http', 'relay'] %}
  --{{ one.key }}=off
  {% elif one.value == [] %}
  --{{ one.key }}=none
  {% else %}
  --{{ one.key }}={{ one.value | string | lower if one.value is boolean else [one.value] | flatten | map('trim') | join(',') }}
  {% endif %}
  {% endfor %}
onlink_flags: "{{ (onlink_flag_lines or '').split('\n') | select | list }}"

onlink_new_name: "{{ onlink_values['node-name'] | default(inventory_hostname, true) }}"
onlink_new_flags: >-
  {{ onlink_flags | reject('match', '--node-name=') | list + ['--node-name=' ~ onlink_new_name]
     if onlink_inventory_names | bool or onlink_grants | bool else onlink_flags }}
onlink_invitation: "{{ onlink_own_invitation if onlink_grants | bool else onlink_common_invitation }}"

onlink_setup_flags: "{{ ['--json'] + (['--open-firewall'] if onlink_open_firewall | bool else []) }}"
onlink_set_flags: "{{ ['--json', '--brief'] + (['--dry-run'] if ansible_check_mode else []) }}"

# With --check, a host may lack the new package, and its commands cannot run.
onlink_has_command: "{{ not (ansible_check_mode and (onlink_fetched or onlink_installed)) }}"
onlink_fetched: "{{ onlink_copy is changed or onlink_download is changed }}"
onlink_installed: "{{ onlink_apt is changed or onlink_again is changed or onlink_dnf is changed }}"

# Some versions of Ansible take text for a template once it has passed hostvars (CVE-2024-11079). So a host's text must
# match a pattern before it becomes a fact or an argument. A name that begins with a hyphen would become a flag.
onlink_name_pattern: '(?!-)[A-Za-z0-9._-]{1,63}\Z'
onlink_ip_pattern: '[0-9]{1,3}([.][0-9]{1,3}){3}\Z'
onlink_key_pattern: '[A-Za-z0-9]{0,64}\Z'
onlink_step_pattern: '(un)?set( [a-z][a-z0-9-]*(=[a-z0-9-]+)?)+\Z'

onlink_forged_facts: "{{ query('ansible.builtin.varnames', '^onlink_') | select('in', ansible_facts) | list }}"
onlink_forged_facts_advice: >-
  This host has a fact with the name of a variable of the role. If your playbook sets such a variable with set_fact,
  remove cacheable there, and run with --flush-cache. Otherwise the host has sent the fact, so delete the host from the
  inventory, and examine it.

onlink_own: "{{ onlink_address.stdout | from_json }}"
onlink_granted_name: "{{ (onlink_own.name | default('') if onlink_host.member else onlink_new_name) | string }}"

# What this run has found on the hosts of the mesh. Hosts that are out of reach, or outside --limit, are missing.
# So is a host that has sent onlink_host as a fact of its own.
onlink_seen: >-
  {{ groups[onlink_group] | map('extract', hostvars) | selectattr('onlink_host', 'defined')
     | rejectattr('ansible_facts.onlink_host', 'defined') | map(attribute='onlink_host') | list }}
onlink_unseen: "{{ groups[onlink_group] | difference(onlink_seen | map(attribute='name') | list) }}"
onlink_is_new_mesh: "{{ onlink_seen | selectattr('member') | list | length == 0 }}"

# A host that has missed a change of the key hears no peer, so the member that hears most peers invites.
onlink_inviters: >-
  {{ (onlink_seen | rejectattr('retired') if onlink_is_new_mesh
      else onlink_seen | selectattr('runs') | sort(attribute='peers,ready', reverse=true)) | map(attribute='name') | list }}
