- name: Read the address of the authority's host # noqa: run-once[task]
  ansible.builtin.command: onlink address
  delegate_to: "{{ onlink_authority }}"
  run_once: true
  register: onlink_seed
  changed_when: false
  when: not onlink_host.member

- name: Read the addresses and the node key
  ansible.builtin.command:
    argv: >-
      {{ ['onlink', 'address', '--json']
         + ([] if onlink_host.member else ['--seed=' ~ onlink_seed.stdout] + onlink_flags | select('match', '--node-ip=') | list) }}
  register: onlink_address
  changed_when: false

- name: Note the name that the host reports
  ansible.builtin.set_fact:
    onlink_name: "{{ (onlink_address.stdout | from_json).name | string if onlink_host.member else '' }}"

- name: Collect the names of all hosts # noqa: run-once[task]
  ansible.builtin.set_fact:
    onlink_names: >-
      {{ groups[onlink_group]
         + groups[onlink_group] | map('extract', hostvars, ['onlink_host_settings', 'node-name']) | select('defined') | list
         + groups[onlink_group] | map('extract', hostvars, 'onlink_name') | select('defined') | list }}
  run_once: true

# Names and node keys are public, so a member could report those of another one.
- name: Refuse the name of another host
  ansible.builtin.fail:
    msg: >-
      This host reports the name {{ onlink_name }}, which another host has too. If it is the right one, give it that node-name
      in onlink_host_settings.
  ignore_errors: false
  when: >-
    onlink_host.member and onlink_name not in [inventory_hostname, onlink_new_name]
    and onlink_names | select('eq', onlink_name) | list | length > 1

# The host may be hostile. Its answers cannot become flags, and a new name, a subnet or a LAN comes only from the inventory.
- name: Sign the grant
  ansible.builtin.command:
    argv: >-
      {{ ['onlink', 'invite', onlink_own.name | regex_replace('^-', '?') if onlink_host.member else onlink_new_name]
         + (onlink_addresses | map('string') | select('match', '[0-9.]+$') | list)[:1] + ['--node-ip=' ~ onlink_own.node_ip]
         + (['--renew', '--node-key=' ~ onlink_own.node_key] if onlink_host.member else [])
         + onlink_flags | select('match', '--(lan|subnet)=') | list }}
  vars:
    onlink_own: "{{ onlink_address.stdout | from_json }}"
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
