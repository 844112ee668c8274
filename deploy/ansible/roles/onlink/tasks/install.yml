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

# Automatic updates may hold dpkg's lock, and the module does not wait for it with a file.
- name: Install the Debian package
  ansible.builtin.apt:
    deb: "{{ onlink_file }}"
  register: onlink_apt
  until: onlink_apt is succeeded or onlink_apt | string is not search('[ /]lock')
  retries: 60
  delay: 10
  when: onlink_file.endswith('deb') and not (ansible_check_mode and onlink_fetched)

- name: Install a changed Debian package of the same version
  ansible.builtin.command:
    argv: [dpkg, --force-confold, --install, "{{ onlink_file }}"]
  changed_when: true
  register: onlink_again
  until: onlink_again is succeeded or onlink_again | string is not search('[ /]lock')
  retries: 60
  delay: 10
  when: onlink_file.endswith('deb') and onlink_fetched and onlink_apt is not changed and not ansible_check_mode

- name: Install the rpm
  ansible.builtin.dnf:
    name: "{{ onlink_file }}"
    disable_gpg_check: true # the package has no signature
  register: onlink_dnf
  when: onlink_file.endswith('rpm') and not (ansible_check_mode and onlink_fetched)

# dnf installs recommended packages by itself.
- name: Look for dnsmasq
  ansible.builtin.stat:
    path: /usr/sbin/dnsmasq
    get_checksum: false
    get_mime: false
    get_attributes: false
  register: onlink_dnsmasq
  when: onlink_file.endswith('deb') and '--dns=true' in onlink_flags

- name: Install dnsmasq
  ansible.builtin.apt:
    name: dnsmasq-base
    update_cache: true # the package lists may be missing or outdated
    lock_timeout: 600
  when: onlink_dnsmasq is not skipped and not onlink_dnsmasq.stat.exists
