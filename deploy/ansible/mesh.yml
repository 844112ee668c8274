- name: Connect the hosts with Onlink
  hosts: onlink
  become: true
  gather_facts: false
  roles:
    - onlink
