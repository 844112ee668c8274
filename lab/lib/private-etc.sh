# shellcheck shell=bash
# Lets a scenario configure ufw and firewalld without a change to this machine's files.

# use_private_etc: replaces those programs' directories with copies. The caller must have a mount namespace of its own.
use_private_etc() {
  local directory
  for directory in /etc /var/lib/ufw; do
    [[ -d $directory ]] || continue
    mkdir -p "$LAB_RUN/copy$directory"
    cp -a "$directory/." "$LAB_RUN/copy$directory"
    mount --bind "$LAB_RUN/copy$directory" "$directory"
  done
  rm -rf "$LAB_RUN/copy/etc/onlink"
}
