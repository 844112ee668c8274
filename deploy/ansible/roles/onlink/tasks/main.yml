- name: Look for the key of a mesh
  ansible.builtin.stat:
    path: /etc/onlink/key
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: onlink_key

- name: Install the package
  ansible.builtin.import_tasks: install.yml
  when: onlink_package | length > 0 and (onlink_key.stat.exists or not onlink_retired | bool)

- name: Find or start the mesh
  ansible.builtin.import_tasks: find.yml

# "onlink set" refuses some changes while a member is out.
- name: Bring back members that are out
  ansible.builtin.include_tasks: join.yml
  when: onlink_host.member and not onlink_host.retired and not ansible_check_mode

- name: Set the settings of the members
  ansible.builtin.include_tasks: settings.yml
  vars:
    onlink_change: "{{ ['set'] + onlink_flags }}"
  when: onlink_host.member and onlink_has_command and onlink_flags | length > 0

- name: Unset the settings of the members
  ansible.builtin.include_tasks: settings.yml
  vars:
    onlink_change: "{{ ['unset'] + onlink_unwanted }}"
  when: onlink_host.member and onlink_has_command and onlink_unwanted | length > 0

- name: Add the new hosts
  ansible.builtin.include_tasks: join.yml
  when: not onlink_host.member and not onlink_host.retired and not ansible_check_mode

# Hosts behind NAT may need this host until its successor has joined.
- name: Retire the host
  ansible.builtin.command:
    cmd: onlink reset --yes
    removes: /etc/onlink/key
  when: onlink_host.member and onlink_host.retired

- name: Check the status
  ansible.builtin.command: onlink status --check
  register: onlink_check
  until: onlink_check.rc == 0
  retries: 20
  delay: 3
  changed_when: false
  when: not onlink_host.retired and not ansible_check_mode
