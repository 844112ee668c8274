- name: Read the address of the authority's host # noqa: run-once[task]
  ansible.builtin.command: onlink address
  delegate_to: "{{ onlink_authority }}"
  run_once: true
  register: onlink_seed
  changed_when: false
  when: not onlink_host.member

- name: Refuse a wrong address of the authority's host
  ansible.builtin.fail:
    msg: >-
      The authority's host {{ onlink_authority }} reports no IPv4 address. Run 'onlink address' there, and install
      Onlink again if it prints anything else.
  when: not onlink_host.member and onlink_seed.stdout | string is not match(onlink_ip_pattern)

- name: Read the addresses and the node key
  ansible.builtin.command:
    argv: >-
      {{ ['onlink', 'address', '--json']
         + ([] if onlink_host.member else ['--seed=' ~ onlink_seed.stdout] + onlink_flags | select('match', '--node-ip=') | list) }}
  register: onlink_address
  changed_when: false

- name: Refuse a wrong name, address or node key
  ansible.builtin.fail:
    msg: >-
      This host has no valid {{ onlink_wrong | join(', ') }}. A name has 1 to 63 characters of A-Z a-z 0-9 . _ - and
      must not begin with a hyphen. Check the host's name in the inventory, and run 'onlink address --json' on the host.
      If you cannot explain that answer, delete the host from the inventory, and examine it.
  vars:
    onlink_valid:
      name: "{{ onlink_granted_name | string is match(onlink_name_pattern) }}"
      node_ip: "{{ onlink_own.node_ip | default('') | string is match(onlink_ip_pattern) }}"
      public_ip: "{{ onlink_own.public_ip | default('0.0.0.0', true) | string is match(onlink_ip_pattern) }}"
      node_key: "{{ onlink_own.node_key | default('') | string is match(onlink_key_pattern) }}"
    onlink_wrong: "{{ onlink_valid | dict2items | rejectattr('value') | map(attribute='key') | list }}"
  ignore_errors: false
  when: onlink_wrong | length > 0

# Outside a list, some versions of Ansible turn the name "no" into false.
- name: Note the name that the host reports
  ansible.builtin.set_fact:
    onlink_name: "{{ [onlink_own.name | string] if onlink_host.member else [] }}"

# The inventory may build a node-name from gathered facts, and a host that has failed keeps its facts.
- name: Collect the names of all hosts # noqa: run-once[task]
  ansible.builtin.set_fact:
    onlink_names: >-
      {{ (groups[onlink_group]
          + groups[onlink_group] | map('extract', hostvars, ['onlink_host_settings', 'node-name'])
            | select('defined') | list
          + groups[onlink_group] | map('extract', hostvars, 'onlink_name') | select('defined') | flatten)
         | map('string') | select('match', onlink_name_pattern) | list }}
  run_once: true

# Names and node keys are public, so a member could report those of another one.
- name: Refuse the name of another host
  ansible.builtin.fail:
    msg: >-
      This host reports the name {{ onlink_name[0] }}, which another host has too. If it is the right one, give it that
      node-name in onlink_host_settings.
  ignore_errors: false
  when: >-
    onlink_host.member and onlink_name[0] not in [inventory_hostname, onlink_new_name | string]
    and onlink_names | select('eq', onlink_name[0]) | list | length > 1

# The host may be hostile. Its answers cannot become flags, and a new name, a subnet or a LAN comes only from the inventory.
- name: Sign the grant
  ansible.builtin.command:
    argv: >-
      {{ ['onlink', 'invite', onlink_granted_name]
         + (onlink_addresses | map('string') | select('match', '[0-9.]+$') | list)[:1] + ['--node-ip=' ~ onlink_own.node_ip]
         + (['--renew', '--node-key=' ~ onlink_own.node_key] if onlink_host.member else [])
         + onlink_flags | select('match', '--(lan|subnet)=') | list }}
  vars:
    onlink_addresses:
      - "{{ onlink_values['public-ip'] | default('') }}"
      - "{{ onlink_seen_at | default(onlink_own.public_ip) }}"
      - "{{ onlink_values['node-ip'] | default('') }}"
      - "{{ onlink_own.node_ip }}"
  delegate_to: "{{ onlink_authority }}"
  throttle: 1
  register: onlink_own_invitation
  changed_when: false
  failed_when: false
  no_log: true
