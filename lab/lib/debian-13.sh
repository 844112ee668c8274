# shellcheck shell=bash
# Lets the hosts of systemd.sh run Debian 13, which has Compose 2, Podman 5, NetworkManager and ifupdown.
# To be sourced after scenario.sh.

DEBIAN_13_PACKAGES=aardvark-dns,busybox-static,catatonit,dbus,dnsmasq-base,docker-cli,docker-compose,docker.io,iproute2,iptables,netavark
DEBIAN_13_PACKAGES+=,ifupdown,network-manager,nftables,podman,procps,runc,systemd,systemd-resolved
# A scenario can set DEBIAN_13_MORE before it sources this file.
DEBIAN_13_PACKAGES+=${DEBIAN_13_MORE:+,$DEBIAN_13_MORE}
DEBIAN_13=$CACHE/debian/root-13-$(sha256sum <<<"$DEBIAN_13_PACKAGES" | cut -c-12)

need_debian_13() {
  [[ ! -d $DEBIAN_13 ]] || return 0
  need mmdebstrap mmdebstrap
  install_missing
  rm -rf "$DEBIAN_13.new"
  mmdebstrap --quiet --variant=apt "--include=$DEBIAN_13_PACKAGES" --dpkgopt=force-unsafe-io trixie "$DEBIAN_13.new" "$(debian_sources trixie)"
  mv "$DEBIAN_13.new" "$DEBIAN_13"
}

# After begin, and before the first boot. These changes end with User-Mode Linux.
use_debian_13() {
  local file root=$DEBIAN_13
  export HOST_ROOT=$root
  # The hosts do not see this machine's files.
  for file in "$FILES"/*.deb; do cp --remove-destination "$(readlink "$file")" "$file"; done
  rm -rf "$root"/{etc,lib}/systemd/system/*.wants "$root/lib/systemd/system-generators" "$root/etc/resolv.conf"
  mkdir -p "$root/etc/docker"
  quiet systemctl --root "$root" add-wants sysinit.target systemd-journald.service
  quiet systemctl --root "$root" add-wants sockets.target dbus.socket
  say '{"storage-driver": "vfs"}' >"$root/etc/docker/daemon.json"
  printf '%s\n' '[containers]' 'default_ulimits=["nofile=1024:1024","nproc=1024:1024"]' '[engine]' 'cgroup_manager="cgroupfs"' 'runtime="runc"' \
    >"$root/etc/containers/containers.conf"
  printf '%s\n' '[storage]' 'driver="vfs"' 'runroot="/run/podman-run"' 'graphroot="/srv/podman"' >"$root/etc/containers/storage.conf"
  printf '%s\n' '[main]' 'no-auto-default=*' dns=none >"$root/etc/NetworkManager/conf.d/lab.conf"
  # Podman would start its name server in a scope, which fails for a command from outside the host.
  mv "$root/usr/bin/systemd-run" "$root/usr/bin/systemd-run.real"
}

SERVERS=$CACHE/servers-trixie
need_servers() {
  unpack_debian trixie "$(dpkg --print-architecture)" "$SERVERS" nginx redis-server redis-tools libatomic1 \
    libjemalloc2 liblzf1
}

# Gives the hosts nginx and Redis, and writes nginx.conf with the lines of docs/services.md. After use_debian_13.
add_servers() {
  cp -a "$SERVERS"/usr/{bin,sbin,lib} "$DEBIAN_13/usr"
  cat >"$FILES/nginx.conf" <<CONF
daemon off; master_process off; pid /pid; user root; events {}
http {
  access_log off; $(printf '%s_temp_path /; ' client_body proxy fastcgi uwsgi scgi)
  server { location / { $(sed -n '/^    resolver/,/proxy_pass/p' "$REPO/docs/services.md") } }
}
CONF
}

# import_busybox HOST RUNTIME: the image busybox has all commands of that program.
import_busybox() {
  quiet at "$1" "mkdir -p /srv/image/bin; cp /bin/busybox /srv/image/bin; chroot /srv/image /bin/busybox --install -s /bin
    tar -C /srv/image -c . | $2 import - busybox"
}
