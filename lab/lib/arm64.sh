# shellcheck shell=bash
# An arm64 guest in QEMU, with Debian's kernel, systemd and dpkg. All its files are in memory. To be sourced after scenario.sh.

GUEST_PACKAGES=(busybox base-files coreutils dash diffutils dpkg grep init-system-helpers iproute2 kmod libc-bin libstdc++6 perl-base sed
  systemd usr-is-merged)

# Downloads the guest's packages unless the cache has them, and prints their directory.
guest_packages() {
  local suite packages kernel
  suite=$(debian_codename)+security || die "this needs Debian"
  mapfile -t packages < <(debian_apt "$suite" arm64 apt-get -s --no-install-recommends install "${GUEST_PACKAGES[@]}" | awk '/^Inst / { print $2 }')
  kernel=$(debian_apt "$suite" arm64 apt-cache depends linux-image-cloud-arm64 | sed -n 's/.*Depends: //p')
  current_debian "$suite" arm64 "$kernel" "${packages[@]}"
}

# make_guest DIRECTORY FILE: writes DIRECTORY/kernel and DIRECTORY/initrd. The guest has the file as /onlink.deb.
make_guest() {
  local root=$1/root kernel
  cp -a "$(guest_packages)" "$root"
  kernel=$(ls "$root/lib/modules")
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

# run_next_to_guest HOST FILE: starts the guest as that host. Then it runs this script in User-Mode Linux, whose card vec0 leads to the
# guest, and ends with its status.
run_next_to_guest() {
  local files=$LAB_RUN/$1
  mkdir "$files"
  make_guest "$files" "$2"
  add_netns guest
  ip_on guest 'link add lan up type bridge' 'tuntap add '{uml,qemu}' mode tap' 'link set '{uml,qemu}' master lan up'
  start_on guest qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 2048 -nodefaults -display none -no-reboot -kernel "$files/kernel" \
    -initrd "$files/initrd" -append "quiet panic=1 mitigations=off cryptomgr.notests -- $1 ${NODE_IP[$1]} ${ROUTER_IP[${LAN[$1]}]}" \
    -serial "file:$files/console.log" -netdev tap,id=lan,ifname=qemu,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile=
  LAB_ARGUMENTS=vec0:transport=tap,ifname=uml claim "the scenario passes" on guest "$LAB/run" --systemd "$SCRIPT"
  stop_process "$STARTED"
  exit
}
