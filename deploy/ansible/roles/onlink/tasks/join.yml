# An invitation contains the mesh key. So both commands hide their results, and the last task shows only their errors.
- name: Get an invitation # noqa: run-once[task]
  ansible.builtin.command: onlink invite
  delegate_to: "{{ onlink_mesh.inviters[0] }}"
  run_once: true
  register: onlink_invitation
  changed_when: false
  failed_when: false
  no_log: true

- name: Join the mesh
  ansible.builtin.command:
    argv: "{{ ['onlink', 'join'] + onlink_setup_flags + ([] if onlink_host.member else onlink_flags) }}"
    stdin: "{{ onlink_invitation.stdout }}"
  register: onlink_join
  changed_when: (onlink_join.stdout | default('{}', true) | from_json).changed | default(false)
  failed_when: false
  no_log: true
  when: onlink_invitation.rc == 0

# A member that is not connected yet has the status 69. The new settings may connect it, and the last check fails otherwise.
- name: Say why the host has not joined
  ansible.builtin.fail:
    msg: "{{ onlink_last.stderr | default(onlink_last.msg, true) }}"
  vars:
    onlink_last: "{{ onlink_invitation if onlink_join is skipped else onlink_join }}"
  when: onlink_last.rc not in ([0, 69] if onlink_host.member else [0])
