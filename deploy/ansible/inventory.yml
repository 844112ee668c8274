# The group "onlink" is one mesh. Its first host starts the mesh, so the others must be able to reach that host.
onlink:
  hosts:
    a:
      ansible_host: 172.16.0.1
    b:
      ansible_host: 172.16.0.2
    c:
      ansible_host: 172.16.0.3
  vars:
    ansible_user: root
    onlink_package: ../../dist/onlink_0.9.0_amd64.deb
    onlink_inventory_names: true
    # onlink_settings:
    #   encrypt: require
