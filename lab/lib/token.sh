# shellcheck shell=bash
# A real sshd and a real cloud-init for the hosts of systemd.sh, and the join tokens of docs/autoscaling.md.
# To be sourced after scenario.sh.

# The packages are not installed on this machine, so that no service starts.
SSHD=$CACHE/sshd-$(os_release VERSION_CODENAME)
need_sshd() {
  need ssh openssh-client
  unpack_debian "$(debian_codename)+security" "$(dpkg --print-architecture)" "$SSHD" openssh-server libwrap0
}

# start_sshd HOST PERMIT_ROOT_LOGIN: the host sees no SSH keys of this machine. Its host key is added to known_hosts in LAB_RUN.
# The host keeps its keys, but needs this function again after each boot.
start_sshd() {
  # shellcheck disable=SC2016 # expanded on the host
  at "$1" 'for package in '"${SSHD@Q}"'/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -C / --keep-directory-symlink -x; done
    for directory in /etc/ssh ~root/.ssh /run/sshd; do
      install -d -m 700 /var/lab-ssh$directory && mount --mkdir --bind /var/lab-ssh$directory $directory
    done
    id sshd >/dev/null 2>&1 || useradd --system sshd
    usermod -p "*" root
    key=/etc/ssh/ssh_host_ed25519_key
    [ -e $key ] || ssh-keygen -q -t ed25519 -N "" -f $key
    printf "%s\n" "HostKey $key" "Subsystem sftp internal-sftp" "PermitRootLogin '"$2"'" >/etc/ssh/sshd_config
    /usr/sbin/sshd'
  say "${NODE_IP[$1]} $(at "$1" 'cat /etc/ssh/ssh_host_ed25519_key.pub')" >>"$LAB_RUN/known_hosts"
}

# change_sshd HOST LINE: runs the line in /etc/ssh, and restarts sshd.
change_sshd() { enter "$1" "cd /etc/ssh; $2; start-stop-daemon --stop --retry 30 -p /run/sshd.pid; /usr/sbin/sshd"; }

# allow_login HOST OTHER...: root on HOST can log in to the others. After start_sshd on all of them.
allow_login() {
  local host
  at "$1" 'cd ~root/.ssh; cat >known_hosts; ssh-keygen -q -t ed25519 -N "" -f id_ed25519' <"$LAB_RUN/known_hosts"
  for host in "${@:2}"; do at "$1" 'cat ~root/.ssh/id_ed25519.pub' | at "$host" 'cat >>~root/.ssh/authorized_keys'; done
}

# documented_line PAGE PATTERN SCRIPT: prints the first command of the page with that pattern, changed by sed.
documented_line() {
  grep -m 1 -E "^    [a-z]# .*$2" "$REPO/docs/$1" | cut -c 8- | sed "$3" | grep . || die "docs/$1 lacks $2"
}

CLOUD_INIT=$CACHE/cloud-init-$(os_release VERSION_CODENAME)
need_cloud_init() {
  need_file /usr/bin/python3 python3
  unpack_debian "$(debian_codename)+security" "$(dpkg --print-architecture)" "$CLOUD_INIT" cloud-init \
    python3-{attr,certifi,chardet,charset-normalizer,configobj,idna,jinja2,json-pointer,jsonpatch,jsonschema} \
    python3-{markupsafe,netifaces,pyrsistent,requests,six,urllib3,yaml}
  /usr/bin/python3 -m compileall -q "$CLOUD_INIT/usr/lib/python3"
}

# give_user_data HOST: before its first boot, the host gets cloud-init and the file user-data.yaml of FILES.
# cloud-init reads that file from the disk, and asks no metadata service. It runs only the modules that the file needs.
give_user_data() {
  local root=$LAB_RUN/$1/changes units=$LAB_RUN/$1/changes/etc/systemd/system
  mkdir -p "$root"/{etc/cloud,usr/bin,usr/lib/python3/dist-packages} "$units"/{multi-user,cloud-init}.target.wants
  say "$CLOUD_INIT/usr/lib/python3/dist-packages" >"$root/usr/lib/python3/dist-packages/cloud-init.pth"
  cp "$CLOUD_INIT/usr/bin/cloud-init" "$root/usr/bin"
  cp "$CLOUD_INIT"/lib/systemd/system/cloud-{init.target,config.target,{init,config,final}.service} "$units"
  ln -s ../cloud-init.target "$units/multi-user.target.wants"
  ln -s ../cloud-{init,config,final}.service "$units/cloud-init.target.wants"
  # This file hides the directory with the settings of a machine that has cloud-init itself.
  : >"$root/etc/cloud/cloud.cfg.d"
  say "{datasource_list: [NoCloud], network: {config: disabled}, log_basic: false, system_info: {distro: debian},
    cloud_init_modules: [write-files], cloud_config_modules: [runcmd],
    cloud_final_modules: [scripts-per-boot, scripts-user]}" >"$root/etc/cloud/cloud.cfg"
  install -D "$FILES/user-data.yaml" "$root/var/lib/cloud/seed/nocloud-net/user-data"
  say "instance-id: $1" >"$root/var/lib/cloud/seed/nocloud-net/meta-data"
}

# add_application HOST: the host, which is off, gets an enabled unit that delays the boot until there is a subnet.
add_application() {
  local units=$LAB_RUN/$1/changes/etc/systemd/system
  mkdir -p "$units/multi-user.target.wants"
  printf '%s\n' '[Unit]' {Requires,After}=onlink-subnet.service '[Service]' EnvironmentFile=/run/onlink-subnet.env \
    'ExecStart=/bin/sleep infinity' >"$units/application.service"
  ln -s ../application.service "$units/multi-user.target.wants"
}

# cloud_init_log HOST: prints what cloud-init and the user data have printed in this boot.
cloud_init_log() { at "$1" 'journalctl -q -o cat -u "cloud-*" -u onlink-join'; }

# cloud_init_succeeds HOST: whether cloud-init soon ends without an error. Records its log.
cloud_init_succeeds() {
  soon has '^(active|failed)' at "$1" 'systemctl is-active cloud-final'
  record cloud_init_log "$1"
  at "$1" 'systemctl -q is-active cloud-final'
}

# boot_with_token HOST: whether a new host joins by itself.
boot_with_token() { give_user_data "$1" && boot "$1" && cloud_init_succeeds "$1"; }

# use_token HOST INVITER [COMMAND]: logs in with the key of the user data, as anyone could who has read that file.
# It takes the connection of keep_token_open while that is open.
use_token() {
  (umask 077 && sed -n '/BEGIN OPENSSH/,/END OPENSSH/ s/^ *//p' "$FILES/user-data.yaml" >"$FILES/token")
  cp "$LAB_RUN/known_hosts" "$FILES"
  enter "$1" "ssh -nT -i token -S /run/token-$2 -o BatchMode=yes -o UserKnownHostsFile=known_hosts \
    root@${NODE_IP[$2]} ${3:-}"
}

# keep_token_open HOST INVITER: logs in with the token, and keeps that connection for further commands.
keep_token_open() { use_token "$1" "$2" '-MNf'; }

token_is_refused() { ends_with 255 'Permission denied' use_token "$@"; }
