# An agent needs a moment after its upgrade.
- name: Ask the agent
  ansible.builtin.command: onlink status --json
  register: onlink_status
  until: not onlink_installed or onlink_status.attempts > 10 or (onlink_status.rc == 0 and (onlink_status.stdout | from_json).ready)
  retries: 11
  delay: 3
  check_mode: false
  changed_when: false
  failed_when: false
  when: onlink_key.stat.exists

# Other hosts read this fact, so it holds no text from the host.
- name: Note what the host has
  ansible.builtin.set_fact:
    onlink_host:
      name: "{{ inventory_hostname }}"
      member: "{{ onlink_key.stat.exists is true }}"
      retired: "{{ onlink_retired | bool }}"
      runs: "{{ 'ready' in onlink_answer }}"
      ready: "{{ onlink_answer.ready | default(false) is true }}"
      # Some versions of Ansible turn a number into text, so it has a fixed length.
      peers: "{{ '%05d' % onlink_answer.peers | default([]) | rejectattr('silent') | list | length }}"
  vars:
    onlink_answer: "{{ onlink_status.stdout | default('{}', true) | from_json }}"

# Reading the facts of all hosts is slow, so it happens once.
- name: Choose the host that invites # noqa: run-once[task]
  ansible.builtin.set_fact:
    onlink_mesh:
      new: "{{ onlink_is_new_mesh }}"
      unseen: "{{ onlink_unseen }}"
      inviters: "{{ [onlink_authority] if onlink_grants | bool else onlink_inviters[:1] }}"
  run_once: true

- name: Refuse to start a second mesh
  ansible.builtin.fail:
    msg: >-
      No host of this run is in a mesh, but these hosts could not be checked, and may be members: {{ onlink_mesh.unseen | join(', ') }}.
      Include a member in the run. To start a new mesh, all hosts of the group {{ onlink_group }} must take part.
  when: onlink_mesh.new and onlink_mesh.unseen | length > 0 and not onlink_host.retired

- name: Refuse to go on without a running agent
  ansible.builtin.fail:
    msg: No member of this run has a running agent that could invite. On a member, run 'systemctl start onlink' and 'onlink status'.
  when: onlink_mesh.inviters | length == 0 and not onlink_host.retired

- name: Refuse to go on without the authority # noqa: run-once[task]
  ansible.builtin.fail:
    msg: >-
      The authority's host {{ onlink_authority }} must be a member that stays. Set onlink_authority to the host that has
      /etc/onlink/authority. To move the authority, copy that directory to another member first.
  vars:
    onlink_signer: >-
      {{ onlink_seen | selectattr('name', 'eq', onlink_authority) | first
         | default({'member': not onlink_mesh.new, 'retired': false}) }}
  when: >-
    onlink_grants | bool and onlink_seen | rejectattr('retired') | list | length > 0
    and (onlink_signer.retired or not (onlink_signer.member or onlink_mesh.new))
  run_once: true

- name: Show the hosts that would join
  ansible.builtin.debug:
    msg: This host would join {{ 'a new mesh' if onlink_mesh.new else 'the mesh of ' ~ onlink_mesh.inviters[0] }}.
  changed_when: true
  when: ansible_check_mode and not onlink_host.retired and not onlink_host.runs

- name: Start the mesh
  ansible.builtin.command:
    argv: "{{ ['onlink', 'init'] + onlink_setup_flags + onlink_new_flags + (['--grants'] if onlink_grants | bool else []) }}"
  changed_when: true
  any_errors_fatal: true
  when: onlink_mesh.new and inventory_hostname in onlink_mesh.inviters and not ansible_check_mode
