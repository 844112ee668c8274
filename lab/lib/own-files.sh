# shellcheck shell=bash
# Gives a host of hosts.sh its own name and files. To be sourced after hosts.sh and claims.sh.

# A process that keeps the namespaces of each host.
declare -A KEEPER=()

# at HOST LINE: runs a line of shell on the host.
at() { nsenter -t "${KEEPER[$1]}" -m -u -n -r -w bash -o pipefail -ec "$2" </dev/null; }

# start_at HOST COMMAND: the same in the background; sets STARTED.
start_at() {
  nsenter -t "${KEEPER[$1]}" -m -u -n -r -w bash -c "exec $2" </dev/null &
  STARTED=$!
}

# enter HOST LINE: also prints the line and its output, and sets ANSWER to that.
enter() {
  local status=0
  typed "$@"
  at "$@" >"$LAB_RUN/answer" 2>&1 || status=$?
  ANSWER=$(<"$LAB_RUN/answer")
  [[ -z $ANSWER ]] || indent <<<"$ANSWER"
  return "$status"
}

answered() { grep -qE -- "$1" <<<"$ANSWER"; }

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
