# shellcheck shell=bash
# A Prometheus for the directory that "onlink monitoring" writes. To be sourced after scenario.sh.

need_prometheus() {
  need jq jq
  fetch_prometheus
}

# flags_of SERVICE DIRECTORY DATA: prints the flags of that service in compose.yaml, with paths outside a container.
flags_of() {
  sed -nE "/^  $1:/,/restart:/ { s,^ *- (--.*),\1,; T; s,=/(etc/)?($1/|runbooks),=$2/\2,; s,=/$1\$,=$3,; p }" \
    "$2/compose.yaml"
}

# start_prometheus HOST DIRECTORY DATA: runs it with the flags of the directory's compose.yaml; sets PROMETHEUS to its process id.
start_prometheus() {
  local flags
  WATCHER=$1
  fetch_prometheus
  mapfile -t flags < <(flags_of prometheus "$2" "$3")
  start_on "$1" "${PROMETHEUS_HOME:+$PROMETHEUS_HOME/usr/bin/}prometheus" "${flags[@]}" >"$3.log" 2>&1
  PROMETHEUS=$STARTED
}

ALERTMANAGER_HOME=$CACHE/alertmanager-sid
need_alertmanager() { unpack_debian sid "$(dpkg --print-architecture)" "$ALERTMANAGER_HOME" prometheus-alertmanager; }

# start_alertmanager HOST DIRECTORY: runs it with the flags of the directory's compose.yaml.
start_alertmanager() {
  local flags
  mapfile -t flags < <(flags_of alertmanager "$2" "$LAB_RUN/alertmanager")
  # Debian's build reads its templates from this directory.
  mkdir -p /usr/share/prometheus
  cp -r "$ALERTMANAGER_HOME/usr/share/prometheus/alertmanager" /usr/share/prometheus
  start_on "$1" "$ALERTMANAGER_HOME/usr/bin/prometheus-alertmanager" "${flags[@]}" >"$LAB_RUN/alertmanager.log" 2>&1
}

# shorten_waits DIRECTORY: most alerts fire in a tenth of their time, but after 20 s at least. Scrapes come every 4 s.
shorten_waits() {
  sed -i 's/interval: 15s/interval: 4s/' "$1/prometheus/prometheus.yml"
  # The gauge of the lag keeps one delay for up to a minute. With a shorter wait, a single delay would fire its alert.
  sed -i '/alert: OnlinkLoopLag$/,/for:/s/for: 5m$/for: 90s/' "$1/prometheus/onlink.rules.yml"
  sed -Ei 's/for: [12]m$/for: 20s/; s/for: 5m$/for: 30s/; s/for: 10m$/for: 60s/; s/for: 15m$/for: 90s/' \
    "$1/prometheus/onlink.rules.yml"
  [[ ! -d $1/alertmanager ]] || sed -Ei 's/(group_wait|group_interval): .*/\1: 5s/' "$1/alertmanager/alertmanager.yml"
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
