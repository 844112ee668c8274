# shellcheck shell=bash
# Functions of deploy/demo, deploy/test and the lab: output, waits with a deadline, packages and the build.
# To be sourced by scripts with set -euo pipefail.

REPO=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck disable=SC2034 # for the scripts that source this
LAB=$REPO/lab
ONLINK=${ONLINK:-$REPO/agent/target/onlink/bin/onlink}
# For what takes long to build and does not depend on the checkout.
# shellcheck disable=SC2034 # for the scripts that source this
CACHE=${XDG_CACHE_HOME:-${HOME:-~}/.cache}/onlink
export LC_ALL=C ONLINK

say() { printf '%s\n' "$*"; }

die() {
  printf 'failed: %s\n' "$*" >&2
  exit 1
}

# The time in seconds, with microseconds.
now() { printf '%s' "$EPOCHREALTIME"; }

# elapsed START: seconds since START, one decimal.
elapsed() { awk -v a="$1" -v b="$EPOCHREALTIME" 'BEGIN { printf "%.1f", b - a }'; }

# pause SECONDS: like sleep, without a process. In User-Mode Linux a new process costs up to 0.1 s of CPU time.
exec {PAUSE}<> <(:)
pause() { read -rt "$1" -u "$PAUSE" || true; }

# within SECONDS COMMAND...: repeats COMMAND until it succeeds; fails at the deadline.
within() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    pause 0.1
  done
}

# apt_candidate PACKAGE...: prints the first package that this release of Debian has.
apt_candidate() {
  local package
  for package in "$@"; do
    if [[ $(apt-cache policy "$package") == *Candidate:\ [0-9]* ]]; then
      say "$package"
      return
    fi
  done
  die "no package found for: $*"
}

# need COMMAND PACKAGE [ALTERNATIVE...]: install_missing installs PACKAGE if COMMAND is missing.
MISSING=()
need() {
  command -v "$1" >/dev/null || MISSING+=("${*:2}")
}

# need_file FILE PACKAGE: the same for a file.
need_file() {
  [[ -e $1 ]] || MISSING+=("$2")
}

LISTS_FRESH=0
install_missing() {
  ((${#MISSING[@]})) || return 0
  command -v apt-get >/dev/null || die "missing: ${MISSING[*]}; install them (this script can only use apt-get)"
  ((EUID == 0)) || die "packages are missing; run as root: apt-get install ${MISSING[*]%% *}"
  local packages=() wanted alternatives
  if ((!LISTS_FRESH)); then
    say "Missing packages: ${MISSING[*]%% *}. Running apt-get update."
    # Scenarios can run at the same time, and this command does not wait for apt's own lock.
    flock /var/lib/apt/lists apt-get -qq update || die "apt-get update failed; no packages can be installed"
    LISTS_FRESH=1
  fi
  for wanted in "${MISSING[@]}"; do
    read -ra alternatives <<<"$wanted"
    packages+=("$(apt_candidate "${alternatives[@]}")")
  done
  say "Installing: apt-get install ${packages[*]}"
  local log
  log=$(mktemp)
  if ! DEBIAN_FRONTEND=noninteractive flock /var/lib/apt/lists apt-get -o DPkg::Lock::Timeout=600 install -qq -y \
    --no-install-recommends "${packages[@]}" >"$log" 2>&1 </dev/null; then
    tail -n 20 "$log" >&2
    rm -f "$log"
    die "apt-get install ${packages[*]} failed"
  fi
  rm -f "$log"
  MISSING=()
  hash -r
}

need_root() {
  [[ $(id -u) == 0 ]] || die "run this as root: it creates network namespaces and routes"
}

# Whether this process can do what "ip netns" does. Root cannot in most containers, nor in a chroot that is not a mount point.
has_namespaces() {
  ((EUID == 0)) && unshare --net --mount true 2>/dev/null
}

install_maven() {
  need javac openjdk-17-jdk-headless default-jdk-headless
  need mvn maven
  install_missing
  local release
  release=$(javac -version 2>&1 | sed -E 's/^javac ([0-9]+).*/\1/')
  ((release >= 17)) || die "the javac on the PATH has version $release; 17 or newer is needed"
}

install_for_build() {
  need objcopy binutils # for jlink
  install_maven
}

# Installs all that the build and the lab need, except a kernel with ipip.
install_for_lab() {
  need_root
  need ip iproute2
  need ping iputils-ping
  need tcpdump tcpdump
  need ps procps
  need curl curl
  need modprobe kmod
  need unshare util-linux
  need nft nftables
  need ethtool ethtool
  need iptables-legacy iptables
  need python3 python3
  need mount mount
  need mkfs.ext4 e2fsprogs
  need_file /etc/protocols netbase
  install_for_build
}

# Sets PROMETHEUS_HOME for the tests of dashboards and alerts; empty if prometheus and promtool are on the PATH. Debian's package is
# only unpacked, not installed, so that no service starts.
fetch_prometheus() {
  PROMETHEUS_HOME=
  if command -v prometheus >/dev/null && command -v promtool >/dev/null; then return; fi
  PROMETHEUS_HOME=$REPO/agent/target/prometheus
  [[ ! -x $PROMETHEUS_HOME/usr/bin/promtool ]] || return 0
  command -v apt-get >/dev/null || die "prometheus and promtool are missing; install them"
  say "Downloading Debian's package prometheus for the tests; it is not installed."
  mkdir -p "$PROMETHEUS_HOME"
  if ((!LISTS_FRESH)); then
    apt-get -qq update || die "apt-get update failed; prometheus cannot be downloaded"
    LISTS_FRESH=1
  fi
  (cd "$PROMETHEUS_HOME" && apt-get -qq -o APT::Sandbox::User=root download prometheus) \
    || die "apt-get download prometheus failed"
  dpkg-deb -x "$PROMETHEUS_HOME"/prometheus_*.deb "$PROMETHEUS_HOME" || die "cannot unpack the package prometheus"
}

# unchanged_since FILE [PATH...]: whether no source of the agent, and no file under a PATH, is newer than FILE. Runs in REPO.
unchanged_since() {
  [[ -z $(find pom.xml proto agent grafana "${@:2}" -name target -prune -o -path grafana/preview -prune -o -path agent/src/test -prune -o -type f -newer "$1" -print -quit) ]]
}

# Builds the agent unless the last build is newer than every source file.
BUILD_STAMP=$REPO/agent/target/onlink.built
build_if_stale() {
  cd "$REPO" || return
  if [[ -x $ONLINK && -e $BUILD_STAMP ]] && unchanged_since "$BUILD_STAMP"; then return; fi
  say "Building (mvn -B -ntp package -DskipTests); the first build fetches its libraries."
  local log start
  start=$(now)
  log=$(mktemp)
  touch "$log.start"
  if ! JAVA_HOME=${JAVA_HOME:-} mvn -B -ntp package -DskipTests >"$log" 2>&1 </dev/null; then
    tail -n 40 "$log" >&2
    rm -f "$log" "$log.start"
    die "the build failed"
  fi
  touch -r "$log.start" "$BUILD_STAMP"
  rm -f "$log" "$log.start"
  say "Built in $(elapsed "$start") s."
}
