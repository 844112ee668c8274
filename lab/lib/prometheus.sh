# shellcheck shell=bash
# A Prometheus for the directory that "onlink monitoring" writes. To be sourced after scenario.sh.

need_prometheus() {
  need jq jq
  fetch_prometheus
}

# start_prometheus HOST DIRECTORY DATA: runs it with the flags of the directory's compose.yaml; sets PROMETHEUS to its process id.
start_prometheus() {
  local flags
  WATCHER=$1
  fetch_prometheus
  mapfile -t flags < <(sed -nE "s,^ *- (--.*),\1,; T; s,=/etc/prometheus,=$2/prometheus,; s,=/runbooks,=$2/runbooks,; s,=/prometheus\$,=$3,; p" "$2/compose.yaml")
  start_on "$1" "${PROMETHEUS_HOME:+$PROMETHEUS_HOME/usr/bin/}prometheus" "${flags[@]}" >"$3.log" 2>&1
  PROMETHEUS=$STARTED
}

# Copies the data to LAB_OUT.
keep_prometheus_data() { [[ -z ${LAB_OUT:-} || -z ${PROMETHEUS:-} ]] || { stop_process "$PROMETHEUS" && cp -r "$LAB_RUN/data" "$LAB_OUT/"; }; }

# watcher COMMAND...: runs it where Prometheus is on 127.0.0.1.
watcher() { on "$WATCHER" "$@"; }

# api PATH FILTER [CURL-ARGUMENT...]: the results of jq's filter on the answer, sorted and in one line.
api() { watcher curl -sfG -m 30 "${@:3}" "http://127.0.0.1:9090/api/v1/$1" | jq -r ".data | [$2] | sort | join(\" \")"; }

# query EXPRESSION FILTER: the filter gets each series.
query() { api query ".result[] | $2" --data-urlencode "query=$1"; }

# Such as "a:up b:down".
targets() { api targets '.activeTargets[] | "\(.labels.instance):\(.health)"'; }
has_targets() { [[ $(targets) == "$*" ]]; }

# alerts STATE-PATTERN: such as "OnlinkAgentDown:b:pending".
alerts() { api alerts ".alerts[] | select(.state | test(\"$1\")) | \"\(.labels.alertname):\(.labels.instance // \"mesh\"):\(.state)\""; }

# is EXPRESSION VALUE
is() { [[ $(query "$1" '.value[1]') == "$2" ]]; }

# is_absent EXPRESSION: false also if Prometheus does not answer.
is_absent() { is "absent($1)" 1; }
