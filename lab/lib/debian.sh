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

# current_debian SUITE ARCH PACKAGE...: unpacks the newest versions into the cache, unless they are there, and prints the directory.
current_debian() {
  local files directory
  files=$(debian_apt "$1" "$2" apt-get -qq --print-uris download "${@:3}") || die "cannot find ${*:3} in Debian $1 for $2"
  directory=$CACHE/debian/$3-$2-$(cut -d' ' -f2 <<<"$files" | sort | sha256sum | cut -c-12)
  unpack_debian "$1" "$2" "$directory" "${@:3}"
  say "$directory"
}

download_debian() {
  local work=$3.new
  say "Downloading ${*:4} of Debian $1 for $2; nothing is installed."
  rm -rf "$work" && mkdir -p "$work" || return
  (cd "$work" && debian_apt "$1" "$2" apt-get -qq download "${@:4}" && printf '%s\n' ./*.deb | xargs -I{} dpkg-deb -x {} .) && mv "$work" "$3"
}

# debian_apt SUITE ARCH apt-get|apt-cache ARGUMENT...: runs it with package lists that are at most an hour old.
debian_apt() {
  local state=$CACHE/apt/$1-$2 options
  options=(-o "Dir::State=$state" -o Dir::State::status=/dev/null -o "Dir::Cache=$state" -o Dir::Cache::pkgcache=pkgcache.bin
    -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=- -o "APT::Architecture=$2" -o "APT::Architectures=$2"
    -o Acquire::Languages=none -o APT::Sandbox::User=root)
  mkdir -p "$state/lists/partial"
  (
    flock 9
    [[ -z $(find "$state" -maxdepth 1 -name updated -mmin -60) ]] || exit 0
    debian_sources "$1" >"$state/sources.list" && apt-get -qq "${options[@]}" update >&2 && touch "$state/updated"
  ) 9>"$state.lock" && "$3" "${options[@]}" "${@:4}"
}

# debian_sources SUITE: prints apt's sources. SUITE+security adds the security updates of a release.
debian_sources() {
  local mirror=${DEBIAN_MIRROR:-$(debian_mirror)} deb='deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]' security
  [[ -n $mirror ]] || die "this needs Debian; or apt, debian-archive-keyring and the address of a mirror in DEBIAN_MIRROR"
  say "$deb $mirror ${1%+security} main"
  [[ $1 == *+security ]] || return 0
  # shellcheck disable=SC2016 # apt's placeholders
  security=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: ${1/+/-}" | sed -n 1p)
  say "$deb ${security:-${mirror%/}-security} ${1/+/-} main"
}

# Prints the name of this machine's release, such as bookworm; fails on other distributions.
debian_codename() { grep -qsx ID=debian /etc/os-release && sed -n 's/^VERSION_CODENAME=//p' /etc/os-release; }
