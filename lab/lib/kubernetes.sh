# shellcheck shell=bash
# A Kubernetes cluster on this machine. The control plane runs in a network namespace without a route out, at 192.0.2.1 and 2001:db8::1.
# Node N is called nN, ends with 1N in both networks, and is a guest of lab/run. No image is pulled. To be sourced after claims.sh.

TOOLS=$CACHE/kubernetes-1.34
NAMESPACE=kube$$
AGENTS=(-l app.kubernetes.io/name=onlink)
# Addresses of that namespace that stand for the internet.
declare -A INTERNET=([4]=198.51.100.1 [6]=2001:db8:ffff::1) PID=()

# Unpacks the programs into the cache, so that no service starts on this machine.
fetch_kubernetes() {
  need jq jq
  need gcc gcc
  need openssl openssl
  need_file /usr/include/stdio.h libc6-dev
  install_missing
  mkdir -p "$CACHE"
  (flock 9 && { [[ -e $TOOLS/complete ]] || download_kubernetes; }) 9>"$TOOLS.lock" >&2 || die "Kubernetes cannot be downloaded"
  PATH=$TOOLS/conda/bin:$PATH
}

download_kubernetes() {
  command -v micromamba >/dev/null || die "install micromamba; Kubernetes, etcd, CoreDNS and Helm come from conda-forge"
  rm -rf "$TOOLS" && mkdir -p "$TOOLS" && cd "$TOOLS" &&
    micromamba create -q -y -p "$TOOLS/conda" --override-channels -c conda-forge kubernetes-{server,node,client}=1.34 etcd coredns kubernetes-helm &&
    flock /var/lib/apt/lists apt-get -qq update && apt-get -qq -o APT::Sandbox::User=root download containerd runc busybox-static conntrack &&
    printf '%s\n' ./*.deb | xargs -I{} dpkg-deb -x {} debian && touch complete
}

outside() { nsenter --net="/run/netns/$NAMESPACE" "$@"; }
sys() { kubectl -n kube-system "$@"; }

# cluster_has SECONDS COMMAND...: like eventually, without output, and with long pauses: each question costs the cluster time.
cluster_has() { POLL=2 eventually "$1" quiet "${@:2}"; }

# start NAME COMMAND...
start() {
  nsenter --net="/run/netns/$NAMESPACE" "${@:2}" </dev/null &>>"$LOGS/$1.log" &
  PID[$1]=$!
}

# stop NAME [SIGNAL]
stop() {
  stop_process "${PID[$1]}" "${2:-TERM}"
  unset "PID[$1]"
}

# node N LINE: runs a line of shell on the node.
node() {
  local output
  # shellcheck disable=SC2016 # expanded by the inner shell
  output=$(outside bash -c 'exec 3<>"/dev/tcp/192.0.2.1$0/2222" && printf "(eval %q) </dev/null 2>&1; echo status=\$?; exit\n" "$1" >&3 && cat <&3' "$@")
  printf '%s' "${output%status=*}"
  [[ $output == *status=0 ]]
}

# make_image NAME DIRECTORY CONFIG: nodes that boot later have it. CONFIG is the JSON of its defaults.
make_image() {
  tar -C "$2" -cf "$STATE/layer.tar" .
  jq -n --arg layer "sha256:$(sha256sum <"$STATE/layer.tar" | cut -c -64)" --argjson config "$3" \
    '{architecture: "amd64", os: "linux", config: $config, rootfs: {type: "layers", diff_ids: [$layer]}}' >"$STATE/config.json"
  jq -n --arg name "localhost/$1" '[{Config: "config.json", RepoTags: [$name], Layers: ["layer.tar"]}]' >"$STATE/manifest.json"
  tar -C "$STATE" -cf "$STATE/images/${1/:/-}.tar" manifest.json config.json layer.tar
}

# The image of the test pods is also that of the sandboxes.
make_test_image() {
  local root=$STATE/test command
  mkdir -p "$root/bin"
  cp "$TOOLS"/{debian/bin/busybox,conda/bin/coredns} "$root/bin/"
  for command in sleep nslookup; do ln -s busybox "$root/bin/$command"; done
  gcc -O -Wall -Wextra -Werror -static -o "$ECHO" "$LAB/lib/net-echo.c"
  { ldd "$root/bin/coredns" 2>&1 | grep -oE '/\S+' || true; } | xargs -r cp -L --parents -t "$root"
  make_image test:1 "$root" '{"Env": ["PATH=/bin"], "Cmd": ["sleep", "9999999"]}'
}

# make_cluster POD_NETWORK: one prefix, or one of each family. STATE and LOGS name empty directories.
make_cluster() {
  POD_NETWORK=$1 SERVICE_NETWORK=10.96.0.0/16 ECHO=$STATE/test/bin/net-echo
  [[ $1 != *:* ]] || SERVICE_NETWORK+=,fd00:96::/112
  say "$1" >"$STATE/pod-network"
  mkdir -p "$STATE"/{bin,images}
  make_test_image
  ip netns add "$NAMESPACE"
  BEFORE_REMOVAL+=(remove_cluster)
  printf '%s\n' 'link set lo up' 'link add lan address 02:00:00:00:01:00 up type bridge mcast_snooping 0' 'address add 192.0.2.1/24 dev lan' \
    'address add 2001:db8::1/64 dev lan nodad' "address add ${INTERNET[4]} dev lo" "address add ${INTERNET[6]} dev lo" | ip -n "$NAMESPACE" -batch -
  make_credentials
  start echo setsid "$ECHO" serve 80
  start etcd etcd --data-dir "$STATE/etcd" --unsafe-no-fsync
  start_api
  local client=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port=0)
  start scheduler kube-scheduler "${client[@]}"
  start controllers kube-controller-manager "${client[@]}" --root-ca-file "$STATE/api.crt" --allocate-node-cidrs --cluster-cidr "$POD_NETWORK" \
    --node-monitor-grace-period 120s
}

# From now on, kubectl and helm know this cluster and no other.
make_credentials() {
  local token tool
  token=$(openssl rand -hex 16)
  say "$token,admin,1,system:masters" >"$STATE/tokens"
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lab -addext subjectAltName=IP:192.0.2.1,IP:10.96.0.1 -keyout "$STATE/api.key" \
    -out "$STATE/api.crt" 2>/dev/null
  export KUBECONFIG=$STATE/kubeconfig KUBECACHEDIR=$STATE/cache HELM_CACHE_HOME=$STATE/cache PATH=$STATE/bin:$PATH
  cat >"$KUBECONFIG" <<YAML
{apiVersion: v1, kind: Config, current-context: lab, contexts: [{name: lab, context: {cluster: lab, user: lab}}],
 clusters: [{name: lab, cluster: {server: "https://192.0.2.1:6443", certificate-authority: "$STATE/api.crt"}}],
 users: [{name: lab, user: {token: "$token"}}]}
YAML
  for tool in kubectl helm; do
    printf '#!/bin/bash\nexec nsenter --net=%q %q "$@"\n' "/run/netns/$NAMESPACE" "$TOOLS/conda/bin/$tool" >"$STATE/bin/$tool"
    chmod +x "$STATE/bin/$tool"
  done
}

# The audit log has the requests of the agents.
start_api() {
  say '--- {apiVersion: audit.k8s.io/v1, kind: Policy, omitStages: [RequestReceived],
    rules: [{level: Metadata, users: ["system:serviceaccount:kube-system:onlink"]}]}' >"$STATE/audit.yaml"
  start api kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 192.0.2.1 --allow-privileged \
    --tls-cert-file "$STATE/api.crt" --tls-private-key-file "$STATE/api.key" --token-auth-file "$STATE/tokens" --authorization-mode RBAC \
    --service-account-key-file "$STATE/api.key" --service-account-signing-key-file "$STATE/api.key" --service-account-issuer lab \
    --service-cluster-ip-range "$SERVICE_NETWORK" --kubelet-preferred-address-types InternalIP,ExternalIP \
    --audit-policy-file "$STATE/audit.yaml" --audit-log-path "$LOGS/audit.json"
  cluster_has 180 kubectl get --raw /readyz || die "the API server has not started; see $LOGS/api.log"
}

# boot N...: returns when their Nodes exist.
boot() {
  local n
  for n; do
    printf '%s\n' "tuntap add tap$n mode tap" "link set tap$n master lan up" | ip -n "$NAMESPACE" -batch -
    start "n$n" env -u LAB_OUT -u LAB_CPU LAB_TIMEOUT=7200 LAB_MEMORY=2048 LAB_ARGUMENTS="vec0:transport=tap,ifname=tap$n,mac=02:00:00:00:00:0$n" \
      "$LAB/run" --systemd "$LAB/lib/kubernetes-node" "$n" "$TOOLS" "$STATE"
  done
  cluster_has 400 kubectl get node "${@/#/n}" || die "the nodes $* have not registered; see $LOGS"
}

power_off() { stop "n$1"; }

boot_id() { kubectl get node "n$1" -o 'jsonpath={.status.nodeInfo.bootID}'; }

# restart_node N: a power failure. The node keeps the files that Onlink has written to its disk.
restart_node() {
  local before
  before=$(boot_id "$1")
  node "$1" 'tar -C / -c etc/cni etc/tmpfiles.d opt/cni var/lib/onlink | base64' >"$STATE/disk$1"
  power_off "$1"
  ip -n "$NAMESPACE" link delete "tap$1"
  boot "$1"
  cluster_has 400 lacks "$before" boot_id "$1" || die "the node $1 has not booted again; see $LOGS"
}

# Saves the agents' logs first.
remove_cluster() {
  local name
  if [[ -n ${PID[api]:-} ]]; then
    sys logs "${AGENTS[@]}" --all-containers --prefix --tail 300 --ignore-errors --request-timeout 20s >"$LOGS/agents.log" 2>&1 || true
    ((!FAILING)) || { sys get pods -o wide && tail -n 40 "$LOGS/agents.log"; } || true
  fi
  [[ -z ${PID[echo]:-} ]] || kill -- "-${PID[echo]}" || true
  for name in "${!PID[@]}"; do
    if [[ $name == n[0-9] ]]; then power_off "${name#n}"; else stop "$name" KILL; fi
  done
  ip netns delete "$NAMESPACE"
}

# set_proxy N MODE
set_proxy() { node "$1" "systemctl stop kube-proxy; kube-proxy --cleanup &>/dev/null; echo MODE=$2 >/run/proxy; systemctl start kube-proxy"; }
