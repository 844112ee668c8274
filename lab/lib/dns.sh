# shellcheck shell=bash
# dnsmasq and its neighbours for the hosts of systemd.sh. To be sourced after scenario.sh.

# The packages are not installed on this machine, because systemd-resolved would take over its resolv.conf.
DNS_PACKAGES=$CACHE/dns-$(os_release VERSION_CODENAME)
need_dnsmasq() {
  # These two have the libraries of dnsmasq.
  need dbus-daemon dbus
  need conntrack conntrack
  unpack_debian "$(debian_codename)+security" "$(dpkg --print-architecture)" "$DNS_PACKAGES" \
    dnsmasq-base aardvark-dns systemd-container systemd-resolved
}

# The hosts can then install dnsmasq with apt. After begin, and before the first boot.
offer_dnsmasq() {
  local package=$FILES/dnsmasq.deb
  if installed dnsmasq; then quiet dpkg --remove --force-depends dnsmasq-base; fi
  cp "$DNS_PACKAGES"/dnsmasq-base_*.deb "$package"
  { dpkg-deb -f "$package" && stat -c $'Filename: ./dnsmasq.deb\nSize: %s' "$package" &&
    sha256sum "$package" | sed 's/ .*//; s/^/SHA256: /'; } >"$FILES/Packages"
  say "deb [trusted=yes] file:$FILES ./" >/etc/apt/sources.list
  quiet apt-get update
}

# unpack_on HOST PACKAGE...: much faster than an installation.
unpack_on() {
  local package
  for package in "${@:2}"; do
    dpkg-deb --fsys-tarfile "$DNS_PACKAGES/$package"_*.deb | at "$1" 'tar -C / --keep-directory-symlink -x'
  done
}

# start_docker HOST: with the image busybox. After make_busybox_image.
start_docker() {
  at "$1" 'mkdir -p /etc/docker; echo "{\"storage-driver\": \"vfs\"}" >/etc/docker/daemon.json; systemctl start docker'
  at "$1" 'docker import - busybox' <"$LAB_RUN/busybox.tar" >/dev/null
}
