# shellcheck shell=bash
# The agents on the hosts of hosts.sh: how they start and stop, and what they and their kernels say. scenario.sh sources this.

# Agents run on the Java that ships with them. build_if_stale still passes the variable to Maven.
export -n JAVA_HOME
PATH=${ONLINK%/*}:$PATH

SEEDS=${NODE_IP[a]}:5114,${NODE_IP[b]}:5114
AGENT_OPTIONS=(--overlay-cidr 10.42.0.0/16 --bridge mybr0)
# By host: the process of its agent, and the agent's run directory if that is not in LAB_RUN.
declare -A AGENT_PID=() RUN_DIR=()

# agent_command HOST [OPTION...]: puts the command that starts HOST's agent into AGENT_COMMAND. KEY_FILE and HTTP replace those settings.
agent_command() {
  AGENT_COMMAND=(onlink agent --node-name "${NAME_PREFIX:-}$1" --node-ip "${NODE_IP[$1]}" --subnet "${SUBNET[$1]}"
    --seed "$SEEDS" "${AGENT_OPTIONS[@]}" --http "${HTTP:-127.0.0.1:5115}" --key-file "${KEY_FILE:-$LAB_RUN/key}"
    --run-dir "$LAB_RUN/$1/run" --state-dir "$LAB_RUN/$1/state" "${@:2}")
}

# launch HOST COMMAND...: starts the command as the host's agent. NICE is its priority, and AGENT_WRAPPER a command
# that starts it.
NICE=-5 AGENT_WRAPPER=()
launch() {
  start_on "$1" nice -n "$NICE" "${AGENT_WRAPPER[@]}" "${@:2}" >>"$LAB_RUN/$1/log" 2>&1
  AGENT_PID[$1]=$STARTED
}

# start_agent HOST [OPTION...]
start_agent() { agent_command "$@" && launch "$1" "${AGENT_COMMAND[@]}"; }

# agent_ends_with HOST STATUS [SECONDS]: whether the agent ends with that exit status, soon or within that time.
# Systemd acts on the status, so every wait for the end of an agent checks it. docs/reference/commands.md lists them.
agent_ends_with() {
  local status=0
  if ! within "${3:-$PATIENCE}" ended "${AGENT_PID[$1]}"; then
    say "   the agent of ${1^^} still runs, with these threads:"
    ps -Lo stat,wchan:20,comm -p "${AGENT_PID[$1]}" | indent
    return 1
  fi
  wait "${AGENT_PID[$1]}" 2>/dev/null || status=$?
  unset "AGENT_PID[$1]"
  ((status == $2)) || ! say "   the agent of ${1^^} has ended with the status $status"
}

# stop_agent HOST, kill_agent HOST: send SIGTERM or SIGKILL, and wait for the end of the agent.
# The scenario fails unless the status is that of the signal, so it also fails if the agent had ended before.
stop_agent() { signal_agent "$1" TERM 143; }
kill_agent() { signal_agent "$1" KILL 137; }
signal_agent() {
  kill "-$2" "${AGENT_PID[$1]}" 2>/dev/null || true
  agent_ends_with "$1" "$3" 2>/dev/null || wrong "SIG$2 ends the agent of ${1^^} with the status $3"
}

# To wait for the end of an agent, use agent_ends_with. The negation of this function would accept a crash.
agent_runs() { [[ -n ${AGENT_PID[$1]:-} ]] && ! ended "${AGENT_PID[$1]}"; }

# with_release VERSION COMMAND...: for the command, "onlink" is that release.
with_release() {
  local launcher
  launcher=$(release_launcher "$1")
  PATH=${launcher%/*}:$PATH "${@:2}"
}

# onlink_on HOST ARGUMENT...: a command that talks to the agent of start_agent.
onlink_on() { on "$1" onlink "${@:2}" --run-dir "$LAB_RUN/$1/run"; }

# configured HOST ARGUMENT...: a command of onlink with the host's own settings file, which set_up writes and start_configured uses.
configured() { ONLINK_CONFIG=$LAB_RUN/$1/onlink.yaml on "$1" onlink "${@:2}"; }
start_configured() { ONLINK_CONFIG=$LAB_RUN/$1/onlink.yaml launch "$1" onlink agent "${@:2}"; }

# set_up HOST init|join [FLAG...]: "said HOST PATTERN" searches its output.
set_up() {
  local files=$LAB_RUN/$1
  mkdir -p "$files"
  configured "$@" --node-name "${NAME_PREFIX:-}$1" --key-file "$files/key" --run-dir "$files/run" --state-dir "$files/state" 2>&1 |
    tee "$files/said" | sed -E '/^(created|Start| )/d' | indent
}
said() { grep -q -- "$2" "$LAB_RUN/$1/said"; }

# ---- what an agent says

# page HOST PATH [OPTION...]: a page of the control socket, which is much faster than a command. Fails if its status is an error.
page() { curl -s --fail-with-body -m 60 --unix-socket "${RUN_DIR[$1]:-$LAB_RUN/$1/run}/onlink.sock" "${@:3}" "http://localhost/$2"; }

# shows HOST PATH PATTERN: whether the page matches as a whole. status_has looks at each line of the status.
shows() { [[ $(page "$1" "$2") =~ $3 ]]; }
status_has() { has "$2" page "$1" v1/status; }

ready() { page "$1" readyz >/dev/null; }

# The verdict of "status --check".
is_ok() { page "$1" v1/check >/dev/null; }

# paths_ok HOST [NUMBER]: whether all its paths are ok, and there are so many.
paths_ok() { page "$1" v1/paths | awk -v n="${2:-0}" '/: ok$/ { ok++; next } !/^encrypt/ { bad++ } END { exit bad || !ok || (n && ok != n) }'; }

# metric HOST PATTERN: prints the sum of the series whose names and labels begin with the pattern. Fails if there is none.
metric() { page "$1" metrics | awk -v name="^$2" '$1 ~ name { sum += $2; n++ } END { if (n) print sum + 0; exit !n }'; }

# metric_label HOST METRIC LABEL: prints the label's value in each series.
metric_label() { page "$1" metrics | sed -n "/^$2{/s/.*[{,]$3=\"\([^\"]*\)\".*/\1/p"; }

# agree HOST...: whether all report the same hash of the mesh.
agree() {
  local host
  [[ $(for host; do page "$host" metrics | grep '^onlink_membership_view_info{'; done | uniq -c) =~ ^\ *$#\  ]]
}

# logged HOST TEXT [TIMES]
logged() { has_lines "$LAB_RUN/$1/log" "$2" "${3:-1}"; }

# no_stack_traces FILE...: fails if one of the files has a stack trace, and prints its beginning. Missing files are ignored.
no_stack_traces() {
  local found
  found=$(grep -EHas -m 8 -B 2 '[[:space:]]at [[:alnum:]_.$/@<>-]+\(.*\)$|Exception in thread ' -- "$@" </dev/null) || true
  [[ -n $found ]] || return 0
  printf '%s\nfailed: an agent has logged a stack trace\n' "$found"
  return 1
}

# ---- what a kernel has

# find_subnet HOST: sets the host's SUBNET and BRIDGE_IP to what its agent has chosen.
find_subnet() {
  [[ $(on "$1" ip route show dev mybr0 proto kernel 2>&1) =~ ^([0-9./]+).*src\ ([0-9.]+) ]] || return 1
  SUBNET[$1]=${BASH_REMATCH[1]} BRIDGE_IP[$1]=${BASH_REMATCH[2]}
}

# routes_to HOST PEER [GATEWAY]: whether the host has a route to the peer's subnet.
routes_to() { [[ $(on "$1" ip route show "${SUBNET[$2]}" type unicast) == ?*"${3:+ via $3 }"* ]]; }
lacks_route() { lacks . on "$1" ip route show "${SUBNET[$2]}" type unicast >/dev/null; }

# none_routes_to PEER HOST...
none_routes_to() {
  local host
  for host in "${@:2}"; do lacks_route "$host" "$1" || return; done
}

# uses HOST PEER|ADDRESS LINK: whether the name of the link to it begins with LINK. The default route does not count.
uses() { [[ $(on "$1" ip route get fibmatch "${BRIDGE_IP[$2]:-$2}" 2>&1) == [!d]*"dev $3"* ]]; }
both_use() { uses "$1" "$2" "$3" && uses "$2" "$1" "$3"; }

# sending_key HOST PEER: prints the SPI of the ESP key for that direction.
sending_key() { on "$1" ip xfrm policy list dst "${NODE_IP[$2]}/32" proto 4 dir out | grep -o 'spi 0x[0-9a-f]*'; }

# sending_key_is_not HOST PEER SPI: whether there is another one.
sending_key_is_not() { [[ $(sending_key "$1" "$2") != @("$3"|) ]]; }

# watch_routes HOST...: the file HOST/monitor in LAB_RUN gets all changes of routes from now on. It can be emptied at any time.
watch_routes() {
  local host
  for host; do start_on "$host" ip -ts -4 -N monitor route nexthop >>"$LAB_RUN/$host/monitor" 2>/dev/null; done
  sync_monitors "$@"
}

# sync_monitors HOST...: changes a test route until each monitor prints it. Then each one runs, and has printed all earlier changes.
MARK=0
sync_monitors() {
  local host mark=192.0.2.$((++MARK % 256))
  for host; do within 30 monitor_prints "$host" "$mark" || die "ip monitor on $host prints no changes"; done
}
monitor_prints() { ip_on "$1" "route add blackhole $2" "route del blackhole $2" && has_lines "$LAB_RUN/$1/monitor" "$2 " 1; }

# no_route_changed HOST...: since watch_routes. Prints the changes.
no_route_changed() {
  local host
  sync_monitors "$@"
  for host; do lacks '10\.42\.' cat "$LAB_RUN/$host/monitor" || return; done
}
