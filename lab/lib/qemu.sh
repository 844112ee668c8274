# shellcheck shell=bash
# Debian's own kernels for lab/run, in QEMU. The guest has no network card, and sees this machine's files. To be sourced
# after lib.sh.

# qemu_kernel SUITE: downloads that suite's kernel unless the cache has it, and prints its directory.
qemu_kernel() {
  local image packages directory
  need qemu-system-x86_64 qemu-system-x86
  need cpio cpio
  need depmod kmod
  need xz xz-utils
  install_missing >&2
  image=$(debian_apt "$1" amd64 apt-cache depends linux-image-amd64 | sed -n 's/.*Depends: \(linux-image-.*\)/\1/p')
  [[ -n $image ]] || die "Debian's suite $1 has no kernel"
  # In the newest suites, the image and its modules are in packages of their own.
  mapfile -t packages < <(debian_apt "$1" amd64 apt-cache depends "$image" |
    grep -oE 'linux-(base|binary|modules)-[0-9]\S+')
  directory=$(current_debian "$1" amd64 "$image" "${packages[@]}") || return
  [[ -e $directory/lib ]] || ln -s usr/lib "$directory/lib"
  [[ -n $(find "$directory/lib/" -name modules.dep.bin) ]] ||
    depmod -b "$directory" "$(ls "$directory/lib/modules")" >&2
  say "$directory"
}

# make_initrd KERNEL DIRECTORY: writes DIRECTORY/initrd, which mounts this machine's files and starts uml-init.
make_initrd() {
  local root=$2/root module number=100
  mkdir -p "$root"/{modules,host}
  cp "$(current_debian "$(debian_codename)" amd64 busybox-static)/bin/busybox" "$root/"
  for module in $(modprobe -d "$1" -S "$(ls "$1/lib/modules")" --show-depends -a virtio_pci 9pnet_virtio 9p overlay |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }'); do
    number=$((number + 1))
    xz -dcf "$module" >"$root/modules/$number.ko"
  done
  cat >"$root/init" <<INIT
#!/busybox sh
for module in /modules/*; do /busybox insmod \$module; done
/busybox mount -t 9p -o trans=virtio,ro,cache=loose,msize=512000 root /host
/busybox mount -t devtmpfs none /host/dev
exec /busybox switch_root /host $LAB/lib/uml-init
INIT
  chmod +x "$root/init"
  (cd "$root" && find . | cpio --quiet -o -H newc) >"$2/initrd"
}
