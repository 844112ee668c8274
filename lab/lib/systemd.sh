# shellcheck shell=bash
# The hosts of hosts.sh, each with its own files, processes and systemd, so that packages and services work as the docs describe them.
# To be sourced after "run_on systemd", whose changes to the root are thrown away.

[[ $HOSTNAME == onlink-lab && -d /run/systemd/system ]] || die "this must run inside 'lab/run --systemd'"
LAB_RUN=/run/hosts
PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin # without the build of this checkout
export DEBIAN_FRONTEND=noninteractive
# shellcheck disable=SC2034 # for claims.sh and pings.sh; all hosts share one CPU
PATIENCE=180 POLL=1 PING_RATE=5 PING_WAIT=5

# The process id of each running host's systemd, and the public address of each host behind 1:1 NAT.
declare -A INIT=() PUBLIC_IP=()

# The ends of an agent that systemd may log, as an extended regular expression. All others fail the scenario.
# With 69 and 78, the agent asks for another start. Systemd uses the statuses from 200 on before the agent runs.
# A scenario that sends SIGKILL adds "|9/KILL".
ALLOWED_ENDS='(69|78|143|2[0-9][0-9])/.*'

# at HOST LINE: runs a line of shell on the host. All hosts share its working directory, FILES, which has the packages.
FILES=/run/lab/files
at() { nsenter -t "${INIT[$1]}" -m -u -i -n -p -r sh -ec "cd $FILES; $2"; }

# Creates the router and prepares the files that all hosts start with.
begin() {
  mount --mkdir -t tmpfs -o size=80% hosts "$LAB_RUN"
  mount --mkdir -t tmpfs files "$FILES"
  ln -s "$REPO"/dist/onlink_*_amd64.deb "$FILES/onlink.deb"
  ln -s "$REPO"/dist/onlink-*.x86_64.rpm "$FILES/onlink.rpm"
  ln -s "$REPO"/dist/onlink-*-linux-amd64.tar.gz "$FILES/onlink.tar.gz"
  ln -s "$REPO"/dist/onlink-*-image-amd64.tar "$FILES/image.tar"
  BEFORE_REMOVAL+=(read_journals)
  make_network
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
# It waits for the end of the boot, or for the unit in BOOT_TARGET.
boot() {
  local directory=$LAB_RUN/$1
  make_host "$1"
  mkdir -p "$directory"/{changes,work,root}
  start_on "$1" unshare --mount --uts --ipc --pid --fork "$LAB/lib/host-init" "$1" "$directory" >"$directory/console" 2>&1
  disown "$STARTED"
  soon pgrep -x -P "$STARTED" systemd >"$directory/pid" || die "host $1 does not boot: $(<"$directory/console")"
  INIT[$1]=$(<"$directory/pid")
  # shellcheck disable=SC2034 # for agents.sh
  RUN_DIR[$1]=/proc/${INIT[$1]}/root/run/onlink
  soon at "$1" "systemctl -q is-active ${BOOT_TARGET:-multi-user.target}" 2>/dev/null ||
    die "systemd does not start on host $1"
}

# power_off HOST: the host disappears without a last packet. Sets POWERED_OFF to that time.
power_off() {
  save_log "$1"
  POWERED_OFF=$(now)
  on r ip link del "port-$1"
  kill -9 "${INIT[$1]}"
  await "host $1 is off" test ! -e "/proc/${INIT[$1]}"
  ip netns del "$(netns "$1")"
  unset "INIT[$1]"
}

# shut_down HOST [reboot]: systemd stops all services while the network still works. The host stays off until boot.
shut_down() {
  save_log "$1"
  # The shutdown may kill this command.
  enter "$1" "systemctl --no-block start ${2:-poweroff}.target" || true
  soon test ! -e "/proc/${INIT[$1]}" || die "host $1 does not shut down"
  remove_host "$1"
  unset "INIT[$1]"
}

# at_stop HOST LINE: starts a service that needs 3 s to stop, and then runs the line.
at_stop() { at "$1" "systemd-run -q -u database -p 'ExecStop=/bin/sh -c \"sleep 3; $2\"' sleep infinity"; }

# save_log HOST: appends what the agent has logged since the last call to the host's log.
# The host's file "ends" gets what systemd has logged about the service.
# With a cursor file, journalctl fails if the service has not run since the boot.
# shellcheck disable=SC2016 # for the host's shell
save_log() {
  at "$1" 'journalctl --sync; units=$(journalctl -F _SYSTEMD_UNIT); echo "$units" | grep -qx onlink.service || exit 0
    journalctl -q -o cat --cursor-file /run/cursor _SYSTEMD_UNIT=onlink.service' >>"$LAB_RUN/$1/log" || return
  at "$1" 'journalctl -q -o cat _PID=1 UNIT=onlink.service' >>"$LAB_RUN/$1/ends"
}

# wrong_ends FILE: prints the ends of an agent in that file of save_log that ALLOWED_ENDS lacks.
wrong_ends() { sed -En "/Main process exited/ { \%status=($ALLOWED_ENDS)\$%! p }" "$1"; }

read_journals() {
  local host log
  for host in "${!INIT[@]}"; do
    save_log "$host" || wrong "the journal of ${host^^} can be read"
    # An agent that gets a signal logs nothing. Only systemd and the kernel know why it has ended.
    ((!FAILING)) || at "$host" 'journalctl -q -n 10 _PID=1 UNIT=onlink.service' || true
  done
  ((!FAILING)) || dmesg | sed -E '/: port [0-9]+\(|promiscuous mode|allmulticast|ADDRCONF/d' | tail -n 40
  for log in "$LAB_RUN"/*/log; do grep -q ' INFO ' "$log" || wrong "$log has lines of an agent"; done
  for log in "$LAB_RUN"/*/ends; do
    [[ ! -e $log ]] || lacks . wrong_ends "$log" || wrong "$log has only expected exit statuses"
  done
}

# --- Onlink on these hosts ---

# install_in_image PACKAGE: all hosts then have it, as from a machine image. Before the first boot.
install_in_image() { dpkg -i "$FILES/$1" >"$LAB_RUN/dpkg" 2>&1 || die "$1 cannot be installed: $(<"$LAB_RUN/dpkg")"; }

# invite HOST NEW_HOST [LINE]: LINE reads the invitation; default: onlink join. INVITE_FLAGS are for the invitation.
invite() {
  typed "$1" "onlink invite | ssh root@${2^^} ${3:-onlink join}"
  at "$1" "onlink invite ${INVITE_FLAGS:-}" </dev/null | record at "$2" "${3:-onlink join}"
}

# connects HOST PEER: whether a ping takes a route by the peer's address, and is answered.
connects() { find_subnet "$2" && routes_to "$1" "$2" "${PUBLIC_IP[$2]:-${NODE_IP[$2]}}" && reaches "$1" "$2"; }

# workload_setting HOST NAME: a value of subnet.env.
workload_setting() { at "$1" "sed -n s/^MESH_$2=//p /run/onlink/subnet.env"; }

# add_ipv6 HOST: gives its container the address BRIDGE_IP[box6-HOST].
add_ipv6() {
  local gateway
  gateway=$(workload_setting "$1" IPV6_GATEWAY)
  # shellcheck disable=SC2034 # for pings.sh
  BRIDGE_IP["box6-$1"]=${gateway%1}2
  ip_on "box-$1" "address add ${gateway%1}2/64 dev eth0 nodad" "route add default via $gateway"
}

# runs_version HOST PACKAGE
runs_version() { [[ $(metric_label "$1" onlink_build_info version) == "$(dpkg-deb -f "$FILES/$2" Version | sed 's/+.*//')" ]]; }
service_state() { at "$1" "systemctl show -P $2 onlink"; }
service_has() { [[ $(service_state "$1" "$2") == "$3" ]]; }

# service_ended_with HOST STATUS: whether the agent has exited with that status, and systemd does not start it again.
# The code 1 says that the process has exited, and was not killed.
service_ended_with() {
  service_has "$1" ActiveState inactive && service_has "$1" ExecMainCode 1 && service_has "$1" ExecMainStatus "$2"
}

# has_static_user HOST: whether the service's directories are no links, and belong to the user of /etc/passwd.
has_static_user() {
  at "$1" "uid=\$(sed -n 's/^onlink:x:\([0-9]*\):.*/\1/p' /etc/passwd); test -S /run/onlink-users/users.sock
    ! find /run/onlink /run/onlink-users /var/lib/onlink -type l -o ! -uid \"\${uid:?}\" | grep ."
}

# rotated_by LINE HOST...: whether LINE on the first host gives a new mesh key to exactly these hosts, and they keep no other one.
rotated_by() {
  local host old new
  old=$(metric_label "$2" onlink_gossip_key_info fingerprint)
  prints "$2" "$1" "is now ([0-9a-f]+) on $(($# - 1)) host" || return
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
  connects "$@" || status=1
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
claim_reached() { must "all reach ${1^^}" for_others connects "$1"; }
claim_gone() { must "all remove their route to ${1^^}" for_others lacks_route "$1"; }

# claim_death HOST SURVIVOR...: cuts the host's power. The default of LIMIT is a third of the time for which routes can be held.
claim_death() {
  local host limit=${LIMIT:-20}
  for host in "${@:2}"; do must "${host^^} has a route to ${1^^}" routes_to "$host" "$1"; done
  power_off "$1"
  for host in "${@:2}"; do
    if eventually $((${POWERED_OFF%.*} + limit - EPOCHSECONDS)) lacks_route "$host" "$1"; then
      ok "${host^^} has removed it after $(elapsed "$POWERED_OFF") s"
    else
      wrong "${host^^} removes it within $limit s"
    fi
  done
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
