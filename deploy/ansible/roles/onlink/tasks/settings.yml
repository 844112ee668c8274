# The command refuses an unsafe change with the status 1. It then names the steps that come first, such as "unset key".
- name: Change the settings where that is safe
  ansible.builtin.command:
    argv: "{{ ['onlink'] + onlink_change + onlink_set_flags }}"
  register: onlink_try
  throttle: 1
  check_mode: false
  changed_when: (onlink_try.stdout | default('{}', true) | from_json).changed | default(false)
  failed_when: onlink_try.rc not in [0, 1]

- name: Refuse a first step that changes no setting
  ansible.builtin.fail:
    msg: >-
      This host asks for a first step that is no plain 'onlink set' or 'onlink unset'. Make the change by hand on the
      host to see that step, and use the role of the host's version of Onlink.
  ignore_errors: false
  when: >-
    (onlink_try.stdout | default('{}', true) | from_json).first | default([])
    | map('join', ' ') | reject('match', onlink_step_pattern) | list | length > 0

- name: Take the steps that come first
  ansible.builtin.command:
    argv: "{{ ['onlink'] + item + onlink_set_flags }}"
  loop: "{{ (onlink_try.stdout | from_json).first | default([]) }}"
  register: onlink_first
  throttle: 1
  check_mode: false
  changed_when: onlink_first.rc == 0

# A host needs a moment to hear of the changes on the others. With --check, the first steps were not taken.
- name: Change the remaining settings
  ansible.builtin.command:
    argv: "{{ ['onlink'] + onlink_change + onlink_set_flags }}"
  register: onlink_rest
  until: onlink_rest.rc != 1
  retries: 2
  delay: 5
  throttle: 1
  check_mode: false
  changed_when: onlink_rest.rc == 0
  when: onlink_try.rc == 1 and not (ansible_check_mode and onlink_first is changed)
