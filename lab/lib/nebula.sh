# shellcheck shell=bash
# nebula on the hosts A, B and C, for comparisons. To be sourced after scenario.sh.

declare -A NEBULA_IP=([a]=10.43.0.1 [b]=10.43.0.2 [c]=10.43.0.3)

# set_up_nebula true|false: with or without relays. B is the lighthouse and the relay. The cipher is that of WireGuard.
set_up_nebula() {
  local host files=$LAB_RUN/nebula others central
  mkdir "$files"
  nebula-cert ca -name lab -out-crt "$files/ca.crt" -out-key "$files/ca.key"
  for host in b a c; do
    nebula-cert sign -name "$host" -ip "${NEBULA_IP[$host]}/24" -ca-crt "$files/ca.crt" -ca-key "$files/ca.key" \
      -out-crt "$files/$host.crt" -out-key "$files/$host.key"
    if [[ $host == b ]]; then central=true others=; else central=false others=${NEBULA_IP[b]}; fi
    cat >"$files/$host.yml" <<YAML
pki: { ca: $files/ca.crt, cert: $files/$host.crt, key: $files/$host.key }
static_host_map: { "${NEBULA_IP[b]}": ["${NODE_IP[b]}:4242"] }
lighthouse: { am_lighthouse: $central, hosts: [$others], local_allow_list: { 172.16.0.0/16: true } }
relay: { am_relay: $central, relays: [$others], use_relays: $1 }
listen: { host: 0.0.0.0, port: 4242 }
cipher: chachapoly
tun: { mtu: 1400 }
firewall: { outbound: [{ port: any, proto: any, host: any }], inbound: [{ port: any, proto: any, host: any }] }
YAML
  done
}

start_nebula() { start_on "$1" nebula -config "$LAB_RUN/nebula/$1.yml" >>"$LAB_RUN/nebula/$1.log" 2>&1; }
