# Settings of the Onlink agent, read from /etc/onlink/onlink.yaml. To check the file: onlink config
# Fill in the seeds, and give every host this file and the same /etc/onlink/key. Hosts can start in any order.

# A DNS name with the node IPs of two or three hosts, or those addresses. The seeds get the same list.
seed: [seeds.example.net]


# All other settings, with their defaults. 'onlink agent --help --all' says how to choose a value.
# A flag (--mtu) overrides the environment (ONLINK_MTU), which overrides this file.

# This node's name, unique in the mesh: 1 to 63 characters of A-Z a-z 0-9 . _ -.
#node-name: a  # default: the host name

# This host's IPv4 address on the underlay. Peers send their tunnel packets to it.
#node-ip: auto

# The address that a 1:1 NAT translates to this host's node IP. It is advertised in place of the node IP. With
# auto, the agent asks other members for it. shared is for a host behind a home router or a NAT gateway.
#public-ip: none

# A name for this host's private network. Hosts with the same name ignore each other's public-ip. Up to 15
# characters of A-Z a-z 0-9 . _ -.
#private-network: none

# The network behind this node. Every peer routes it here. 1 to 64 IPv4 prefixes, or up to 16 prefixes if any
# is IPv6. Or auto: the agent chooses a free /24 of overlay-cidr, and a /64 if that has an IPv6 prefix, and
# keeps them. auto/26 chooses a /26, auto/80 a /80.
#subnet: auto  # default: auto if a seed is named

# An existing network on a link of this host that it offers to the mesh; at most 8. Of several hosts that
# offer it, the one that joined first and has its link is the gateway.
#lan: [none]

# The prefixes in which the LANs of other hosts must lie to get a route here; at most 64.
#accept-lans: [none]

# Whether this host is short-lived. When it shuts down or dies, the other hosts forget it as if it had left.
#ephemeral: false

# The prefixes in which all subnets of the mesh must lie; at most 64. A subnet outside them is refused, this
# node's own and a peer's.
#overlay-cidr: 10.50.0.0/16  # default: 10.50.0.0/16; with a fixed subnet, the /16 or /48 around it

# Whether packets for overlay-cidr that have no route into the mesh are refused. With false, those for unused
# addresses follow the default route, unencrypted. The subnet of a host that has left or died stays
# unreachable.
#overlay-unreachable: true  # default: true with subnet: auto, otherwise false

# The public key of the authority that signs grants. If it is set, claims without a valid grant are refused.
# Absolute path, or none.
#authority: none

# This node's grant, the output of 'onlink authority sign'. Absolute path, or none.
#grant: none

# The local address on which gossip listens.
#bind: node-ip

# The port for gossip between nodes.
#gossip-port: 5114

# The file with the mesh's keys, one per line as 'onlink keygen' prints them. Gossip is encrypted with the
# first key and decrypted with any of them.
#key-file: /etc/onlink/key

# Whether to run without a key file. Any host that reaches the gossip port can then change this host's routes.
#insecure: false

# Whether 'onlink key rotate' and 'onlink remove' on any host may change this host's mesh key.
#accept-keys: true  # default: true, except in Kubernetes

# The address on which health, metrics and the list of hosts for Prometheus are served over HTTP, or off. auto
# serves port 5115 on loopback and the node IP, but only to members and this host's workloads. An address is
# open to anyone who reaches it.
#http: auto

# The IPIP tunnel interface: 1 to 15 characters of A-Z a-z 0-9 . _ -.
#tunnel: tunl0

# The tunnel's MTU in bytes, 68 to 65508. auto is the underlay's MTU minus 20 for the outer header.
#mtu: auto

# A bridge to create for workloads, with the first address of the first subnet of each IP version; none
# creates no bridge.
#bridge: mybr0  # default: mybr0 with subnet: auto, otherwise none

# Whether to translate addresses at the edge of the mesh: packets from this node's subnets to the outside, and
# packets that this host sends or port-forwards into the mesh, get one of its addresses as source. Machines
# outside the mesh then reach only published ports.
#masquerade: true  # default: true with subnet: auto, otherwise false

# Whether to keep rules in the FORWARD chain of iptables that accept packets from the mesh's links and the
# bridge, replies, and forwarded ports. auto is true on a host that runs Docker.
#forward-rules: auto

# Whether /etc/hosts has a line NAME.onlink for each host of the mesh. The systemd service keeps these lines
# in a marked block.
#names: false

# Whether dnsmasq answers at 169.254.114.53 for the hosts (HOST.onlink) and their workloads
# (NAME.HOST.onlink). Needs the systemd service, dnsmasq and an IPv4 subnet.
#dns: false

# Whether guests on the bridge get an IPv4 address from the upper half of the subnet, and their names.
# Containers then use the lower half. Needs dns and bridge.
#dhcp: false

# Whether eBPF programs let busy TCP and UDP connections between containers skip the bridge, netfilter and the
# tunnel link. Needs Linux 6.1, bridge, masquerade and plain IPIP.
#fast-path: false

# A service that a program on this host offers; at most 32. On hosts with dns, NAME.onlink then leads to this
# host's address in the mesh.
#service: [none]

# With an authority, the hosts that may offer a service besides those named SERVICE-*: SERVICE@HOSTS, in which
# * stands for any characters; at most 64.
#service-hosts: [none]

# A directory in which the agent maintains a CNI configuration for the bridge. Absolute path, or none. Needs
# bridge.
#cni: none

# Which traffic between nodes must be encrypted: auto (that with a public address), require (all), prefer
# (all, with plain text as the fallback) or off.
#encrypt: auto

# Whether other hosts need a rule in allow to reach this host's subnets and LANs: off, count (only show what
# would be denied) or enforce. Needs the guard of nftables.
#access: off

# An access rule, FROM:PORT or FROM:PORT@TO; at most 64. FROM and TO are node names, in which * stands for any
# characters, or prefixes. TO can also be a service, such as db.onlink. PORT is tcp/N, udp/N, a range such as
# tcp/8000-8099, icmp or all. Needs access.
#allow: [none]

# Whether all hosts are to have this host's access and allow. Invitations then carry both, and 'onlink
# members' compares them.
#shared-rules: false

# Whether IPv4 packets to peers on the same link go without a tunnel: auto (once a probe has passed that way),
# or off.
#direct: off

# Whether IPIP is sent in UDP, port 5117: auto (on paths that drop IP protocol 4), always, or never.
#udp: auto

# Over how many source ports IPIP in UDP spreads the connections: 1, 2, 4, 8, 16, 32 or 64. More than one
# needs the guard of nftables.
#udp-ports: 1

# Whether packets go through the kernel's WireGuard, UDP port 5118: auto (on paths where ESP or the tunnel
# does not pass), always, or never.
#wireguard: auto

# Whether two nodes that do not reach each other talk through a third one: repair (if their path has worked
# before, or shared NAT is between them), auto (always), or off.
#relay: repair

# Whether all peers share one tunnel interface, or each has its own: shared or per-peer.
#links: shared

# The kind of the interfaces with links: per-peer. It is ipip, gre, sit (for IPv6), or vti (encrypted).
#mode: ipip

# The key in GRE headers with mode: gre, 1 to 4294967295, or none. It is a label, not a secret.
#key: none

# The TTL of outer packets: 1 to 255, or inherit to copy it from the inner packet.
#ttl: inherit

# The type of service of outer packets: 0x00 to 0xfc in steps of 4, or inherit to copy it from the inner
# packet.
#tos: 0x00

# How to drop tunnel packets that no peer may send: nftables, tc, auto (the first of these that the kernel
# supports), or off.
#guard: auto

# How long a peer's routes stay when its agent is silent and its host answers on the underlay but not through
# the tunnel, 1s to 1h. It also applies to a silent peer behind shared NAT or a relay, until its first answer
# through the tunnel. A host that answers through the tunnel keeps its routes without limit, unless hold is
# set.
#hold: 60s

# What peers do with this host's routes when the agent gets SIGTERM: stay (keep them; hold can limit the
# time), leave (remove them at once), or leave-on-poweroff (leave only if systemd powers the host off).
#on-stop: stay

# Whether to turn on IP forwarding for the mesh's packets. The host does not route between its other networks,
# unless another program sets net.ipv4.ip_forward to 1. 'onlink cleanup' restores the previous values.
#ip-forward: true

# The directory of the control socket onlink.sock and of subnet.env; absolute, at most 95 bytes.
#run-dir: /run/onlink

# The directory for files that survive a reboot; absolute.
#state-dir: /var/lib/onlink

# The format of log lines on standard error: text or json.
#log-format: text

# The least severe level that is logged: error, warn, info or debug.
#log-level: info
