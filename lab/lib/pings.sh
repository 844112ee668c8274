# shellcheck shell=bash
# Pings and TCP between the hosts of hosts.sh. scenario.sh sources this.

TRAFFIC=(/usr/bin/python3 -S "$LAB/lib/traffic.py")

# reaches HOST PEER|ADDRESS [OPTION...]: whether the peer's bridge answers a ping.
reaches() { quiet on "$1" ping -n -c 1 -W "${PING_WAIT:-1}" "${@:3}" "${BRIDGE_IP[$2]:-$2}"; }

# carries HOST PEER|ADDRESS MTU: the same for a packet of that size, without fragments.
carries() { reaches "$1" "$2" -W 2 -M 'do' -s $(($3 - $([[ $2 == *:* ]] && echo 48 || echo 28))); }

# transfer FROM TO MEGABYTES [ADDRESS]: sends a known text over TCP; prints Mbit/s.
transfer() { "${TRAFFIC[@]}" transfer "$LAB_PREFIX$1" "$LAB_PREFIX$2" "${4:-${BRIDGE_IP[$2]}}" "$3"; }

# start_stream FROM TO: opens a TCP connection that keeps sending. stream_has_lasted ends it, and says whether all has arrived.
start_stream() {
  start_on r "${TRAFFIC[@]}" stream "$LAB_PREFIX$1" "$LAB_PREFIX$2" "${BRIDGE_IP[$2]}" >"$LAB_RUN/stream"
  STREAM=$STARTED
  await "the TCP connection is open" has_lines "$LAB_RUN/stream" started 1
}
stream_has_lasted() { kill "$STREAM" && wait "$STREAM"; }

# start_pings HOST,PEER|ADDRESS...: each host pings PING_RATE times a second, until stop_pings. Such pings can be nested.
PING_RATE=100 PINGERS=()
start_pings() {
  local path paths=() file=$LAB_RUN/pings${#PINGERS[@]}
  for path; do paths+=("$LAB_PREFIX${path%,*},${BRIDGE_IP[${path#*,}]:-${path#*,}}"); done
  : >"$file"
  start_on r "${TRAFFIC[@]}" ping "$PING_RATE" "${paths[@]}" >>"$file"
  PINGERS+=("$STARTED $*")
  await "the pings have begun" has_lines "$file" started 1
}

# Ends the pings that began last. Sets PATHS, SENT for each path, the array LOST, and PING_SECONDS.
stop_pings() {
  local pinger
  read -r pinger PATHS <<<"${PINGERS[-1]}"
  unset 'PINGERS[-1]'
  kill "$pinger"
  wait "$pinger" || die "the pings have failed"
  { read -r _ && read -r SENT PING_SECONDS && read -ra LOST; } <"$LAB_RUN/pings${#PINGERS[@]}"
}

# claim_outage SECONDS TEXT: ends the pings. No path may have lost more of them than were sent in that time.
claim_outage() {
  local path i=0
  stop_pings
  OUTAGE=0
  for path in $PATHS; do
    OUTAGE=$(((LOST[i] * PING_SECONDS + SENT - 1) / SENT))
    claim "$2, ${path/,/ to }: ${LOST[i]} of $SENT pings lost, which is at most $1 s" test "$OUTAGE" -le "$1"
    i=$((i + 1))
  done
}

claim_no_loss() { claim_outage 0 "$1"; }

# without_loss 'HOST,PEER...' COMMAND...: the pings begin before the command, and end two seconds after it.
without_loss() {
  # shellcheck disable=SC2086 # one word for each path
  start_pings $1
  "${@:2}"
  pause 2
  claim_no_loss meanwhile
}
