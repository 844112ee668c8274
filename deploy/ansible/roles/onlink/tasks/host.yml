- name: Look for the key of a mesh
  ansible.builtin.stat:
    path: /etc/onlink/key
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: onlink_key

- name: Install the package
  ansible.builtin.import_tasks: install.yml
  when: onlink_package is truthy and (onlink_key.stat.exists or not onlink_retired | bool)

- name: Find or start the mesh
  ansible.builtin.import_tasks: find.yml

- name: Create the authority of a running mesh, and renew the grant of its host
  ansible.builtin.command:
    argv: "{{ ['onlink', 'init', '--grants'] + onlink_setup_flags }}"
  register: onlink_init
  changed_when: (onlink_init.stdout | default('{}', true) | from_json).changed | default(false)
  any_errors_fatal: true
  when: onlink_grants | bool and onlink_host.member and inventory_hostname == onlink_authority and not ansible_check_mode

# "onlink set" refuses some changes while a member is out, or lacks a grant.
- name: Bring back members that are out, and renew grants
  ansible.builtin.include_tasks:
    file: join.yml
    apply:
      ignore_errors: "{{ onlink_host.retired }}"
  when: onlink_host.member and (onlink_grants | bool or not onlink_host.retired) and not ansible_check_mode

# A host that retires takes part, because its old settings could hold up the others.
- name: Set the settings of the members
  ansible.builtin.include_tasks:
    file: settings.yml
    apply:
      ignore_errors: "{{ onlink_host.retired }}"
  vars:
    onlink_change: >-
      {{ ['set'] + onlink_flags + (['--authority=/etc/onlink/authority.pub'] if onlink_grants | bool and not ansible_check_mode else []) }}
  when: onlink_host.member and onlink_has_command and onlink_flags | length > 0

- name: Unset the settings of the members
  ansible.builtin.include_tasks:
    file: settings.yml
    apply:
      ignore_errors: "{{ onlink_host.retired }}"
  vars:
    onlink_change: "{{ ['unset'] + onlink_unwanted }}"
  when: onlink_host.member and onlink_has_command and onlink_unwanted | length > 0

- name: Renew the grants for a larger overlay
  ansible.builtin.include_tasks: join.yml
  when: onlink_grants | bool and 'overlay-cidr' in onlink_values and onlink_host.member and not onlink_host.retired and not ansible_check_mode

- name: Add the new hosts
  ansible.builtin.include_tasks: join.yml
  when: not onlink_host.member and not onlink_host.retired and not ansible_check_mode and inventory_hostname not in onlink_mesh.inviters

# Hosts behind NAT may need this host until its successor has joined.
- name: Retire the host
  when: onlink_host.member and onlink_host.retired
  block:
    - name: Keep the host while new hosts are missing
      ansible.builtin.fail:
        msg: This host stays in the mesh until {{ onlink_missing | join(', ') }} has joined.
      vars:
        onlink_missing: >-
          {{ onlink_seen | rejectattr('member') | rejectattr('retired') | map(attribute='name') | list | difference(ansible_play_hosts) }}
      when: onlink_missing | length > 0

    - name: Leave the mesh
      ansible.builtin.command:
        cmd: onlink reset --yes
        removes: /etc/onlink/key

    # The host could report the name of another member, so the inventory must agree.
    - name: Revoke the grant, and free its name and subnets
      ansible.builtin.command:
        argv: [onlink, remove, --keep-key, "{{ onlink_new_name }}"]
      delegate_to: "{{ onlink_authority }}"
      throttle: 1
      changed_when: true
      when:
        - onlink_grants | bool and not hostvars[onlink_authority].onlink_host.retired | default(false)
        - (onlink_address.stdout | default('{}', true) | from_json).name | default('') == onlink_new_name

# Another host that is off, or that gets no subnet, must not fail this one.
- name: Check the status
  ansible.builtin.command: onlink status --check
  register: onlink_check
  failed_when: >-
    onlink_check.rc != 0 and (onlink_check.stdout is not search('(?m)^problem ')
    or onlink_check.stdout is search('(?m)^problem +(?! |no subnet is chosen yet on |this host has lost [^ ]+, its only)'))
  until: onlink_check is not failed
  retries: 20
  delay: 3
  changed_when: false
  when: not onlink_host.retired and not ansible_check_mode

- name: Read the notes of the status
  ansible.builtin.command: onlink status --json
  register: onlink_final
  changed_when: false
  when: onlink_check is not skipped

- name: Show the notes
  ansible.builtin.debug:
    msg: "{{ onlink_notes | map(attribute='text') | zip(onlink_notes | map(attribute='advice')) | map('select') | map('join', '; ') | list }}"
  vars:
    onlink_notes: "{{ (onlink_final.stdout | from_json).problems | selectattr('severity', 'eq', 'note') | list }}"
  when: onlink_check is not skipped and onlink_notes | length > 0
