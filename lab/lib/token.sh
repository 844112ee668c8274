# shellcheck shell=bash
# The join token of docs/autoscaling.md, with that page's commands and a real sshd on C and D. cloud-init itself does not run.
# To be sourced after scenario.sh.

# The packages are not installed on this machine, so that no service starts.
SSHD=$CACHE/sshd-$(os_release VERSION_CODENAME)
need_sshd() {
  need ssh openssh-client
  unpack_debian "$(debian_codename)+security" "$(dpkg --print-architecture)" "$SSHD" openssh-server libwrap0
}

# start_sshd HOST PERMIT_ROOT_LOGIN: the host sees no SSH keys of this machine. Its host key is added to known_hosts in LAB_RUN.
start_sshd() {
  # shellcheck disable=SC2016 # expanded on the host
  at "$1" 'for package in '"${SSHD@Q}"'/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -C / --keep-directory-symlink -x; done
    for directory in /etc/ssh ~root/.ssh /run/sshd; do mount --mkdir -t tmpfs -o mode=700 ssh $directory; done
    id sshd >/dev/null 2>&1 || useradd --system sshd
    usermod -p "*" root
    ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key
    /usr/sbin/sshd -f /dev/null -h /etc/ssh/ssh_host_ed25519_key -o "Subsystem=sftp internal-sftp" -o PermitRootLogin='"$2"
  say "${NODE_IP[$1]} $(at "$1" 'cat /etc/ssh/ssh_host_ed25519_key.pub')" >>"$LAB_RUN/known_hosts"
}

# allow_login HOST OTHER...: root on HOST can log in to the others. After start_sshd on all of them.
allow_login() {
  local host
  at "$1" 'cd ~root/.ssh; cat >known_hosts; ssh-keygen -q -t ed25519 -N "" -f id_ed25519' <"$LAB_RUN/known_hosts"
  for host in "${@:2}"; do at "$1" 'cat ~root/.ssh/id_ed25519.pub' | at "$host" 'cat >>~root/.ssh/authorized_keys'; done
}

# documented ADDRESS: prints the commands that this address of sed selects from the page.
documented() { sed -n "$1s/^    //p" "$REPO/docs/autoscaling.md" | grep . || die "docs/autoscaling.md lacks $1"; }

serve_token() {
  local host
  enter c "cd /srv; $(documented /ssh-keygen/)"
  at c 'cat /srv/onlink-join.pub' | at d 'cat >/srv/onlink-join.pub'
  for host in c d; do start_sshd "$host" forced-commands-only; done
  accept_token +30 c d
}

# accept_token DAYS HOST...: DAYS has a sign.
accept_token() {
  local host
  for host in "${@:2}"; do enter "$host" "cd /srv; $(documented /expiry-time/ | sed "s/+30 days/$1 days/")"; done
}

revoke_token() {
  local host
  for host in c d; do enter "$host" "$(documented '/^## A stolen host/,$')"; done
}

# join_by_token HOST: does what the user data says.
join_by_token() {
  at c 'cat /srv/onlink-join' | at "$1" 'mkdir -p /run/onlink-join; umask 077; cat >/run/onlink-join/key'
  at "$1" 'cat >/run/onlink-join/known_hosts' <"$LAB_RUN/known_hosts"
  prints "$1" "$(documented '/^runcmd:/,/onlink join/')" .
}

token_is_refused() { ! join_by_token "$1" && printed 'Permission denied.*Permission denied'; }
