#!/bin/sh
# Makes this host a short-lived member of the mesh. It tries for at least 15 minutes, and again after each boot.
set -eu
umask 077
directory=/var/lib/onlink-join
at_boot=/var/lib/cloud/scripts/per-boot/onlink-join
cd "$directory"
mkdir -p "${at_boot%/*}"
ln -sf "$directory/join" "$at_boot"
sync

fetch_invitation() {
  while read -r name address port host_key; do
    echo "onlink-join: asking $name at $address for an invitation"
    echo "inviter $host_key" >known_hosts
    if ssh -4nT -F /dev/null -i key -p "$port" -o IdentitiesOnly=yes -o BatchMode=yes \
      -o ConnectTimeout=20 -o ServerAliveInterval=20 -o StrictHostKeyChecking=yes -o HostKeyAlias=inviter \
      -o UserKnownHostsFile=known_hosts -o GlobalKnownHostsFile=/dev/null "root@$address" >answer; then
      mv answer invitation
      sync
      return
    fi
  done <inviters
}

# The last invitation is kept, because a host that has begun to join with a grant gets no second one.
attempts=0
until [ -s invitation ] && (umask 022 && onlink join --ephemeral --open-firewall <invitation); do
  attempts=$((attempts + 1))
  if [ "$attempts" -gt 91 ]; then
    echo "onlink-join: this host has not joined; to try again, boot it, or run $directory/join" >&2
    exit 1
  fi
  [ "$attempts" = 1 ] || sleep 10
  fetch_invitation
done
cd /
sync
rm -r "$at_boot" "$directory"
umask 022
# This host is a member now. Commands that start its application can follow here.
