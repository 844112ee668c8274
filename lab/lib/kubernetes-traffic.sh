# shellcheck shell=bash
# Test pods and Services, and the kinds of traffic that Kubernetes expects. To be sourced after kubernetes.sh.

declare -A POD_NODE=() POD_PID=() POD_IP=()

# pod_yaml NAME N CONTAINER_FIELDS [POD_FIELDS]
pod_yaml() {
  say "---
{apiVersion: v1, kind: Pod, metadata: {name: $1, labels: {app: $1}}, spec: {nodeSelector: {kubernetes.io/hostname: n$2},
  terminationGracePeriodSeconds: 1, containers: [{name: c, image: 'localhost/test:1', imagePullPolicy: Never, $3}], ${4:-}}}"
}

# echo_yaml NAME N [CONTAINER_FIELDS [POD_FIELDS]]: the variable lets find_pods tell its process.
echo_yaml() { pod_yaml "$1" "$2" "command: [net-echo, serve, '80'], env: [{name: POD, value: $1}], ${3:-}" "${4:-}"; }

# service_yaml NAME POD NN PORT [FIELDS]: its addresses end with NN, and its node port is 300NN, for TCP and UDP.
service_yaml() {
  local addresses=10.96.0.$3
  [[ $POD_NETWORK != *:* ]] || addresses+=", 'fd00:96::$3'"
  say "---
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {type: NodePort, selector: {app: $2}, ipFamilyPolicy: PreferDualStack,
  clusterIP: 10.96.0.$3, clusterIPs: [$addresses],
  ports: [{name: t, port: $4, nodePort: 300$3}, {name: u, protocol: UDP, port: $4, nodePort: 300$3}], ${5:-}}}"
}

# find_pods NAME...: waits for them, and notes where they run.
find_pods() {
  local name where
  kubectl wait pod "$@" --for condition=Ready --timeout 400s >/dev/null || die "the pods $* are not ready: $(kubectl describe pod "$@" | tail -n 30)"
  for name; do
    read -r where "POD_IP[${name}4]" "POD_IP[${name}6]" <<<"$(kubectl get pod "$name" -o 'jsonpath={.spec.nodeName} {.status.podIPs[*].ip}')"
    POD_NODE[$name]=${where#n}
    POD_PID[$name]=$(node "${where#n}" "grep -lzsx POD=$name /proc/[0-9]*/environ | head -n 1 | cut -d/ -f3")
  done
}

# add_pod NAME N
add_pod() {
  echo_yaml "$1" "$2" | kubectl apply -f - >/dev/null
  find_pods "$1"
}

# pod NAME LINE: runs a line of shell in the pod's network. It needs no API server.
pod() { node "${POD_NODE[$1]}" "nsenter -n -t ${POD_PID[$1]} $2"; }

# make_workloads N M: a and host run on node N; b, b2 and CoreDNS on M.
make_workloads() {
  {
    say '{apiVersion: v1, kind: ConfigMap, metadata: {name: dns}, data: {Corefile: "cluster.local {\n kubernetes\n}"}}'
    say ---
    kubectl create clusterrolebinding dns --clusterrole view --serviceaccount default:default --dry-run=client -o yaml
    echo_yaml a "$1"
    echo_yaml b "$2" 'ports: [{containerPort: 80, hostPort: 8080}]'
    echo_yaml b2 "$2"
    echo_yaml host "$1" '' 'hostNetwork: true, dnsPolicy: ClusterFirstWithHostNet'
    pod_yaml dns "$2" 'command: [coredns, -conf, /c/Corefile], volumeMounts: [{name: c, mountPath: /c}]' 'volumes: [{name: c, configMap: {name: dns}}]'
    service_yaml dns dns 10 53
    service_yaml b b 20 80
    service_yaml b-local b 21 80 'externalTrafficPolicy: Local'
    service_yaml host host 22 80
  } | sed '1i ---' | kubectl apply -f - >/dev/null
  find_pods a b b2 host
  await_services
}

resolves() { kubectl exec "$1" -- nslookup -type=a b.default.svc.cluster.local | grep -qF 10.96.0.20; }

await_services() {
  cluster_has 200 resolves a || true
  cluster_has 60 pod b "$ECHO tcp 10.96.0.22 80" || true
  cluster_has 60 pod a "$ECHO tcp 10.96.0.20 80" || true
}

# answer TEXT PATTERN FROM ARGUMENT...: claims that the answer to net-echo matches. FROM is a pod, or outside.
answer() {
  local got
  if [[ $3 == outside ]]; then got=$(outside "$ECHO" "${@:4}" 2>&1) || true; else got=$(pod "$3" "$ECHO ${*:4}") || true; fi
  # shellcheck disable=SC2053 # a pattern
  if [[ $got == $2 ]]; then ok "IPv$FAMILY: $1"; else wrong "IPv$FAMILY: $1: expected '$2', but got '$got'"; fi
}

claim_family() {
  local FAMILY=$1 nodes=192.0.2.1 service=10.96.0. headers=28 mtu
  ((FAMILY == 4)) || nodes=2001:db8::1 service=fd00:96:: headers=48
  local host=n${POD_NODE[a]} near=$nodes${POD_NODE[a]} far=$nodes${POD_NODE[b]}
  local a=${POD_IP[a$FAMILY]} b=${POD_IP[b$FAMILY]} b2=${POD_IP[b2$FAMILY]}
  mtu=$(pod a 'ip -j link show eth0' | jq '.[0].mtu')
  answer 'pod to remote pod' "b $a" a tcp "$b" 80
  answer 'pod to remote pod, UDP, other direction' "a $b" b udp "$a" 80
  answer 'pod to local pod' "b $b2" b2 tcp "$b" 80
  answer 'node to local pod' 'a *' host tcp "$a" 80
  answer 'node to remote pod' 'b *' host tcp "$b" 80
  answer 'node to remote pod, bound to the node IP' 'b *' host tcp "$b" 80 128 "$near"
  answer 'node to ClusterIP, remote backend' 'b *' host tcp "${service}20" 80
  answer 'node to ClusterIP, remote backend, UDP' 'b *' host udp "${service}20" 80
  answer 'node to own NodePort, remote backend' 'b *' host tcp "$near" 30020
  answer 'node to own NodePort, Local policy, remote backend' 'b *' host tcp "$near" 30021
  answer 'pod to own node' "$host $a" a tcp "$near" 80
  answer 'pod to other node' "$host *" b tcp "$near" 80
  answer 'pod to other node, UDP' "$host *" b udp "$near" 80
  answer 'pod to the internet' "* $near" a tcp "${INTERNET[$FAMILY]}" 80
  answer 'pod to ClusterIP, remote backend' "b $a" a tcp "${service}20" 80
  answer 'pod to ClusterIP, local backend' "b $b2" b2 tcp "${service}20" 80
  answer 'pod to ClusterIP, remote hostNetwork backend' "$host *" b tcp "${service}22" 80
  answer 'hairpin' 'b *' b tcp "${service}20" 80
  answer 'pod to NodePort of other node, backend at home' 'b *' b2 tcp "$near" 30020
  answer 'pod to NodePort of other node, Local policy' 'b *' a tcp "$far" 30021
  answer 'outside to NodePort, remote backend' 'b *' outside tcp "$near" 30020
  answer 'outside to NodePort, Local policy' "b $nodes" outside tcp "$far" 30021
  answer 'outside to hostPort' "b $nodes" outside tcp "$far" 8080
  answer 'remote pod to hostPort' 'b *' a tcp "$far" 8080
  answer 'pod to its own hostPort' 'b *' b tcp "$far" 8080
  answer 'TCP, 3 MB each way, ClusterIP' 'b *' a tcp "${service}20" 80 3000000
  answer 'TCP, 3 MB each way, NodePort' 'b *' outside tcp "$near" 30020 3000000
  answer "UDP, a full packet of $mtu bytes" 'b *' a udp "$b" 80 $((mtu - headers))
  answer 'UDP, 20,000 bytes, ClusterIP' 'b *' a udp "${service}20" 80 20000
  # No router fragments IPv6. The sender learns the tunnel's MTU from its first datagram (RFC 8201).
  ((FAMILY == 4)) || outside "$ECHO" udp "$near" 30020 20000 &>/dev/null || true
  answer 'UDP, 20,000 bytes, NodePort' 'b *' outside udp "$near" 30020 20000
}

claim_traffic() {
  claim_family 4
  [[ $POD_NETWORK != *:* ]] || claim_family 6
  claim 'DNS from a pod' resolves a
  claim 'DNS from a pod next to the server' resolves b
  claim 'DNS from a hostNetwork pod' resolves host
}

# start_ping FROM TO: five pings a second between two pods, until stop_ping.
start_ping() {
  cluster_has 60 pod "$1" "ping -c 1 -W 1 ${POD_IP[${2}4]}" || true
  pod "$1" "sh -c 'echo \$\$ >/run/ping-$1; exec ping -n -i 0.2 ${POD_IP[${2}4]}' &>/run/ping-$1.log &"
}

# stop_ping FROM TEXT: claims that every ping was answered. Those of the last two seconds may be on their way and are not counted.
stop_ping() {
  local sent lost
  read -r sent lost < <(node "${POD_NODE[$1]}" "kill -INT \$(</run/ping-$1); tail --pid \$(</run/ping-$1) -f /dev/null; cat /run/ping-$1.log" |
    awk '/bytes from/ { answered[$5] } /packets transmitted/ { sent = $1 - 10 }
      END { for (i = 1; i <= sent; i++) lost += !(("icmp_seq=" i) in answered); print sent + 0, lost + 0 }')
  claim "$2: $lost of $sent pings lost" test "$lost" = 0 -a "$sent" -gt 0
}
