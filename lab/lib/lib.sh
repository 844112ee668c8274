# shellcheck shell=bash
# Functions of deploy/demo, deploy/test and the lab: output, waits with a deadline, packages and the build.
# To be sourced by scripts with set -euo pipefail.

REPO=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck disable=SC2034 # for the scripts that source this
LAB=$REPO/lab
BUILT_LAUNCHER=$REPO/agent/target/onlink/bin/onlink
ONLINK=${ONLINK:-$BUILT_LAUNCHER}
[[ $ONLINK == /* ]] || ONLINK=$PWD/$ONLINK
# For what takes long to build and does not depend on the checkout.
# shellcheck disable=SC2034 # for the scripts that source this
CACHE=${XDG_CACHE_HOME:-${HOME:-~}/.cache}/onlink
export LC_ALL=C ONLINK
# Debian leaves these directories out of an ordinary user's PATH.
[[ :$PATH: == *:/usr/sbin:* ]] || PATH+=:/usr/sbin:/sbin

say() { printf '%s\n' "$*"; }

die() {
  printf 'failed: %s\n' "$*" >&2
  exit 1
}

# Prints the comment at the top of this script.
usage() { sed -n '2,/^[^#]/s/^# \?//p' "$0" | sed '/^shellcheck /d'; }

usage_error() {
  usage >&2
  exit 64
}

# cannot_run REASON: ends, and names the way out that every machine has.
cannot_run() {
  die "$1
Or run the same command in the development container:
  docker run -it --init $([[ $(uname -m) == x86_64 ]] || say '--privileged ')-v \"$REPO:/onlink\" -w /onlink debian:13"
}

# The lines up to here also work in the bash 3.2 of macOS.
[[ $OSTYPE == linux* && ${BASH_VERSINFO[0]} -ge 5 ]] || cannot_run "this needs Linux and bash 5; use a machine that has them"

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

# shellcheck source=lab/lib/packages.sh
source "$LAB/lib/packages.sh"
# shellcheck source=lab/lib/debian.sh
source "$LAB/lib/debian.sh"
# shellcheck source=lab/lib/releases.sh
source "$LAB/lib/releases.sh"

need_root() {
  [[ $(id -u) == 0 ]] || die "run this as root: it creates network namespaces and routes"
}

# Whether this process can do what "ip netns" does. Root cannot in most containers, nor in a chroot that is not a mount point.
has_namespaces() {
  ((EUID == 0)) && unshare --net --mount sh -c '! command -v ip >/dev/null || ip link set lo up' 2>/dev/null
}

# unchanged_since FILE [PATH...]: whether no source of the agent, and no file under a PATH, is newer than FILE. Runs in REPO.
unchanged_since() {
  [[ -z $(find pom.xml proto agent grafana "${@:2}" -name target -prune -o -path grafana/preview -prune -o -path agent/src/test -prune -o -type f -newer "$1" -print -quit) ]]
}

# lab/all calls each row twice. In the first call, with LAB_PHASE=prepare, a script installs and builds what it needs, and then calls this.
end_preparation() { [[ ${LAB_PHASE:-} != prepare ]] || exit 0; }

BUILD_STAMP=$REPO/agent/target/onlink.built

# Maven's options for a build without ErrorProne, which takes longer than the compiler, and without the format check.
NO_LINT=('-Derrorprone.checks=-XepExcludedPaths:.*' -Dspotless.check.skip)

# has_build RESULT: whether the last build has made that file, and is newer than all sources of the agent. Runs in REPO.
has_build() { [[ -x $BUILT_LAUNCHER && -e $1 && -e $BUILD_STAMP ]] && unchanged_since "$BUILD_STAMP"; }

# The same for the test classes and their sources. A directory is newer if one of its files was deleted.
has_test_build() { has_build agent/target/test-classes/io && [[ -z $(find agent/src -newer "$BUILD_STAMP" -print -quit) ]]; }

# Builds the agent and the test classes, unless the last build is newer than every source file.
build_if_stale() {
  if [[ ${LAB_PHASE:-} != run ]] && ! (cd "$REPO" && has_test_build); then rm -f "$BUILD_STAMP"; fi
  build_with agent/target/test-classes/io -DskipTests "${NO_LINT[@]}"
}

# The same without the test classes. It builds nothing if ONLINK names another launcher.
build_agent_if_stale() { [[ $ONLINK != "$BUILT_LAUNCHER" ]] || build_with "$ONLINK" -Dmaven.test.skip "${NO_LINT[@]}"; }

# Builds the packages in dist/, unless they are newer than all that they contain. WITH_ARM64 adds those for that processor.
need_dist() {
  local file log
  cd "$REPO" || return
  for file in dist/onlink_*.deb ${WITH_ARM64:+dist/onlink_*_arm64.deb} dist/SHA256SUMS; do
    if [[ -e $file ]] && unchanged_since "$file" deploy docs licenses ./*.md; then continue; fi
    say "Building the packages (deploy/package)."
    log=$(deploy/package ${WITH_ARM64:+--arch amd64,arm64} 2>&1 </dev/null) || die "deploy/package: $log"
    break
  done
}

# build_with RESULT OPTION...
build_with() {
  local log start result=$1 options=("${@:2}")
  # Other rows use the build now.
  [[ ${LAB_PHASE:-} != run ]] || return 0
  cd "$REPO" || return
  if has_build "$result"; then return; fi
  say "Building (mvn package); the first build fetches its libraries."
  start=$(now)
  log=$(mktemp)
  touch "$log.start"
  # Old test classes must not pass for part of this build.
  rm -rf agent/target/test-classes
  if ! mvn -B -ntp package "${options[@]}" >"$log" 2>&1 </dev/null; then
    tail -n 40 "$log" >&2
    rm -f "$log" "$log.start"
    die "the build failed"
  fi
  touch -r "$log.start" "$BUILD_STAMP"
  rm -f "$log" "$log.start"
  say "Built in $(elapsed "$start") s."
}
