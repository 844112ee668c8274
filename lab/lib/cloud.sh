# shellcheck shell=bash
# Another network for the hosts of systemd.sh: public addresses, and N behind 1:1 NAT. To be sourced after systemd.sh.
#
#   A to E 198.51.100.11 to .15, S1 to S3 198.51.100.21 to .23 ---- R ---- N 172.31.1.2 = an address of 203.0.113.0/24

# shellcheck disable=SC2034 # for hosts.sh
declare -A ROUTER_IP=([public]=198.51.100.1 [cloud]=172.31.1.1) \
  LAN=([a]=public [b]=public [c]=public [d]=public [e]=public [s1]=public [s2]=public [s3]=public [n]=cloud) \
  NODE_IP=([a]=198.51.100.11 [b]=198.51.100.12 [c]=198.51.100.13 [d]=198.51.100.14 [e]=198.51.100.15
    [s1]=198.51.100.21 [s2]=198.51.100.22 [s3]=198.51.100.23 [n]=172.31.1.2)

# translate HOST ADDRESS: the only address at which others reach it from now on. The router keeps no state of connections.
translate() {
  # shellcheck disable=SC2034 # for systemd.sh
  PUBLIC_IP[$1]=$2
  on r ip route replace blackhole 203.0.113.0/24
  on r nft "table ip nat-$1; delete table ip nat-$1; table ip nat-$1 {
    chain in { type filter hook prerouting priority 0; ip daddr ${NODE_IP[$1]} drop; ip daddr $2 ip daddr set ${NODE_IP[$1]}; }
    chain out { type filter hook postrouting priority 0; ip saddr ${NODE_IP[$1]} ip saddr set $2; }; }"
}
