# shellcheck shell=bash
# Hosts behind NAT. To be sourced after scenario.sh.

# Replaces the networks of hosts.sh: A to E and S1 to S3 have public addresses, and N is in a cloud.
# shellcheck disable=SC2034 # for hosts.sh
use_public_network() {
  declare -gA ROUTER_IP=([public]=198.51.100.1 [cloud]=172.31.1.1)
  declare -gA LAN=([a]=public [b]=public [c]=public [d]=public [e]=public [s1]=public [s2]=public [s3]=public [n]=cloud)
  declare -gA NODE_IP=([a]=198.51.100.11 [b]=198.51.100.12 [c]=198.51.100.13 [d]=198.51.100.14 [e]=198.51.100.15
    [s1]=198.51.100.21 [s2]=198.51.100.22 [s3]=198.51.100.23 [n]=172.31.1.2)
}

# translate HOST ADDRESS: 1:1 NAT without state. The address is of 203.0.113.0/24, and the only one at which others reach the host.
translate() {
  # shellcheck disable=SC2034 # for systemd.sh
  PUBLIC_IP[$1]=$2
  on r ip route replace blackhole 203.0.113.0/24
  on r nft "table ip nat-$1; delete table ip nat-$1; table ip nat-$1 {
    chain in { type filter hook prerouting priority 0; ip daddr ${NODE_IP[$1]} drop; ip daddr $2 ip daddr set ${NODE_IP[$1]}; }
    chain out { type filter hook postrouting priority 0; ip saddr ${NODE_IP[$1]} ip saddr set $2; }; }"
}

# make_home NAME OUTER_LAN ADDRESS [INNER_ADDRESS]: a router, and the LAN of the same name behind it. R only switches that LAN.
# The router chooses random ports, passes only TCP, UDP and ICMP, admits nothing unasked, and forgets a mapping after 30 s.
# shellcheck disable=SC2034 # hosts.sh reads NODE_IP
make_home() {
  LAN[$1]=$2 NODE_IP[$1]=$3 ROUTER_IP[$1]=${4:-192.168.1.1}
  make_host "$1"
  on r sysctl -eqw net.bridge.bridge-nf-call-iptables=0
  ip_on r "link add $1 up type bridge" "link add in-$1 up master $1 type veth peer name lan netns $(netns "$1")"
  ip_on "$1" "address add ${ROUTER_IP[$1]}/24 dev lan" 'link set lan up'
  on "$1" nft 'table ip home {
    chain ports { type nat hook prerouting priority -100; }
    chain out { type nat hook postrouting priority 100; oifname eth0 masquerade fully-random; }
    chain in { type filter hook input priority 0; iifname eth0 drop; }
    chain pass { type filter hook forward priority 0; meta l4proto != { tcp, udp, icmp } drop
      ct status dnat accept; iifname eth0 ct state new drop; }
  }'
  on "$1" sysctl -qw net.ipv4.ip_forward=1 net.netfilter.nf_conntrack_{udp_timeout,udp_timeout_stream,tcp_timeout_established}=30
}

# readdress_home NAME ADDRESS: the kernel also forgets the mappings of the former address.
readdress_home() {
  ip_on "$1" 'address flush dev eth0' "address add $2/24 dev eth0" "route add default via ${ROUTER_IP[${LAN[$1]}]}"
}

# R notes the packets for placeholders from now on.
watch_placeholders() {
  on r nft 'table ip leak { set seen { type ipv4_addr . ipv4_addr . inet_proto; flags dynamic; }
    chain in { type filter hook prerouting priority -400; ip daddr 198.19.0.0/16 add @seen { ip saddr . ip daddr . ip protocol } drop; }; }'
}

none_for_placeholders() { lacks '198\.19' on r nft list set ip leak seen; }
