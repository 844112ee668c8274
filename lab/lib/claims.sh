# shellcheck shell=bash
# Claims and waits, and their output: numbered steps, commands with what they print, and a result for each claim. To be sourced after lib.sh.

CLAIMS=0 STEP=0 FAILED=()
# In seconds: the limit of waits whose duration is not part of the claim, and the pause between two tries.
PATIENCE=120 POLL=0.5

step() {
  STEP=$((STEP + 1))
  printf '\n%d. %s (%d s)\n\n' "$STEP" "$*" "$SECONDS"
}

ok() {
  CLAIMS=$((CLAIMS + 1))
  printf '   ok      %s\n' "$*"
}

wrong() {
  CLAIMS=$((CLAIMS + 1))
  FAILED+=("step $STEP: $*")
  printf '   FAILED  %s\n' "$*"
}

# claim TEXT COMMAND...: TEXT is true if COMMAND succeeds.
claim() { if "${@:2}"; then ok "$1"; else wrong "$1"; fi; }

# must TEXT COMMAND...: a claim without which the script cannot continue.
must() { if "${@:2}"; then ok "$1"; else wrong "$1" && exit 1; fi; }

# Prints the last line. Ends with status 1 if a claim is false, or if there is none.
verdict() {
  ((!${#FAILED[@]})) || die "${#FAILED[@]} of $CLAIMS claims are false:$(printf '\n  %s' "${FAILED[@]}")"
  ((CLAIMS)) || die "nothing was claimed"
  printf '\nAll %d claims are true; it took %d s.\n' "$CLAIMS" "$SECONDS"
}

# ---- conditions

# not COMMAND...: whether it ends with an ordinary failure. A missing command (126, 127), a signal and Onlink's own fault (70) do not count.
# Java can also crash with the status 1, so check a refusal of Onlink with ends_with.
not() { if "$@"; then false; else (($? < 126 && $? != 70)); fi; }
quiet() { "$@" >/dev/null 2>&1; }

# ended PID: a zombie counts too, because the shell may collect it only when the next process starts.
ended() {
  local stat=''
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || true
  [[ ${stat##*) } == Z* ]] || ! kill -0 "$1" 2>/dev/null
}

# has PATTERN COMMAND...: whether COMMAND prints a line with that extended regular expression, whatever its exit status is.
has() { grep -qE -- "$1" <<<"$("${@:2}")"; }

# lacks PATTERN COMMAND...: whether COMMAND succeeds and prints no such line. Prints such lines.
lacks() {
  local output status=0
  output=$("${@:2}") || return
  grep -E -- "$1" <<<"$output" || status=$?
  ((status == 1))
}

# has_lines FILE TEXT NUMBER: whether at least that many lines have the text; sets FOUND. Starts no process (see pause).
has_lines() {
  local lines=() line
  FOUND=0
  [[ ! -e $1 ]] || mapfile -t lines <"$1"
  for line in "${lines[@]}"; do [[ $line != *"$2"* ]] || ((++FOUND)); done
  ((FOUND >= $3))
}

# each FUNCTION ARGUMENT...: whether the function succeeds for each of the arguments.
each() {
  local argument
  for argument in "${@:2}"; do "$1" "$argument" || return; done
}

# ---- waits. They try less often than "within", which leaves the CPU to the agents.

# eventually SECONDS COMMAND...: whether COMMAND succeeds within that time.
eventually() { within "$1" or_pause "${@:2}"; }
or_pause() { "$@" || ! pause "$POLL"; }

soon() { eventually "$PATIENCE" "$@"; }

# await TEXT COMMAND...: a step of the set-up. It ends the script unless COMMAND succeeds soon.
await() { soon "${@:2}" || die "not within $PATIENCE s: $1"; }

# stays SECONDS COMMAND...: whether COMMAND succeeds again and again. The last try begins after that time, however slow the others are.
stays() {
  local end=$((SECONDS + $1))
  "${@:2}" || return
  while pause "$POLL" && ((SECONDS < end)); do "${@:2}" || return; done
  "${@:2}"
}

# promptly SECONDS COMMAND...: waits for COMMAND, and prints the time. Only lab/measure/limits demands that it took at most SECONDS,
# because other rows can delay it. With TRIES_FOR=0, COMMAND gets one try.
promptly() {
  local began=${EPOCHREALTIME/./} millis
  within "${TRIES_FOR:-25}" "${@:2}" || return
  millis=$(((${EPOCHREALTIME/./} - began) / 1000))
  say "   after $millis ms; the limit on an idle machine is $1 s:"
  [[ -z ${LAB_IDLE:-} ]] || ((millis <= $1 * 1000))
}

# ---- commands on hosts

indent() { sed 's/^/   /; s/ *$//'; }

# typed HOST COMMAND...: prints the command after a prompt of that host.
typed() { printf '   %s# %s\n' "${1^^}" "${*:2}"; }

# record COMMAND...: runs it, prints its output, and keeps that for "printed". Returns its status.
record() {
  local status=0
  "$@" >"$LAB_RUN/printed" 2>&1 || status=$?
  indent <"$LAB_RUN/printed"
  return "$status"
}

# show HOST COMMAND...: prints the command, and records it in the host's network namespace.
show() { typed "$@" && record on "$@"; }

# enter HOST LINE: the same for a line of shell, on a host with files of its own.
enter() { typed "$@" && record at "$@" </dev/null; }

# printed PATTERN: whether the last recorded output matches as a whole; sets BASH_REMATCH. printed_line looks at each line.
printed() { [[ $(<"$LAB_RUN/printed") =~ $1 ]]; }
printed_line() { grep -qE -- "$1" "$LAB_RUN/printed"; }

# prints HOST LINE PATTERN: whether the line succeeds and prints the pattern.
prints() { enter "$1" "$2" && printed "$3"; }

# ends_with STATUS PATTERN COMMAND...: for a command that records its output.
ends_with() {
  local status=0
  "${@:3}" || status=$?
  [[ $status == "$1" ]] && printed "$2"
}
