# shellcheck shell=bash
# For every script that runs agents: their Java and their logs. To be sourced after lib.sh.

# Agents run on the Java that ships with them. build_if_stale still passes the variable to Maven.
export -n JAVA_HOME

# no_stack_traces FILE...: fails if one of the files has a stack trace, and prints its beginning. Missing files are ignored.
no_stack_traces() {
  local found
  found=$(grep -EHas -m 8 -B 2 '[[:space:]]at [[:alnum:]_.$/@<>-]+\(.*\)$|Exception in thread ' -- "$@" </dev/null) || true
  [[ -n $found ]] || return 0
  printf '%s\nfailed: an agent has logged a stack trace\n' "$found"
  return 1
}

# keep_logs DIRECTORY: appends each DIRECTORY/HOST/log to agent-HOST.log in LAB_OUT, if that is set.
keep_logs() {
  local log host
  [[ -n ${LAB_OUT:-} ]] || return 0
  mkdir -p "$LAB_OUT"
  for log in "$1"/*/log; do
    host=${log%/log}
    [[ ! -e $log ]] || cat "$log" >>"$LAB_OUT/agent-${host##*/}.log"
  done
}
