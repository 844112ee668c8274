# A host can add facts to the result of any task, and Ansible lets facts override the inventory.
# So every task of the role inherits this condition, which fails for such a host.
- name: Bring the host in line with the inventory
  ansible.builtin.import_tasks: host.yml
  when: not (ansible_facts and onlink_forged_facts) or undef(hint=onlink_forged_facts_advice)
