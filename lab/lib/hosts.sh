# shellcheck shell=bash
# The seed topology as network namespaces: A and B on 172.16.165.0/24, C and D on 172.16.168.0/24, and a router R
# between the two. Each host has one link, eth0, and a default route by R. To be sourced after lib.sh.
#
#   A 172.16.165.33   10.42.1.0/24            C 172.16.168.113  10.42.3.0/24
#   B 172.16.165.244  10.42.2.0/24 --- R ---  D 172.16.168.114  10.42.4.0/24

# shellcheck source=lab/lib/agents.sh
source "$LAB/lib/agents.sh"

LAB_PREFIX=${LAB_PREFIX:-onlink-}
LAB_RUN=${LAB_RUN:-/run/${LAB_PREFIX}lab}
PATH=$(dirname "$ONLINK"):$PATH

declare -A NODE_IP=([a]=172.16.165.33 [b]=172.16.165.244 [c]=172.16.168.113 [d]=172.16.168.114)
declare -A LAN=([a]=lan165 [b]=lan165 [c]=lan168 [d]=lan168)
declare -A ROUTER_IP=([lan165]=172.16.165.1 [lan168]=172.16.168.1)
declare -A SUBNET=([a]=10.42.1.0/24 [b]=10.42.2.0/24 [c]=10.42.3.0/24 [d]=10.42.4.0/24)
# shellcheck disable=SC2034 # for the scripts that source this
declare -A BRIDGE_IP=([a]=10.42.1.1 [b]=10.42.2.1 [c]=10.42.3.1 [d]=10.42.4.1)
SEEDS=${NODE_IP[a]}:5114,${NODE_IP[b]}:5114

netns() { printf '%s%s' "$LAB_PREFIX" "$1"; }

# on HOST COMMAND...: runs COMMAND on the host, as a direct child of this shell.
on() { nsenter --net="/run/netns/$LAB_PREFIX$1" -- "${@:2}"; }

# start_on HOST COMMAND...: the same in the background; sets STARTED to the process id of COMMAND.
start_on() {
  nsenter --net="/run/netns/$LAB_PREFIX$1" -- "${@:2}" </dev/null &
  STARTED=$!
}

# ip_on HOST LINE...: runs several commands of ip in one process.
ip_on() {
  local lines
  printf -v lines '%s\n' "${@:2}"
  on "$1" ip -batch - <<<"$lines"
}

# make_router: creates R, with one bridge for each of the two networks, and the mesh key.
make_router() {
  mkdir -p "$LAB_RUN"
  # As onlink keygen does, without the start of a JVM.
  (umask 077 && head -c 32 /dev/urandom | base64 >"$LAB_RUN/key")
  ip netns add "$(netns r)"
  local lan commands=("link set lo up")
  for lan in "${!ROUTER_IP[@]}"; do
    commands+=("link add $lan up type bridge" "addr add ${ROUTER_IP[$lan]}/24 dev $lan")
  done
  ip_on r "${commands[@]}"
  on r sysctl -qw net.ipv4.ip_forward=1
}

# make_host HOST: creates the host with a link to its network and a default route.
make_host() {
  [[ -e /run/netns/$LAB_PREFIX$1 ]] || ip netns add "$(netns "$1")"
  ip_on r "link add port-$1 type veth peer name eth0 netns $LAB_PREFIX$1" "link set port-$1 master ${LAN[$1]} up"
  ip_on "$1" "link set lo up" "addr add ${NODE_IP[$1]}/24 dev eth0" "link set eth0 up" "route add default via ${ROUTER_IP[${LAN[$1]}]}"
  mkdir -p "$LAB_RUN/$1"
}

# make_container: creates the namespace box on A's bridge.
make_container() {
  # For remove_hosts.
  NODE_IP[box]=10.42.1.2
  ip netns add "$(netns box)"
  on a ip link add box up master mybr0 type veth peer name eth0 netns "$(netns box)"
  ip_on box "address add 10.42.1.2/24 dev eth0" "link set eth0 up" "route add default via 10.42.1.1"
}

# cable HOST up|down: sets the router's end of the host's link.
cable() { on r ip link set "port-$1" "$2"; }

# agent_command HOST [OPTION...]: puts the command that starts HOST's agent into AGENT_COMMAND. KEY_FILE and HTTP replace those settings.
AGENT_COMMAND=()
agent_command() {
  AGENT_COMMAND=(onlink agent --node-name "$1" --node-ip "${NODE_IP[$1]}" --subnet "${SUBNET[$1]}"
    --seed "$SEEDS" --overlay-cidr 10.42.0.0/16 --bridge mybr0 --http "${HTTP:-127.0.0.1:5115}"
    --key-file "${KEY_FILE:-$LAB_RUN/key}"
    --run-dir "$LAB_RUN/$1/run" --state-dir "$LAB_RUN/$1/state" "${@:2}")
}

# start_agent HOST [OPTION...]: starts the agent in the background; its pid is AGENT_PID[HOST].
declare -A AGENT_PID=()
start_agent() {
  agent_command "$@"
  start_on "$1" nice -n -5 "${AGENT_COMMAND[@]}" >>"$LAB_RUN/$1/log" 2>&1
  AGENT_PID[$1]=$STARTED
}

# kill_agent HOST: sends SIGKILL and waits until the agent has ended.
kill_agent() {
  kill -9 "${AGENT_PID[$1]}" 2>/dev/null || true
  wait "${AGENT_PID[$1]}" 2>/dev/null || true
  unset "AGENT_PID[$1]"
}

agent_runs() { [[ -n ${AGENT_PID[$1]:-} ]] && kill -0 "${AGENT_PID[$1]}" 2>/dev/null; }

# has_route HOST PEER: whether HOST, whose agent runs, has a route to PEER's subnet. Starts no process (see pause).
has_route() {
  local -a octets routes
  local hex
  IFS=./ read -ra octets <<<"${SUBNET[$2]}"
  printf -v hex '%02X%02X%02X%02X' "${octets[3]}" "${octets[2]}" "${octets[1]}" "${octets[0]}"
  mapfile -t routes <"/proc/${AGENT_PID[$1]}/net/route"
  [[ ${routes[*]} == *tunl0$'\t'$hex* ]]
}

# Kills all processes in the lab's namespaces and removes the namespaces. Ends the script if an agent has logged a stack trace.
remove_hosts() {
  local host status=0
  disown -a # bash would report each of them as killed
  for host in "${!NODE_IP[@]}" r; do
    [[ -e /run/netns/$LAB_PREFIX$host ]] || continue
    ip netns pids "$(netns "$host")" | xargs -r kill -9 2>/dev/null || true
    ip netns del "$(netns "$host")"
  done
  keep_logs "$LAB_RUN"
  no_stack_traces "$LAB_RUN"/*/log || status=1
  rm -rf "$LAB_RUN"
  ((status == 0)) || exit 1
}

# sending_key HOST PEER: prints the SPI of the ESP key for that direction.
sending_key() { on "$1" ip xfrm policy list dst "${NODE_IP[$2]}/32" proto 4 dir out | grep -o 'spi 0x[0-9a-f]*'; }

# sending_key_is_not HOST PEER SPI: whether there is another one.
sending_key_is_not() { [[ $(sending_key "$1" "$2") != @("$3"|) ]]; }
