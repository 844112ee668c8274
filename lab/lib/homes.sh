# shellcheck shell=bash
# Home routers for the hosts of hosts.sh. They choose random ports, pass only TCP, UDP and ICMP, admit nothing unasked, and forget a
# mapping after 30 s. To be sourced after hosts.sh.

# make_home NAME OUTER_LAN ADDRESS [INNER_ADDRESS]: a router, and the LAN of the same name behind it. R only switches that LAN.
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

none_for_placeholders() {
  local seen
  seen=$(on r nft list set ip leak seen) && ! grep 198.19 <<<"$seen"
}

# goes_by HOST PEER LINK
goes_by() { [[ $(on "$1" ip route get "${BRIDGE_IP[$2]}" 2>&1) == *" dev $3 "* ]]; }
