# shellcheck shell=bash
# Gives a host of hosts.sh its own name and files. To be sourced after scenario.sh.

# A process that keeps the namespaces of each host.
declare -A KEEPER=()

# at HOST LINE: runs a line of shell on the host.
at() { nsenter -t "${KEEPER[$1]}" -m -u -n -r -w bash -o pipefail -ec "$2" </dev/null; }

# start_at HOST COMMAND: the same in the background; sets STARTED.
start_at() {
  nsenter -t "${KEEPER[$1]}" -m -u -n -r -w bash -c "exec $2" </dev/null &
  STARTED=$!
}

# own_files HOST: gives the host its own name, /run, /etc and /var/lib, for at and enter.
own_files() {
  start_on "$1" unshare --mount --uts sleep infinity
  KEEPER[$1]=$STARTED
  within 30 grep -qx sleep "/proc/$STARTED/comm" || die "cannot create the namespaces of $1"
  at "$1" "hostname $1
    mount -t tmpfs -o mode=755 none /run
    for directory in /etc /var/lib; do
      mkdir -p /run/changes\$directory/{upper,work}
      mount -t overlay -o lowerdir=\$directory,upperdir=/run/changes\$directory/upper,workdir=/run/changes\$directory/work none \$directory
    done
    for directory in /dev/shm /etc/{onlink,cni,docker,containers/networks} /var/lib/{onlink,cni,docker,containers}; do
      mkdir -p \$directory
      mount -t tmpfs -o mode=755 none \$directory
    done"
}

# run_agent HOST [COMMAND]: starts an agent that uses these files.
run_agent() {
  start_at "$1" "${2:-onlink agent}" >>"$LAB_RUN/$1/log" 2>&1
  # shellcheck disable=SC2034 # for agents.sh
  AGENT_PID[$1]=$STARTED RUN_DIR[$1]=/proc/${KEEPER[$1]}/root/run/onlink
}

# The container "box" has a namespace that only its host sees.
end_containers() {
  local host
  for host in "${!KEEPER[@]}"; do at "$host" 'ip netns pids box 2>/dev/null | xargs -r kill -9' || true; done
  # shellcheck disable=SC2034 # for agents.sh
  KEEPER=() RUN_DIR=()
}
BEFORE_REMOVAL+=(end_containers)
