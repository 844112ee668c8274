# shellcheck shell=bash
# The frame of every scenario: preparation, kernel, parts, clean-up and verdict. lab/README.md has an example.

set -euo pipefail
# shellcheck source=lab/lib/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=lab/lib/kernel.sh
source "$LAB/lib/kernel.sh"
# shellcheck source=lab/lib/claims.sh
source "$LAB/lib/claims.sh"
# shellcheck source=lab/lib/hosts.sh
source "$LAB/lib/hosts.sh"
# shellcheck source=lab/lib/agents.sh
source "$LAB/lib/agents.sh"
# shellcheck source=lab/lib/pings.sh
source "$LAB/lib/pings.sh"

# Builds change the working directory.
SCRIPT=$(realpath "$0")

# run_on host|tunnels|systemd ARGUMENT...: the rest of the script runs on this machine's kernel, on one with tunnels, or in User-Mode Linux
# with systemd. Before that, the function "prepare" installs and builds what the script needs, if there is such a function.
# lab/all prepares all rows first: LAB_PHASE is then "prepare", and later "run". lab/run sets it to "inside".
run_on() {
  local options=()
  if [[ ${2:-} == @(-h|--help) ]]; then usage && exit; fi
  need_root
  if [[ -z ${LAB_PHASE:-} ]]; then install_for_lab && build_agent_if_stale; fi >&2
  if [[ ${LAB_PHASE:-prepare} == prepare && $(type -t prepare) == function ]]; then
    prepare
    install_missing
  fi >&2
  end_preparation
  if [[ $1 != host && ${LAB_PHASE:-} != inside ]]; then
    [[ $1 != systemd ]] || options=(--systemd)
    exec "$LAB/run" "${options[@]}" "$SCRIPT" "${@:2}"
  fi
  [[ -x $ONLINK ]] || die "$ONLINK is missing; build it with: mvn package -DskipTests"
  LAB_RUN=${LAB_RUN:-$(mktemp -d)}
  mkdir -p "$LAB_RUN"
  trap end_scenario EXIT
  trap 'exit 130' INT TERM HUP
}

# Prepares a scenario with the hosts of systemd.sh.
need_systemd() {
  need systemctl systemd
  need ssh openssh-client
  install_missing
  need_dist
}

# A measurement sets this, because it need not claim anything.
MEASURES=0
# The hosts stay after the end if this is set.
KEEP_HOSTS=0

end_scenario() {
  local status=$?
  trap - EXIT
  if ((status || ${#FAILED[@]})); then FAILING=1; fi
  if ((KEEP_HOSTS)); then
    no_stack_traces "$LAB_RUN"/*/log || exit 1
  else
    remove_hosts
    rm -rf "$LAB_RUN" 2>/dev/null || true
  fi
  ((!status || ${#FAILED[@]})) || die "a command has ended with status $status after $CLAIMS claims"
  ((MEASURES && !CLAIMS)) || verdict
}

# run_parts NAME[=ARGUMENT]...: calls the functions part_NAME, or else those of the array PARTS. A part with a false claim is the last one.
run_parts() {
  local part
  (($#)) || set -- "${PARTS[@]}"
  for part; do [[ $(type -t "part_${part%%=*}") == function ]] || die "there is no part '$part'; see $0 --help"; done
  for part; do
    step "$part"
    if [[ $part == *=* ]]; then "part_${part%%=*}" "${part#*=}"; else "part_$part"; fi
    ((!${#FAILED[@]})) || exit 1
  done
}

# A name means the same in every scenario: one that defines any of these functions again ends with an error.
# shellcheck disable=SC2046 # one word for each function
readonly -f $(compgen -A function)
