#!/bin/sh
# Loads the file access-nft of the directory STATE. That file exists with "access: enforce".
# The container can write the directory, so this script follows no symbolic link there, and accepts only the lines of one table.
set -eu
export LC_ALL=C
umask 022
cd "${STATE:?}"
if [ -e access-nft ]; then
  rules=$(dd if=access-nft iflag=nofollow,nonblock bs=64K count=1 status=none)
  link='"[A-Za-z0-9._-]+"'
  known='# onlink access-nft 1|(delete )?table inet onlink-access( [{])?|counter denied [{][}]|chain boot [{]|[}]'
  known="$known|type filter hook prerouting priority -150|(ct direction reply|ct state related|iifname $link) accept"
  known="$known|ip6? daddr [0-9a-f.:/]+( fib daddr oifname $link)? counter name \"denied\" drop"
  if printf '%s\n' "$rules" | grep -aqvxE " *($known)"; then
    echo "$STATE/access-nft has a line that no agent writes; restart the agent's container" >&2
    exit 1
  fi
  # After the boot, the table belongs to the agent, so nft only checks the file.
  if systemctl -q is-active network.target multi-user.target; then set -- --check; fi
  printf '%s\n' "$rules" | nft "$@" -f -
fi
# The status has a note without this file.
rm -f access-boot
dd if=/proc/sys/kernel/random/boot_id of=access-boot conv=excl status=none
