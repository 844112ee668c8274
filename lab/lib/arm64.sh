# shellcheck shell=bash
# An arm64 guest in QEMU, with Debian's kernel, systemd and dpkg. All its files are in memory. To be sourced after debian.sh.

GUEST_PACKAGES=(busybox base-files coreutils dash diffutils dpkg grep init-system-helpers iproute2 kmod libc-bin libstdc++6 perl-base sed
  systemd usr-is-merged)

# make_guest DIRECTORY FILE: writes DIRECTORY/kernel and DIRECTORY/initrd. The guest has the file as /onlink.deb.
make_guest() {
  local root=$1/root suite packages kernel directory
  suite=$(debian_codename)+security || die "this needs Debian"
  mapfile -t packages < <(debian_apt "$suite" arm64 apt-get -s --no-install-recommends install "${GUEST_PACKAGES[@]}" | awk '/^Inst / { print $2 }')
  kernel=$(debian_apt "$suite" arm64 apt-cache depends linux-image-cloud-arm64 | sed -n 's/.*Depends: linux-image-//p')
  directory=$(current_debian "$suite" arm64 "linux-image-$kernel" "${packages[@]}")
  cp -a "$directory" "$root"
  register_packages "$root"
  mv "$root/boot/vmlinuz-$kernel" "$1/kernel"
  depmod -b "$root" "$kernel"
  # The journal is the only service that the guest needs.
  rm -rf "$root"/{*.deb,usr/share/{doc,locale,man},lib/systemd/{system/*.wants,system-generators}}
  say 'root:x:0:0::/root:/bin/sh' >"$root/etc/passwd"
  say 'root:x:0:' >"$root/etc/group"
  cp "$2" "$root/onlink.deb"
  cp "$LAB/lib/arm64-init" "$root/init"
  (cd "$root" && find . | cpio --quiet -o -H newc) >"$1/initrd"
  rm -r "$root"
}

# register_packages ROOT: dpkg takes the unpacked packages for installed, so that it can check dependencies on them.
register_packages() {
  local file
  mkdir -p "$1/var/lib/dpkg/info"
  for file in "$1"/*.deb; do
    dpkg-deb -f "$file" Package Version Architecture Maintainer Description
    printf 'Status: install ok installed\n\n'
    touch "$1/var/lib/dpkg/info/$(dpkg-deb -f "$file" Package).list"
  done >"$1/var/lib/dpkg/status"
}

# with_guest DIRECTORY NAME ADDRESS ROUTER COMMAND...: for a new network namespace. While the command runs, the guest is on the link "uml".
with_guest() {
  local guest status=0
  printf '%s\n' 'link add lan up type bridge' 'tuntap add '{uml,qemu}' mode tap' 'link set '{uml,qemu}' master lan up' | ip -batch -
  setpriv --pdeathsig TERM qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 2048 -nodefaults -display none -no-reboot \
    -kernel "$1/kernel" -initrd "$1/initrd" -append "quiet panic=1 mitigations=off cryptomgr.notests -- $2 $3 $4" -serial "file:$1/console" \
    -netdev tap,id=lan,ifname=qemu,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile= &
  guest=$!
  "${@:5}" || { status=$? && tail -v -n 20 "$1/console"; }
  kill "$guest"
  wait "$guest" || true
  rm "$1"/{kernel,initrd}
  return "$status"
}
