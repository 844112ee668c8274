# shellcheck shell=bash
# The servers that docs/tutorial.md expects: Debian 13 with sshd and cloud-init. The lab reaches no registry, so it
# makes the images from Debian's programs. Debian has no Grafana, so that container only waits.
# To be sourced after scenario.sh.

# shellcheck disable=SC2034 # for the next two files
DEBIAN_13_MORE=cloud-init,curl,openssh-server PROMETHEUS_SUITE=sid
# shellcheck source=lab/lib/debian-13.sh
source "$LAB/lib/debian-13.sh"
# shellcheck source=lab/lib/prometheus.sh
source "$LAB/lib/prometheus.sh"

need_tutorial() {
  need_systemd
  need_debian_13
  need_servers
  need_prometheus
}

# pack NAME PROGRAM: writes the files of an image, with the libraries of the program.
pack() {
  local root=$LAB_RUN/image-$1
  mkdir -p "$root"/{etc,data,tmp}
  cp "$DEBIAN_13"/etc/{passwd,group} "$root/etc"
  # shellcheck disable=SC2046 # one word for each library
  tar -C "$DEBIAN_13" -ch ".$2" $(chroot "$DEBIAN_13" ldd "$2" 2>/dev/null | grep -o '/[^ ]*' | sed 's/^/./') |
    tar -C "$root" -x
}

make_images() {
  local name
  cp -a "$SERVERS"/usr/{bin,sbin,lib} "$DEBIAN_13/usr"
  fetch_prometheus
  cp "$PROMETHEUS_HOME/usr/bin/prometheus" "$DEBIAN_13/usr/bin"
  pack nginx /usr/sbin/nginx
  pack redis /usr/bin/redis-server
  pack prometheus /usr/bin/prometheus
  pack busybox /usr/bin/busybox
  mkdir "$LAB_RUN/image-busybox/bin"
  chroot "$LAB_RUN/image-busybox" /usr/bin/busybox --install -s /bin
  say "daemon off; master_process off; pid /pid; user root; events {}
    http { access_log off; $(printf '%s_temp_path /tmp; ' client_body proxy fastcgi uwsgi scgi)
    include /etc/nginx/conf.d/*.conf; }" | install -D /dev/stdin "$LAB_RUN/image-nginx/etc/nginx/nginx.conf"
  for name in nginx redis prometheus busybox; do
    tar -C "$LAB_RUN/image-$name" -cf "$FILES/$name.tar" .
    rm -r "$LAB_RUN/image-$name"
  done
}

# pull HOST IMAGE...: stands in for Docker's download.
pull() {
  local name tag
  local -A settings=([busybox]='CMD ["sh"]' [nginx]='CMD ["nginx", "-e", "stderr"]'
    [redis]='CMD ["redis-server", "--protected-mode", "no", "--dir", "/data", "--hz", "1"]'
    [prometheus]='ENTRYPOINT ["prometheus"]' [grafana]='CMD ["sleep", "1d"]')
  for name in "${@:2}"; do
    tag=$(sed -n "s/^ *image: \(.*\/$name:.*\)/\1/p" "$REPO/grafana/compose.yaml")
    quiet at "$1" "docker import -c '${settings[$name]}' ${name/grafana/busybox}.tar ${tag:-$name}"
  done
}

# make_servers: after begin, and before the first boot.
make_servers() {
  local root=$DEBIAN_13
  use_debian_13
  make_images
  mv "$root/usr/bin/systemd-run.real" "$root/usr/bin/systemd-run"
  rm -rf "$root"/etc/{docker/daemon.json,apt/sources.list{,.d/*},cloud/cloud.cfg.d,ssh/ssh_host_*}
  rm "$root/usr/bin/podman"
  say "nameserver ${ROUTER_IP[lan]}" >"$root/etc/resolv.conf"
  # Docker cannot stack an overlay on the overlay that is a host's root.
  say DOCKER_DRIVER=vfs >>"$root/etc/default/docker"
  say 'APT::Get::Assume-Yes 1; Dpkg::Use-Pty 0; quiet 2; APT::Sandbox::User root;' \
    >"$root/etc/apt/apt.conf.d/lab"
  say 'StrictHostKeyChecking accept-new' >"$root/etc/ssh/ssh_config.d/lab.conf"
  # cloud-init reads its data from the disk, and asks no metadata service.
  say "{datasource_list: [NoCloud], network: {config: disabled}, system_info: {distro: debian},
    log_basic: false, cloud_init_modules: [write_files],
    cloud_config_modules: [runcmd], cloud_final_modules: [scripts_user]}" \
    >"$root/etc/cloud/cloud.cfg"
}

# OPS is the host that the tutorial calls ops-1.
OPS=a

# rent HOST: starts an empty server that has the package in root's directory. Root on OPS can log in there.
rent() {
  boot "$1"
  at "$1" "cp -s $FILES/onlink.deb ~root/$(basename "$REPO"/dist/onlink_*_amd64.deb)
    ssh-keygen -qN '' -t ed25519 -f /etc/ssh/ssh_host_ed25519_key; systemctl start ssh; mkdir -pm 700 ~root/.ssh"
  if [[ $1 == "$OPS" ]]; then
    at "$1" "ssh-keygen -qN '' -t ed25519 -f ~root/.ssh/id_ed25519"
  else
    at "$OPS" 'cat ~root/.ssh/id_ed25519.pub' | at "$1" 'cat >>~root/.ssh/authorized_keys'
  fi
}

# run_user_data HOST: gives the host the user data of OPS, and runs the stages of cloud-init as a first boot does.
run_user_data() {
  local seed=/var/lib/cloud/seed/nocloud
  at "$1" "mkdir -p $seed; echo instance-id: $1 >$seed/meta-data"
  at "$OPS" 'cat ~root/user-data.yaml' | at "$1" "cat >$seed/user-data"
  enter "$1" 'cloud-init init >/dev/null 2>&1; cloud-init modules --mode config; cloud-init modules --mode final'
}
