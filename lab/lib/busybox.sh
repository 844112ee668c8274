# shellcheck shell=bash
# An image for container runtimes, without a registry. To be sourced after lib.sh.

# make_image: busybox.tar, a file system that runtimes can import.
make_image() {
  local root=$LAB_RUN/image command
  mkdir -p "$root/bin"
  cp "$(command -v busybox)" "$root/bin/"
  { ldd "$root/bin/busybox" 2>/dev/null | grep -oE '/\S+' || true; } | xargs -r cp -L --parents -t "$root"
  for command in ip ping sleep; do ln -s busybox "$root/bin/$command"; done
  tar -C "$root" -cf "$LAB_RUN/busybox.tar" .
}
