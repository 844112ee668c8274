# shellcheck shell=bash
# The hosts of hosts.sh, each with its own files, processes and systemd, so that packages and services work as the docs describe them.
# Only for use inside "lab/run --systemd", whose changes to the root are thrown away. To be sourced after lib.sh.

[[ $HOSTNAME == onlink-lab && -d /run/systemd/system ]] || die "this must run inside 'lab/run --systemd'"
LAB_RUN=/run/hosts
# shellcheck source=lab/lib/hosts.sh
source "$LAB/lib/hosts.sh"
# shellcheck source=lab/lib/claims.sh
source "$LAB/lib/claims.sh"
PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin # without the build of this checkout
export DEBIAN_FRONTEND=noninteractive

# The limit in seconds for waits whose duration is not part of the claim.
PATIENCE=180
# The process id of each running host's systemd.
declare -A INIT=()
# Of the hosts behind NAT; see cloud.sh.
declare -A PUBLIC_IP=()

# at HOST LINE: runs a line of shell on the host, in the directory with the files of LAB_OUT.
at() { nsenter -t "${INIT[$1]}" -m -u -i -n -p -r sh -ec "cd /run/lab; $2"; }

# enter HOST LINE: also prints the line and its output.
enter() {
  typed "$@"
  at "$@" </dev/null 2>&1 | indent
}

# prints HOST LINE PATTERN: enters the line; whether it succeeds and prints the pattern. "printed PATTERN" searches that output again.
prints() { enter "$1" "$2" | tee "$LAB_RUN/printed" && printed "$3"; }
printed() { [[ $(<"$LAB_RUN/printed") =~ $1 ]]; }

# must TEXT COMMAND...: a claim without which the scenario cannot continue.
must() {
  local failed=${#FAILED[@]}
  claim "$@"
  ((${#FAILED[@]} == failed)) || exit 1
}

# soon COMMAND...: waits for COMMAND to succeed. It tries once a second, because all hosts share one CPU.
soon() { within "$PATIENCE" or_pause "$@"; }
or_pause() { "$@" || { pause 1 && false; }; }

# Creates the router and prepares the files that all hosts start with. At its end, the script checks the logs and reports.
begin() {
  trap finish EXIT
  mkdir -p "$LAB_RUN"
  mount -t tmpfs -o size=80% hosts "$LAB_RUN"
  make_router
  # An index of man pages takes minutes. Container images forbid packages to start services. The hosts have no package server.
  rm -rf /var/lib/man-db/auto-update /usr/sbin/policy-rc.d /etc/apt/{sources.list,sources.list.d,apt.conf.d}/* /etc/apt/sources.list
  say 'APT::Get::Assume-Yes 1; Dpkg::Use-Pty 0; APT::Cmd::Disable-Script-Warning 1; APT::Sandbox::User root;' >/etc/apt/apt.conf.d/lab
  # The hosts must not see an installation that runs on this machine meanwhile.
  rm -rf /var/lib/dpkg/updates
  mkdir /var/lib/dpkg/updates
  # The journal is the only service that the hosts need.
  rm -rf /{etc,lib}/systemd/system/*.wants /lib/systemd/system-generators
  mkdir /lib/systemd/system/sysinit.target.wants
  ln -s ../systemd-journald.service /lib/systemd/system/sysinit.target.wants/
}

# boot HOST: starts the host with a new network, and with the files that it had at power_off.
boot() {
  local directory=$LAB_RUN/$1
  make_host "$1"
  mkdir -p "$directory"/{changes,work,root}
  start_on "$1" unshare --mount --uts --ipc --pid --fork "$LAB/lib/host-init" "$1" "$directory" >"$directory/console" 2>&1
  disown "$STARTED"
  soon pgrep -x -P "$STARTED" systemd >"$directory/pid" || die "host $1 does not boot: $(<"$directory/console")"
  INIT[$1]=$(<"$directory/pid")
  soon at "$1" 'systemctl -q is-active multi-user.target' 2>/dev/null || die "systemd does not start on host $1"
}

# power_off HOST: the host disappears without a last packet. Sets POWERED_OFF to that time.
power_off() {
  save_log "$1"
  POWERED_OFF=$(now)
  on r ip link del "port-$1"
  kill -9 "${INIT[$1]}"
  soon test ! -e "/proc/${INIT[$1]}"
  ip netns del "$(netns "$1")"
  unset "INIT[$1]"
}

# shut_down HOST: systemd stops all services while the network still works.
shut_down() {
  save_log "$1"
  # The shutdown may kill this command.
  enter "$1" 'systemctl --no-block start poweroff.target' || true
  soon test ! -e "/proc/${INIT[$1]}" || die "host $1 does not shut down"
  on r ip link del "port-$1"
  ip netns del "$(netns "$1")"
  unset "INIT[$1]"
}

# save_log HOST: appends what the agent has logged since the last call to the host's log.
save_log() {
  at "$1" 'journalctl --sync; journalctl -q -o cat --cursor-file /run/cursor _SYSTEMD_UNIT=onlink.service' >>"$LAB_RUN/$1/log"
}

# An agent that gets a signal logs nothing. Only systemd and the kernel know why it has ended.
show_logs() {
  local host
  tail -n 30 "$LAB_RUN"/*/log
  for host in "${!INIT[@]}"; do
    say "==> systemd of ${host^^} <=="
    at "$host" 'journalctl -q -n 10 _PID=1 UNIT=onlink.service' || true
  done
  say "==> kernel <=="
  dmesg | sed -E '/: port [0-9]+\(|promiscuous mode|ADDRCONF/d' | tail -n 40
}

finish() {
  local status=$? host log
  trap - EXIT
  step "Read the logs."
  for host in "${!INIT[@]}"; do save_log "$host" || wrong "the journal of ${host^^} has lines of an agent"; done
  for log in "$LAB_RUN"/*/log; do
    grep -q ' INFO ' "$log" || wrong "$log has lines of an agent"
  done
  claim "no agent has logged a stack trace" no_stack_traces "$LAB_RUN"/*/log
  keep_logs "$LAB_RUN"
  ((!status && !${#FAILED[@]})) || show_logs
  ((!${#FAILED[@]})) || die "${#FAILED[@]} of $CLAIMS claims are false"
  ((!status)) || die "a command failed after $CLAIMS claims"
  printf '\nAll %d claims are true.\n' "$CLAIMS"
}

# --- Onlink on these hosts ---

# install_in_image PACKAGE: all hosts then have it, as from a machine image. Before the first boot.
install_in_image() { dpkg -i "$LAB_OUT/$1" >"$LAB_RUN/dpkg" 2>&1 || die "$1 cannot be installed: $(<"$LAB_RUN/dpkg")"; }

# install_archive HOST ARCHIVE UNIT: by hand, as the first release needs it.
install_archive() {
  enter "$1" "tar -C /opt -xzf $2"
  enter "$1" 'ln -s /opt/onlink/bin/onlink /usr/local/bin/onlink'
  enter "$1" "install -m 644 $3 /etc/systemd/system/onlink.service"
  enter "$1" 'systemctl daemon-reload'
}

# invite HOST NEW_HOST [LINE]: LINE reads the invitation; default: onlink join.
invite() {
  typed "$1" "onlink invite | ssh root@${2^^} ${3:-onlink join}"
  at "$1" 'onlink invite' </dev/null | at "$2" "${3:-onlink join}" 2>&1 | indent
}

# find_subnet HOST: sets the host's SUBNET and BRIDGE_IP to what its agent has chosen.
find_subnet() {
  [[ $(on "$1" ip route show dev mybr0 proto kernel 2>&1) =~ ^([0-9./]+).*src\ ([0-9.]+) ]] || return 1
  SUBNET[$1]=${BASH_REMATCH[1]} BRIDGE_IP[$1]=${BASH_REMATCH[2]}
}

routes_to() { [[ $(on "$1" ip route show "${SUBNET[$2]}") == *" via ${PUBLIC_IP[$2]:-${NODE_IP[$2]}} "* ]]; }
lacks_route() { ! routes_to "$@"; }
reaches() { find_subnet "$2" && routes_to "$@" && on "$1" ping -q -c 1 -W 5 "${BRIDGE_IP[$2]}" >/dev/null; }
ready() { on "$1" curl -sfm 10 http://127.0.0.1:5115/readyz >/dev/null || on "$1" curl -sfm 10 "http://${NODE_IP[$1]}:5115/readyz" >/dev/null; }
status_has() { at "$1" 'onlink status || true' 2>&1 | grep -E -- "$2" | indent; }
service_state() { at "$1" "systemctl show -P $2 onlink"; }
service_has() { [[ $(service_state "$1" "$2") == "$3" ]]; }

# metric_label HOST METRIC LABEL: prints the label's value in each series.
metric_label() {
  at "$1" 'curl -sfm 60 --unix-socket /run/onlink/onlink.sock http://localhost/metrics' | sed -n "/^$2{/s/.*[{,]$3=\"\([^\"]*\)\".*/\1/p"
}

# rotated_by LINE HOST...: whether LINE on the first host gives a new mesh key to exactly these hosts, and they keep no other one.
rotated_by() {
  local host old new
  old=$(metric_label "$2" onlink_gossip_key_info fingerprint)
  prints "$2" "$1" "is now ([0-9a-f]+) on $(($# - 1)) hosts" || return
  new=${BASH_REMATCH[1]}
  for host in "${@:2}"; do
    [[ $new != "$old" && $(metric_label "$host" onlink_gossip_key_info fingerprint) == "$new" ]] || return
  done
}

# reaches_by_ipip HOST PEER: whether a ping is answered, and the answer arrives in IP protocol 4.
reaches_by_ipip() {
  local seen status=0
  # The inner header starts at bit 160, and its protocol is 72 bits further.
  on "$1" nft "table ip lab { chain answers { type filter hook prerouting priority -500;
    ip saddr ${NODE_IP[$2]} ip protocol 4 @nh,232,8 1 counter; }; }" || return
  reaches "$@" || status=1
  seen=$(on "$1" nft list table ip lab)
  on "$1" nft delete table ip lab
  [[ $status == 0 && $seen == *packets\ [1-9]* ]]
}

# claim_connected HOST...: each pair.
claim_connected() {
  local peer
  while (($# > 1)); do
    for peer in "${@:2}"; do must "${1^^} pings ${peer^^} over IPIP" soon reaches_by_ipip "$1" "$peer"; done
    shift
  done
}

# for_others CHECK HOST: whether "CHECK OTHER HOST" comes true for each other host that runs.
for_others() {
  local other
  for other in "${!INIT[@]}"; do [[ $other == "$2" ]] || soon "$1" "$other" "$2" || return; done
}
claim_reached() { must "all reach ${1^^}" for_others reaches "$1"; }
claim_gone() { must "all remove their route to ${1^^}" for_others lacks_route "$1"; }

# claim_death HOST SURVIVOR...: cuts the host's power. The limit is a third of the time for which a stopped agent's routes are held.
claim_death() {
  local host limit=20
  for host in "${@:2}"; do must "${host^^} has a route to ${1^^}" routes_to "$host" "$1"; done
  power_off "$1"
  for host in "${@:2}"; do
    if within $((${POWERED_OFF%.*} + limit - EPOCHSECONDS)) or_pause lacks_route "$host" "$1"; then
      ok "${host^^} has removed it after $(elapsed "$POWERED_OFF") s"
    else
      wrong "${host^^} removes it within $limit s"
    fi
  done
}

# claim_no_loss HOST PEER COMMAND...: HOST pings PEER five times a second, from before COMMAND until after it.
claim_no_loss() {
  local pings=$LAB_RUN/pings-$1-$2 ping sent answered
  : >"$pings"
  start_on "$1" ping -n -O -i 0.2 "${BRIDGE_IP[$2]}" >>"$pings" 2>&1
  ping=$STARTED
  must "the pings have begun" soon grep -q 'bytes from' "$pings"
  "${@:3}"
  # Each ping prints at least one line, so this one is sent after COMMAND.
  sent=$(($(wc -l <"$pings") + 10))
  soon grep -q "bytes from.* icmp_seq=$sent " "$pings" || true
  kill "$ping"
  answered=$(awk -F icmp_seq= -v sent="$sent" '/bytes from/ && $2 + 0 <= sent && !seen[$2 + 0]++ { n++ } END { print n + 0 }' "$pings")
  claim "$answered of $sent pings were answered" test "$answered" = "$sent"
}

# restarted_by HOST LINE: whether LINE succeeds and a new agent becomes ready.
restarted_by() {
  local before
  before=$(service_state "$1" MainPID)
  enter "$@" && soon new_agent_is_ready "$1" "$before"
}
new_agent_is_ready() { ! service_has "$1" MainPID "$2" && ready "$1"; }

# start_during_key_check HOST: whether an agent keeps running that starts while onlink-key.service checks the settings, as in a slow join.
start_during_key_check() {
  local agent
  at "$1" 'systemctl stop onlink onlink-key.path onlink-key.service; systemctl start --no-block onlink-key.service'
  at "$1" "timeout $PATIENCE sh -c 'until pkill -STOP -f \" config\$\"; do :; done'" || return
  at "$1" 'systemctl start onlink'
  agent=$(service_state "$1" MainPID)
  at "$1" 'systemctl kill --signal CONT onlink-key.service; systemctl start onlink-key.service' && service_has "$1" MainPID "$agent"
}

# nothing_left HOST: prints the files and network objects of Onlink; succeeds if there are none.
nothing_left() {
  local left
  left=$({
    # A character device is the overlay's mark for a deleted file.
    find "$LAB_RUN/$1/changes" ! -type c -printf '/%P\n' | sed -n /onlink/p
    at "$1" 'ip -o address show dev tunl0; ip -o link show type bridge; ip -o link show group 114; ip route show proto 114
      ip -6 route show proto 114; ip xfrm policy; ip xfrm state; nft list tables; sysctl net.ipv4.ip_forward | sed "/= 0/d"'
  } 2>&1)
  [[ -z $left ]] || { indent <<<"$left" && false; }
}
