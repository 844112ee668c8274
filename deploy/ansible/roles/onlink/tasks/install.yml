- name: Copy the package
  ansible.builtin.copy:
    src: "{{ onlink_package }}"
    dest: "{{ onlink_file }}"
    mode: "0644"
  register: onlink_copy
  when: "'://' not in onlink_package"

- name: Download the package
  ansible.builtin.get_url:
    url: "{{ onlink_package }}"
    checksum: "{{ onlink_package_checksum }}"
    force: "{{ not onlink_package_checksum }}"
    dest: "{{ onlink_file }}"
    mode: "0644"
  register: onlink_download
  when: "'://' in onlink_package"

- name: Install the Debian package
  ansible.builtin.apt:
    deb: "{{ onlink_file }}"
  register: onlink_apt
  when: onlink_file.endswith('deb') and not (ansible_check_mode and onlink_fetched)

- name: Install the rpm
  ansible.builtin.dnf:
    name: "{{ onlink_file }}"
    disable_gpg_check: true # the package has no signature
  register: onlink_dnf
  when: onlink_file.endswith('rpm') and not (ansible_check_mode and onlink_fetched)

# dnf installs recommended packages by itself.
- name: Install dnsmasq
  ansible.builtin.apt:
    name: dnsmasq-base
    update_cache: "{{ not onlink_key.stat.exists }}" # a new host may have no package lists
  when: onlink_file.endswith('deb') and '--dns=true' in onlink_flags
