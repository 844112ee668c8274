# An invitation contains the mesh key. So both commands hide their results, and join.yml shows only their errors.
- name: Get an invitation # noqa: run-once[task]
  ansible.builtin.command: onlink invite
  delegate_to: "{{ onlink_mesh.inviters[0] }}"
  run_once: true
  register: onlink_common_invitation
  changed_when: false
  failed_when: false
  no_log: true
  when: not onlink_grants | bool

- name: Get an invitation with a grant
  ansible.builtin.include_tasks: grant.yml
  when: onlink_grants | bool

- name: Join the mesh
  ansible.builtin.command:
    argv: "{{ ['onlink', 'join'] + onlink_setup_flags + ([] if onlink_host.member else onlink_new_flags) }}"
    stdin: "{{ onlink_invitation.stdout }}"
  register: onlink_join
  changed_when: (onlink_join.stdout | default('{}', true) | from_json).changed | default(false)
  failed_when: false
  no_log: true
  when: onlink_invitation.rc == 0
