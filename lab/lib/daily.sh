# shellcheck shell=bash
# The daily commands, as an ordinary user of the packaged host A. NAME is the node name of B, and LABEL is its first label.
# To be sourced after systemd.sh.

NAME=b LABEL=b SOCKET=/run/onlink-users/users.sock
AS_USER='setpriv --reuid 65534 --regid 65534 --clear-groups'
# The watch shows this for 20 pings of 1,200 bytes a second.
PING_RATE=' +[0-9]{3}\.[0-9] kb/s'

# user STATUS ARGUMENTS PATTERN
user() { ends_with "$1" "$3" enter a "$AS_USER onlink $2"; }

# For a mesh of three hosts that use IPIP.
claim_user_commands() {
  local command
  claim "status works" user 0 'status --check' 'reaches 2 of 2'
  claim "also for a peer" soon user 0 "status $LABEL" "ok: $NAME"
  claim "members works" user 0 members "$NAME"
  claim "paths works" user 0 paths ': ok'
  claim "also for all pairs" soon user 0 'paths --all' "2 $NAME ok  - ok.*6 pass, 0 are bad"
  claim "ip prints this host's address" user 0 ip "^${BRIDGE_IP[a]}\$"
  claim "and that of a peer" user 0 "ip $LABEL" "^${BRIDGE_IP[b]}\$"
  claim "ping takes that address, and shows carrier, round trip and MTU" \
    user 0 "ping -c2 ${BRIDGE_IP[b]}" "${BRIDGE_IP[b]}. by ipip: [0-9.]+ ms, MTU 14"
  start_on a ping -q -i 0.05 -s 1200 "${BRIDGE_IP[b]}" >/dev/null 2>&1
  claim "the page of the watch has the traffic of a ping" soon has "^$LABEL .* ipip .* ms$PING_RATE$PING_RATE " page a v1/watch/80
  stop_process "$STARTED"
  for command in invite leave 'set hold=2m' 'key rotate'; do claim "$command needs root" user 77 "$command" 'as root'; done
  claim "the socket has no such page either" prints a "$AS_USER curl -s -X POST --unix-socket $SOCKET http://agent/v1/leave" 'no such page'
  claim "the user can enter neither directory of the agent" \
    at a "$AS_USER test ! -x /run/onlink -a ! -x /var/lib/onlink"
  claim "the user cannot replace the socket" ends_with 1 'Permission denied' enter a "$AS_USER rm $SOCKET"

  at a 'systemctl stop onlink'
  claim "a stopped agent is named" user 69 status 'no agent is running'
  claim "its host still answers a ping" prints b 'onlink ping a' 'its kernel answers'
  at a 'systemctl start onlink'
  await "A is back" is_ok a
  # This starts trials of other carriers, which would use up the ICMP errors that a stopped agent's host may send.
  on b nft 'table ip lab { chain in { type filter hook input priority -10; udp dport 5116 drop; }; }'
  claim "ping fails at once when probes are dropped" user 1 "ping -c 1 $LABEL" 'no answer'
  on b nft delete table ip lab
  await "the path is ok again" paths_ok a 2
}
