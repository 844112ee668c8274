# shellcheck shell=bash
# Files from Debian packages of any release and processor. Nothing is installed, and this machine's package lists do not change.
# To be sourced after lib.sh.

# Prints the address of the Debian mirror that this machine uses.
debian_mirror() {
  # shellcheck disable=SC2016 # apt's placeholder
  apt-get indextargets --no-release-info --format '$(REPO_URI)' 2>/dev/null | grep -E '/debian/$|debian\.list/$' | sed -n 1p
}

# unpack_debian SUITE ARCH DIRECTORY PACKAGE...: unpacks the packages without their dependencies, and leaves the .deb files in DIRECTORY.
# It does nothing if DIRECTORY exists, which appears only when it is complete. apt checks the signatures.
unpack_debian() {
  mkdir -p "$CACHE" "${3%/*}"
  (flock 9 && { [[ -d $3 ]] || download_debian "$@"; }) 9>"$CACHE/apt.lock" >&2 </dev/null || die "cannot get ${*:4} of Debian $1 for $2"
}

download_debian() {
  local state=$CACHE/apt/$1-$2 work=$3.new mirror apt
  mirror=${DEBIAN_MIRROR:-$(debian_mirror)}
  [[ -n $mirror ]] || die "this needs Debian; or apt, debian-archive-keyring and the address of a mirror in DEBIAN_MIRROR"
  say "Downloading ${*:4} of Debian $1 for $2; nothing is installed."
  apt=(apt-get -qq -o "Dir::State=$state" -o Dir::State::status=/dev/null -o "Dir::Cache=$state" -o "Dir::Etc::SourceList=$state/sources.list"
    -o Dir::Etc::SourceParts=- -o "APT::Architecture=$2" -o "APT::Architectures=$2" -o Acquire::Languages=none -o APT::Sandbox::User=root)
  rm -rf "$work" && mkdir -p "$state/lists/partial" "$work" || return
  say "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >"$state/sources.list"
  (cd "$work" && "${apt[@]}" update && "${apt[@]}" download "${@:4}" && printf '%s\n' ./*.deb | xargs -I{} dpkg-deb -x {} .) && mv "$work" "$3"
}
