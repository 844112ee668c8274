# shellcheck shell=bash
# Up to 200 hosts that need no kernel with tunnels. They are called 1, 2 and so on, and their nodes h1, h2. Host N has 172.31.7.N on R's
# bridge br0, and a veth named tunl0, which accepts the same routes as an ipip tunnel. To be sourced after scenario.sh.

# shellcheck disable=SC2034 # for hosts.sh and agents.sh
NAME_PREFIX=h AGENT_OPTIONS=() NICE=0 ROUTER_IP=() SEEDS=172.31.7.1
# This machine may have settings of its own.
export ONLINK_CONFIG=/dev/null

# make_mesh COUNT: removes all hosts, creates these, and sets HOSTS to their names.
# shellcheck disable=SC2034,SC2004 # the tables of hosts.sh
make_mesh() {
  local host
  make_network
  on r ip link add br0 up type bridge
  mapfile -t HOSTS < <(seq "$1")
  for host in "${HOSTS[@]}"; do
    NODE_IP[$host]=172.31.7.$host SUBNET[$host]=10.42.$host.0/24
    add_netns "$host"
    on r ip link add "port-$host" up master br0 type veth peer name eth0 netns "$(netns "$host")"
    # The ipip module puts a tunl0 into every namespace.
    quiet on "$host" ip link set tunl0 name real0 || true
    ip_on "$host" 'link set lo up' "addr add 172.31.7.$host/24 dev eth0" 'link set eth0 up' \
      'link add tunl0 type veth peer name tunl0-far' 'link set tunl0-far up'
    mkdir "$LAB_RUN/$host"
  done
}

# Connects the tunnels of all hosts by a second bridge, so that packets pass as through IPIP.
plug_tunnels() {
  local host
  on r ip link add br1 up type bridge
  for host in "${HOSTS[@]}"; do
    on "$host" ip link set tunl0-far netns "$(netns r)" name "tunnel-$host"
    on r ip link set "tunnel-$host" master br1 up
  done
}

# crash HOST: no packet reaches or leaves the host, and its agent is killed.
crash() {
  on r ip link set "port-$1" nomaster
  quiet on r ip link set "tunnel-$1" nomaster || true
  kill_agent "$1"
}

# has_routes HOST NUMBER
has_routes() { [[ $(on "$1" ip -N route show proto 114 | grep -c '^10\.42\.') == "$2" ]]; }

# Whether every host has a route to each other host.
whole() {
  local host
  for host in "${HOSTS[@]}"; do has_routes "$host" $((${#HOSTS[@]} - 1)) || return; done
}

# scrape HOST...: saves their metrics.
scrape() {
  local host
  for host; do page "$host" metrics >"$LAB_RUN/$host/metrics" || die "no metrics from h$host"; done
}

# total SERIES: the sum over all hosts at the last scrape.
total() { cat "$LAB_RUN"/*/metrics | awk -v series="$1" '$1 == series { sum += $2; n++ } END { print n ? sum + 0 : "unknown" }'; }
