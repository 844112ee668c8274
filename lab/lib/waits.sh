# shellcheck shell=bash
# Waits that cost little CPU time, for scenarios that run next to other tests. To be sourced after lib.sh.

# await TEXT COMMAND...: ends the scenario unless COMMAND succeeds in time. The limit allows for a busy machine.
await() { within 120 slowly "${@:2}" || die "not within 120 s: $1"; }
slowly() { "$@" || ! pause 0.5; }

quiet() { "$@" >/dev/null 2>&1; }

# has_lines FILE TEXT NUMBER: whether at least that many lines have the text; sets FOUND. Starts no process (see pause).
has_lines() {
  local lines=() line
  FOUND=0
  [[ ! -e $1 ]] || mapfile -t lines <"$1"
  for line in "${lines[@]}"; do [[ $line != *"$2"* ]] || ((++FOUND)); done
  ((FOUND >= $3))
}
