# shellcheck shell=bash
# The first half of a scenario that uses systemd.sh: it collects the packages and starts User-Mode Linux. To be sourced after lib.sh.

# shellcheck source=lab/lib/releases.sh
source "$LAB/lib/releases.sh"

# Installs what is missing, and copies this processor's packages of dist/ to LAB_OUT as onlink.deb, onlink.tar.gz and image.tar.
collect_packages() {
  local arch
  arch=$(dpkg --print-architecture)
  [[ -e $REPO/dist/SHA256SUMS ]] || die "there are no packages; run deploy/package first"
  need systemctl systemd
  install_for_lab
  if [[ -z ${LAB_OUT:-} ]]; then
    LAB_OUT=$(mktemp -d)
    trap 'rm -rf "$LAB_OUT"' EXIT
    trap 'exit 130' INT TERM
  fi
  mkdir -p "$LAB_OUT"
  cp "$REPO"/dist/onlink_*_"$arch".deb "$LAB_OUT/onlink.deb"
  cp "$REPO"/dist/onlink-*-linux-"$arch".tar.gz "$LAB_OUT/onlink.tar.gz"
  cp "$REPO"/dist/onlink-*-image-"$arch".tar "$LAB_OUT/image.tar"
}

# Runs this script with --inside and VARIANT, if that is set, and ends with its status. The files of all hosts are in memory.
continue_inside() {
  LAB_OUT=$LAB_OUT LAB_TIMEOUT=${LAB_TIMEOUT:-1200} LAB_MEMORY=${LAB_MEMORY:-2560} "$LAB/run" --systemd "$0" --inside ${VARIANT:+"$VARIANT"}
  exit
}
