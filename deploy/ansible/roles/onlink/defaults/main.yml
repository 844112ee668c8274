# The .deb or .rpm: a file on the control machine, or a URL. If it is empty, the hosts must have Onlink already.
onlink_package: ""
# For a URL, such as "sha256:...". Without it, each run downloads the package again.
onlink_package_checksum: ""

# The settings of all hosts, and those of one host. null returns a setting to its default.
onlink_settings: {}
onlink_host_settings: {}

# Whether an authority limits each host to its name, addresses and subnets, and which host has its key.
onlink_grants: false
onlink_authority: "{{ groups[onlink_group] | first }}"

# Whether new hosts take their names from the inventory. With grants they always do.
onlink_inventory_names: false

# Whether to let ufw or firewalld accept the mesh's traffic.
onlink_open_firewall: true

# true takes a host out of the mesh, and deletes its settings and its key.
onlink_retired: false

# The group of the inventory that has all hosts of the mesh.
onlink_group: onlink
