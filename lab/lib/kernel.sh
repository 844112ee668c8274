# shellcheck shell=bash
# Chooses the kernel for real tunnels. To be sourced after lib.sh.

# Of the package user-mode-linux. It lacks WireGuard, IPIP in UDP, and nftables for IP.
DEBIAN_KERNEL=/usr/bin/linux.uml

# The probes run in a temporary namespace; only the modules stay loaded.
kernel_has_ipip() {
  unshare --net sh -c 'ip link show tunl0 || ip link add name probe0 type ipip local 127.0.0.1' >/dev/null 2>&1
}

# Whether this machine's kernel has every carrier, ESP, and what the tests need to filter and to delay packets.
kernel_has_all() {
  kernel_has_ipip || return 1
  # The kernel does not load this module on demand.
  modprobe -q fou 2>/dev/null || true
  unshare --net sh -e >/dev/null 2>&1 <<'PROBE'
ends='local 192.0.2.1 remote 192.0.2.2'
ip fou add port 5117 ipproto 4
ip link add probe-udp type ipip $ends encap fou encap-dport 5117
ip xfrm state add src 192.0.2.1 dst 192.0.2.2 proto esp spi 256 aead 'rfc4106(gcm(aes))' "0x$(printf %072d 1)" 128
for kind in gre sit vti; do ip link add "probe-$kind" type "$kind" $ends; done
ip link add probe-wg type wireguard
ip link add probe0 up type bridge
ip link add probe1 link probe0 type vlan id 1
ip route add fd42::/64 encap ip dst 192.0.2.2 dev probe0
tc qdisc add dev probe0 root netem delay 1ms
tc qdisc add dev probe0 clsact
tc filter add dev probe0 ingress protocol ip flower action drop
tc filter add dev probe0 ingress protocol ip u32 match ip protocol 4 0xff action drop
nft 'table inet probe { chain out { type nat hook postrouting priority 100; masquerade; }; }'
PROBE
}

# Prints the path of a User-Mode Linux kernel, which is built if there is none.
uml_kernel() {
  if [[ ${LAB_KERNEL:-} == */* ]]; then
    [[ -f $LAB_KERNEL && -x $LAB_KERNEL ]] || die "LAB_KERNEL=$LAB_KERNEL is not an executable file"
    realpath "$LAB_KERNEL"
  elif [[ ${LAB_KERNEL:-} == oldest ]]; then
    if has_amx; then die "Linux 6.1 cannot boot as User-Mode Linux on a processor with AMX; use another machine"; fi
    "$LAB/build-kernel" --oldest
  elif [[ ${LAB_KERNEL:-} == debian ]] && ! has_amx; then
    need_file "$DEBIAN_KERNEL" user-mode-linux
    install_missing >&2
    say "$DEBIAN_KERNEL"
  else
    "$LAB/build-kernel"
  fi
}

# kernel_kind PROBE: prints native or uml. Unless LAB_KERNEL decides, it is native if the command PROBE succeeds.
kernel_kind() {
  case ${LAB_KERNEL:-} in
    native) say native ;;
    uml | oldest | debian | */*) say uml ;;
    qemu:?*) say qemu ;;
    '') if has_namespaces && "$1"; then say native; else say uml; fi ;;
    *) die "LAB_KERNEL=$LAB_KERNEL: use native, uml, oldest, debian, qemu:SUITE, or the path of a kernel" ;;
  esac
}

has_amx() { grep -qw amx_tile /proc/cpuinfo; }

# Whether this distribution has the packages for User-Mode Linux.
can_get_uml() { [[ $(uname -m) == x86_64 && $(os_release ID) == debian ]]; }

# check_kernel PROBE: ends with advice if this machine's kernel fails PROBE, and User-Mode Linux is not available either.
check_kernel() {
  local modules="its modules for tunnels"
  if [[ -n ${LAB_KERNEL:-} ]] || can_get_uml; then return; fi
  has_namespaces || cannot_run "without the privileges for network namespaces, this needs Debian on x86_64; run it as root outside a container"
  need ip iproute2
  need tc iproute2
  need nft nftables
  need modprobe kmod
  install_missing
  if "$1"; then return; fi
  if installed dnf; then modules="kernel-modules-extra-$(uname -r)"; fi
  if [[ $(os_release ID) == ubuntu ]]; then modules="linux-modules-extra-$(uname -r)"; fi
  modules="this machine's kernel ($(uname -r)) lacks tunnels or packet filters; install $modules. 'deploy/test --quick' needs none"
  # A container has the same kernel, and User-Mode Linux needs x86_64.
  if [[ $(uname -m) == x86_64 ]]; then cannot_run "$modules"; else die "$modules"; fi
}

# Prints the path of a User-Mode Linux kernel with IPIP, and compiles none: the cached one, or else that of the distribution.
# A processor with AMX is the exception, because Debian's kernel cannot boot on it.
ready_uml_kernel() {
  if [[ -n ${LAB_KERNEL:-} ]]; then uml_kernel; else "$LAB/build-kernel" --cached || LAB_KERNEL=debian uml_kernel; fi
}

# Adds what ready_uml_kernel needs to the missing packages, so that an ordinary user gets one command for all of them.
need_ready_uml_kernel() {
  if [[ ${LAB_KERNEL:-} == */* ]] || { [[ ${LAB_KERNEL:-uml} == uml ]] && "$LAB/build-kernel" --cached >/dev/null; }; then return; fi
  if [[ ${LAB_KERNEL:-debian} == debian ]] && ! has_amx; then need_file "$DEBIAN_KERNEL" user-mode-linux; else need_kernel_tools; fi
}

# provide_kernel PROBE [CHOICE]: exports LAB_KERNEL as native, or as the path that the command CHOICE prints; default: uml_kernel. No
# later lab/run then has to build a kernel.
provide_kernel() {
  local kind reason
  reason="This machine's kernel ($(uname -r)) lacks modules"
  has_namespaces || reason="This process lacks the privileges"
  kind=$(kernel_kind "$1")
  if [[ $kind == native ]]; then
    LAB_KERNEL=native
  else
    [[ -n ${LAB_KERNEL:-} ]] || say "$reason for tunnels, so they run in User-Mode Linux."
    LAB_KERNEL=$("${2:-uml_kernel}")
  fi
  export LAB_KERNEL
}
