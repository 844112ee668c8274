- name: Invite the host
  ansible.builtin.import_tasks: invite.yml

# A new host behind 1:1 NAT learns its public address only from the members.
- name: Try again with the public address
  ansible.builtin.include_tasks: invite.yml
  loop: >-
    {{ [(onlink_join.stdout | default('{}', true) | from_json).public_ip | default('') | string]
       | select('match', onlink_ip_pattern) | list }}
  loop_control:
    loop_var: onlink_seen_at

# A member that is not connected yet has the status 69. The new settings may connect it, and the last check fails otherwise.
- name: Say why the host has not joined
  ansible.builtin.fail:
    msg: "{{ onlink_last.stderr | default(onlink_last.msg, true) }}"
  vars:
    onlink_last: "{{ onlink_invitation if onlink_join is skipped else onlink_join }}"
  when: onlink_last.rc not in ([0, 69] if onlink_host.member else [0])
