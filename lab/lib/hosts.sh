# shellcheck shell=bash
# Hosts as network namespaces. By default A and B are on 172.16.165.0/24, C to E on 172.16.168.0/24, and a router R is between the two.
# Each host has one link, eth0, and a default route by R. A scenario can change the tables. scenario.sh sources this.
#
#   A 172.16.165.33   10.42.1.0/24            C 172.16.168.113  10.42.3.0/24
#   B 172.16.165.244  10.42.2.0/24 --- R ---  D 172.16.168.114  10.42.4.0/24

LAB_PREFIX=${LAB_PREFIX:-onlink$$-}

declare -A NODE_IP=([a]=172.16.165.33 [b]=172.16.165.244 [c]=172.16.168.113 [d]=172.16.168.114 [e]=172.16.168.115)
declare -A LAN=([a]=lan165 [b]=lan165 [c]=lan168 [d]=lan168 [e]=lan168)
declare -A ROUTER_IP=([lan165]=172.16.165.1 [lan168]=172.16.168.1)
# shellcheck disable=SC2034 # for the scripts that source this
declare -A SUBNET=([a]=10.42.1.0/24 [b]=10.42.2.0/24 [c]=10.42.3.0/24 [d]=10.42.4.0/24 [e]=10.42.5.0/24)
declare -A BRIDGE_IP=([a]=10.42.1.1 [b]=10.42.2.1 [c]=10.42.3.1 [d]=10.42.4.1 [e]=10.42.5.1)
# The namespaces that this script has created.
declare -A CREATED=()
# Functions that remove_hosts calls first. They can read FAILING, which says that the scenario has failed.
BEFORE_REMOVAL=() FAILING=0

netns() { printf '%s%s' "$LAB_PREFIX" "$1"; }

add_netns() {
  ip netns add "$LAB_PREFIX$1"
  CREATED[$1]=1
}

# on HOST COMMAND...: runs COMMAND on the host, as a direct child of this shell.
on() { nsenter --net="/run/netns/$LAB_PREFIX$1" -- "${@:2}"; }

# start_on HOST COMMAND...: the same in the background; sets STARTED to the process id of COMMAND.
start_on() {
  nsenter --net="/run/netns/$LAB_PREFIX$1" -- "${@:2}" </dev/null &
  STARTED=$!
}

# stop_process PID [SIGNAL]: waits for its end.
stop_process() {
  kill "-${2:-TERM}" "$1" 2>/dev/null || true
  wait "$1" 2>/dev/null || true
}

# ip_on HOST LINE...: runs several commands of ip in one process.
ip_on() {
  local lines
  printf -v lines '%s\n' "${@:2}"
  on "$1" ip -batch - <<<"$lines"
}

# As onlink keygen does, without the start of a JVM.
new_key() { head -c 32 /dev/urandom | base64; }

# make_network HOST...: removes all hosts. Then it creates R with a bridge for each network, the mesh key, and these hosts.
make_network() {
  local name commands=("link set lo up")
  ((!${#CREATED[@]})) || remove_hosts
  (umask 077 && new_key >"$LAB_RUN/key")
  add_netns r
  for name in "${!ROUTER_IP[@]}"; do
    commands+=("link add $name up type bridge" "addr add ${ROUTER_IP[$name]}/24 dev $name")
  done
  ip_on r "${commands[@]}"
  on r sysctl -qw net.ipv4.ip_forward=1
  for name; do make_host "$name"; done
}

# make_host HOST: creates the host with a link to its network and a default route.
make_host() {
  [[ -n ${CREATED[$1]:-} && -e /run/netns/$LAB_PREFIX$1 ]] || add_netns "$1"
  ip_on r "link add port-$1 type veth peer name eth0 netns $LAB_PREFIX$1" "link set port-$1 master ${LAN[$1]} up"
  ip_on "$1" "link set lo up" "addr add ${NODE_IP[$1]}/24 dev eth0" "link set eth0 up" "route add default via ${ROUTER_IP[${LAN[$1]}]}"
  mkdir -p "$LAB_RUN/$1"
}

# remove_host HOST: it disappears without a last packet. Its directory stays.
remove_host() {
  on r ip link del "port-$1"
  [[ -z ${AGENT_PID[$1]:-} ]] || kill_agent "$1"
  ip netns del "$LAB_PREFIX$1"
}

# make_container HOST [MTU]: creates the namespace box-HOST on the host's bridge. Its address is BRIDGE_IP[box-HOST].
make_container() {
  local box=box-$1 mtu="mtu ${2:-1500}"
  BRIDGE_IP[$box]=${BRIDGE_IP[$1]%.*}.2
  add_netns "$box"
  ip_on "$1" "link add box up $mtu master mybr0 type veth peer name eth0 $mtu netns $LAB_PREFIX$box"
  ip_on "$box" "link set lo up" "address add ${BRIDGE_IP[$box]}/24 dev eth0" "link set eth0 up" "route add default via ${BRIDGE_IP[$1]}"
}

# Writes busybox.tar to LAB_RUN: a file system that container runtimes can import without a registry.
make_busybox_image() {
  local root=$LAB_RUN/image command
  mkdir -p "$root/bin"
  cp "$(command -v busybox)" "$root/bin/"
  { ldd "$root/bin/busybox" 2>/dev/null | grep -oE '/\S+' || true; } | xargs -r cp -L --parents -t "$root"
  for command in ip ping sleep; do ln -s busybox "$root/bin/$command"; done
  tar -C "$root" -cf "$LAB_RUN/busybox.tar" .
}

# cable HOST up|down: sets the router's end of the host's link.
cable() { on r ip link set "port-$1" "$2"; }

# router_drops MATCH: R forwards no packet with that match of nftables, until router_passes.
router_drops() { on r nft "table ip lab { chain path { type filter hook forward priority 0; $1 drop; }; }"; }
router_passes() { on r nft delete table ip lab; }

# between HOST HOST: prints the match for the packets between the two.
between() { say "ip saddr { ${NODE_IP[$1]}, ${NODE_IP[$2]} } ip daddr { ${NODE_IP[$1]}, ${NODE_IP[$2]} }"; }

# start_capture HOST ARGUMENT...: tcpdump writes the file wire in LAB_RUN, until "stop_process $CAPTURE".
start_capture() {
  : >"$LAB_RUN/tcpdump"
  start_on "$1" tcpdump -Z root -n -U -B 16384 -w "$LAB_RUN/wire" "${@:2}" 2>>"$LAB_RUN/tcpdump"
  # shellcheck disable=SC2034 # for the scripts that source this
  CAPTURE=$STARTED
  await "tcpdump listens" has_lines "$LAB_RUN/tcpdump" listening 1
}

# captured FILTER: prints the number of such packets.
captured() { tcpdump -qnr "$LAB_RUN/wire" "$1" 2>/dev/null | wc -l; }

# Kills all processes of the hosts, and removes the hosts and their files. Ends the script if an agent has logged a stack trace.
remove_hosts() {
  local name log status=0
  for name in "${BEFORE_REMOVAL[@]}"; do "$name" || status=1; done
  ((!FAILING)) || tail -v -n 30 "$LAB_RUN"/*/*log 2>/dev/null || true
  disown -a # bash would report each of them as killed
  # The agents end together. Otherwise their logs would show the deaths of the hosts that are removed first.
  for name in "${!CREATED[@]}"; do ip netns pids "$LAB_PREFIX$name" 2>/dev/null || true; done | xargs -r kill -9 2>/dev/null || true
  for name in "${!CREATED[@]}"; do
    [[ -e /run/netns/$LAB_PREFIX$name ]] || continue
    ip netns pids "$LAB_PREFIX$name" 2>/dev/null | xargs -r kill -9 2>/dev/null || true
    ip netns del "$LAB_PREFIX$name"
  done
  CREATED=() AGENT_PID=()
  [[ -z ${LAB_OUT:-} ]] || mkdir -p "$LAB_OUT"
  for log in "$LAB_RUN"/*/log; do
    name=${log%/log}
    [[ ! -e $log || -z ${LAB_OUT:-} ]] || cat "$log" >>"$LAB_OUT/agent-${name##*/}.log"
  done
  no_stack_traces "$LAB_RUN"/*/log || status=1
  rm -rf "${LAB_RUN:?}"/* 2>/dev/null || true
  ((status == 0)) || exit 1
}
