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

# "onlink set" refuses some changes while a member is out.
- name: Bring back members that are out
  ansible.builtin.include_tasks: join.yml
  when: onlink_host.member and not onlink_host.retired and not ansible_check_mode

# A host that retires takes part, because its old settings could hold up the others.
- name: Set the settings of the members
  ansible.builtin.include_tasks:
    file: settings.yml
    apply:
      ignore_errors: "{{ onlink_host.retired }}"
  vars:
    onlink_change: "{{ ['set'] + onlink_flags }}"
  when: onlink_host.member and onlink_has_command and onlink_flags | length > 0

- name: Unset the settings of the members
  ansible.builtin.include_tasks:
    file: settings.yml
    apply:
      ignore_errors: "{{ onlink_host.retired }}"
  vars:
    onlink_change: "{{ ['unset'] + onlink_unwanted }}"
  when: onlink_host.member and onlink_has_command and onlink_unwanted | length > 0

- name: Add the new hosts
  ansible.builtin.include_tasks: join.yml
  when: not onlink_host.member and not onlink_host.retired and not ansible_check_mode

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

- name: Check the status
  ansible.builtin.command: onlink status --check
  register: onlink_check
  until: onlink_check.rc == 0
  retries: 20
  delay: 3
  changed_when: false
  when: not onlink_host.retired and not ansible_check_mode
