# shellcheck shell=bash
# Hosts A and B of hosts.sh with their own host names, /run and settings, so that commands work as the docs print them. Each can have
# containers; the main one is the network namespace "box". The router is also a server outside the mesh, without a route into it.
# To be sourced after scenario.sh.

OUTSIDE=198.51.100.1 OUTSIDE6=2001:db8::1
CONFLIST=/etc/cni/net.d/10-onlink.conflist
declare -A NODE_IP6=([a]=2001:db8:165::33 [b]=2001:db8:165::244)
# shellcheck source=lab/lib/own-files.sh
source "$LAB/lib/own-files.sh"

make_machines() {
  local host
  make_network
  on r ip address add "$OUTSIDE" dev lo
  on r ip address add "$OUTSIDE6" dev lo
  for host in 165 168; do on r ip address add "2001:db8:$host::1/64" dev "lan$host" nodad; done
  on r sysctl -qw net.ipv6.conf.all.forwarding=1
  for host in a b; do
    make_host "$host"
    own_files "$host"
    at "$host" "ip address add ${NODE_IP6[$host]}/64 dev eth0 nodad
      ip route add default via ${NODE_IP6[$host]%::*}::1"
  done
}

# settings HOST LINE...: writes the key and onlink.yaml.
# shellcheck disable=SC2153 # NODE_IP is from hosts.sh
settings() {
  at "$1" "cp -p $LAB_RUN/key /etc/onlink/key
    echo '$(printf '%s\n' "node-ip: ${NODE_IP[$1]}" "seed: ${NODE_IP[a]}" "bridge: mybr0" "${@:2}")' >/etc/onlink/onlink.yaml"
}

await_mesh() {
  local host
  for host in a b; do
    await "${host^^} has a peer" status_has "$host" '^peer'
    await "${host^^} is ready" ready "$host"
  done
}

# cni_add HOST NAME [PORT_MAPPINGS]: creates a network namespace and calls the plugins of the conflist, as a runtime does.
cni_add() {
  local plugin result=null
  at "$1" "ip netns add $2; ip -n $2 link set lo up"
  for plugin in $(at "$1" "jq -c '.plugins[] + {cniVersion, name}' $CONFLIST"); do
    [[ $plugin =~ \"type\":\"([a-z]+) ]]
    result=$(at "$1" "CNI_COMMAND=ADD CNI_CONTAINERID=$2 CNI_NETNS=/run/netns/$2 CNI_IFNAME=eth0 CNI_PATH=/usr/lib/cni \
      /usr/lib/cni/${BASH_REMATCH[1]} <<<'${plugin%\}},\"prevResult\":$result,\"runtimeConfig\":{\"portMappings\":[${3:-}]}}'") \
      || { indent <<<"$result" && return 1; }
  done
}

# box_address HOST 4|6 [NAME]
box_address() { at "$1" "ip -n ${3:-box} -$2 -o address show dev eth0 scope global" | awk -F '[ /]+' '{ print $4 }'; }

# box_reaches HOST ADDRESS [OPTION...]: whether the container of HOST gets an answer to a ping.
box_reaches() { quiet at "$1" "ip netns exec box ping -c 1 -W 3 ${*:2}"; }

# seen_as HOST SOURCE DESTINATION: whether the router sees a ping of the container of HOST with that source. Prints the packet.
seen_as() {
  local capture=$LAB_RUN/capture
  : >"$capture"
  start_on r tcpdump -tnl --immediate-mode -i "port-$1" not port 5114 >>"$capture" 2>&1
  within 60 grep -q listening "$capture"
  within 20 box_reaches "$1" "$3" && within 10 grep -q "$3 > .*echo reply" "$capture"
  local status=$?
  stop_process "$STARTED"
  grep -m 1 "> $3: .*echo request" "$capture" | indent
  ((status == 0)) && grep -q " $2 > $3: .*echo request" "$capture"
}

# claim_traffic 4|6: what every runtime must achieve.
claim_traffic() {
  local a b mtu host=${NODE_IP[a]} outside=$OUTSIDE headers=28
  (($1 == 4)) || host=${NODE_IP6[a]} outside=$OUTSIDE6 headers=48
  a=$(box_address a "$1") b=$(box_address b "$1")
  mtu=$(at a 'sed -n s/^MESH_MTU=//p /run/onlink/subnet.env')
  claim "A's container reaches B's with its own address" seen_as a "$a" "$b"
  claim "B's container reaches A's with its own address" seen_as b "$b" "$a"
  claim "A's container reaches the outside with the host's address" seen_as a "$host" "$outside"
  claim "it has the MTU $mtu" quiet at a "ip -n box link show eth0 | grep 'mtu $mtu '"
  claim "a packet of that size passes unfragmented" box_reaches a "$b" -M 'do' -s $((mtu - headers))
}
