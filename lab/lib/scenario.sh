# shellcheck shell=bash
# The frame of a scenario with the hosts of hosts.sh. A scenario sources this file first, defines a function part_NAME for each part, and
# ends with: run_parts "$@"

set -euo pipefail
# shellcheck source=lab/lib/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
LAB_RUN=$(mktemp -d)
# shellcheck source=lab/lib/hosts.sh
source "$LAB/lib/hosts.sh"
# shellcheck source=lab/lib/claims.sh
source "$LAB/lib/claims.sh"
# shellcheck source=lab/lib/waits.sh
source "$LAB/lib/waits.sh"

not() { ! "$@"; }

# reaches HOST PEER: whether the bridge of PEER answers a ping.
reaches() { quiet on "$1" ping -n -c 1 -W 1 "${BRIDGE_IP[$2]}"; }

# eventually SECONDS COMMAND...: whether COMMAND succeeds within that time.
eventually() { within "$1" slowly "${@:2}"; }

# stays SECONDS COMMAND...: whether COMMAND succeeds again and again for that time.
stays() { ! eventually "$1" not "${@:2}"; }

# lacks PATTERN COMMAND...: whether COMMAND succeeds and prints no line with that extended regular expression. Prints such lines.
lacks() {
  local output status=0
  output=$("${@:2}") || return
  grep -E -- "$1" <<<"$output" || status=$?
  ((status == 1))
}

end_scenario() {
  (($? == 0)) || tail -n 40 "$LAB_RUN"/*/log || true
  remove_hosts || true
}

# run_parts NAME[=ARGUMENT]...: each part starts without hosts. The first part with a false claim ends the scenario with status 1.
run_parts() {
  local part
  need_root
  (($#)) || die "name a part; see the top of $0"
  for part; do [[ $(type -t "part_${part%%=*}") == function ]] || die "there is no part '$part'; see the top of $0"; done
  trap end_scenario EXIT
  trap 'exit 130' INT TERM HUP
  for part; do
    step "${part%%=*}, at $SECONDS s"
    if [[ $part == *=* ]]; then "part_${part%%=*}" "${part#*=}"; else "part_$part"; fi
    ((${#FAILED[@]} == 0)) || die "${FAILED[0]}"
    remove_hosts
    AGENT_PID=()
  done
  printf '\nAll %d claims are true; it took %d s.\n' "$CLAIMS" "$SECONDS"
}

# A name means the same in every scenario: one that defines any of these functions again ends with an error.
# shellcheck disable=SC2046 # one word for each function
readonly -f $(compgen -A function)
