# shellcheck shell=bash
# The programs that the scripts need. With apt, as root, they are installed; elsewhere the scripts print the command. lib.sh sources this.

# A package of Debian, and its names for dnf, zypper and pacman. Packages that are not listed have the same name everywhere.
OTHER_NAMES='default-jdk-headless java-25-openjdk-devel,java-25-openjdk-jmods java-21-openjdk-devel,java-21-openjdk-jmods jdk21-openjdk
iproute2             iproute,iproute-tc           iproute2                            iproute2
iptables             iptables-legacy,iptables-nft iptables                            iptables
iputils-ping         iputils                      iputils                             iputils
mount                util-linux                   util-linux                          util-linux
netbase              setup                        netcfg                              iana-etc
perl-base            perl-interpreter             perl-base                           perl
procps               procps-ng                    procps                              procps-ng
prometheus           prometheus                   golang-github-prometheus-prometheus prometheus
python3              python3                      python3                             python
xz-utils             xz                           xz                                  xz'

installed() { command -v "$1" >/dev/null; }

# os_release KEY: prints that value of /etc/os-release.
os_release() { sed -n "s/\"//g; s/^$1=//p" /etc/os-release 2>/dev/null || true; }

# need COMMAND PACKAGE: install_missing installs Debian's PACKAGE if COMMAND is missing.
MISSING=()
need() { installed "$1" || need_package "$2"; }

# need_file FILE PACKAGE: the same for a file.
need_file() { [[ -e $1 ]] || need_package "$2"; }

need_package() { [[ " ${MISSING[*]} " == *" $1 "* ]] || MISSING+=("$1"); }

# missing_as COLUMN: prints the missing packages with their names from that column of OTHER_NAMES, counted from 0.
missing_as() {
  local package spellings names=()
  for package in "${MISSING[@]}"; do
    while read -ra spellings; do
      if [[ ${spellings[0]} == "$package" ]]; then package=${spellings[$1]//,/ } && break; fi
    done <<<"$OTHER_NAMES"
    names+=("$package")
  done
  say "${names[*]}"
}

install_advice() {
  if installed apt-get; then
    say "run as root: apt-get update && apt-get install --no-install-recommends ${MISSING[*]}"
  elif installed dnf; then
    say "run as root: dnf install $(missing_as 1)"
  elif installed zypper; then
    say "run as root: zypper install $(missing_as 2)"
  elif installed pacman; then
    say "run as root: pacman -S $(missing_as 3)"
  else
    say "install what Debian calls ${MISSING[*]}"
  fi
}

LISTS_FRESH=0
update_lists() {
  # Scenarios can run at the same time, and this command does not wait for apt's own lock.
  ((LISTS_FRESH)) || flock /var/lib/apt/lists apt-get -qq update || die "apt-get update failed; no packages can be installed"
  LISTS_FRESH=1
}

install_missing() {
  local output
  ((${#MISSING[@]})) || return 0
  if ((EUID)) || ! installed apt-get; then cannot_run "packages are missing; $(install_advice)"; fi
  say "Installing: apt-get install ${MISSING[*]}"
  update_lists
  if ! output=$(DEBIAN_FRONTEND=noninteractive flock /var/lib/apt/lists apt-get -o DPkg::Lock::Timeout=600 install -qq -y \
    --no-install-recommends "${MISSING[@]}" 2>&1 </dev/null); then
    tail -n 20 <<<"$output" >&2
    die "apt-get install ${MISSING[*]} failed"
  fi
  MISSING=()
  hash -r
}

# Whether the Maven on the PATH is as new as pom.xml demands.
has_maven() { [[ $(command mvn -B -v 2>/dev/null) =~ Maven\ ([0-9.]+) ]] && printf '%s\n' 3.8.7 "${BASH_REMATCH[1]}" | sort -CV; }

# Runs the Maven of this machine, or else that of the wrapper.
mvn() { if has_maven; then command mvn "$@"; else "$REPO/mvnw" "$@"; fi; }

install_maven() {
  local javac=${JAVA_HOME:+$JAVA_HOME/bin/}javac jdk=default-jdk-headless
  [[ -z ${JAVA_HOME:-} || -x $javac ]] || die "JAVA_HOME is $JAVA_HOME, but there is no bin/javac in it; correct or unset it"
  # The default of Debian 11 and Ubuntu 22.04 is Java 11.
  case $(os_release VERSION_CODENAME) in bullseye | jammy) jdk=openjdk-17-jdk-headless ;; esac
  need "$javac" "$jdk"
  case $(os_release VERSION_CODENAME) in
    bookworm | trixie) [[ -n $(type -P mvn) ]] || need_package maven ;;
    *) has_maven || need curl curl ;;
  esac
  install_missing
  if ! [[ $("$javac" -version 2>&1) =~ javac\ ([0-9]+) ]] || ((BASH_REMATCH[1] < 17)); then
    cannot_run "$javac is older than version 17; install a newer JDK, and set JAVA_HOME to it"
  fi
}

install_for_build() {
  need objcopy binutils # for jlink
  install_maven
}

need_kernel_tools() {
  need gcc gcc
  need make make
  need flex flex
  need bison bison
  need bc bc
  need xz xz-utils
  need_file /usr/include/stdio.h libc6-dev
}

# Installs all that the build and the demo need, except a kernel with ipip.
install_for_demo() {
  need ip iproute2
  need tc iproute2
  need ping iputils-ping
  need tcpdump tcpdump
  need ps procps
  need curl curl
  need modprobe kmod
  need unshare util-linux
  need nft nftables
  need ethtool ethtool
  need mount mount
  need perl perl-base
  need_file /etc/protocols netbase
  install_for_build
}

# The same for the tests and the scenarios.
install_for_lab() {
  need iptables-legacy iptables
  need_file /usr/bin/python3 python3
  need mkfs.ext4 e2fsprogs
  need ssh-keygen openssh-client
  install_for_demo
}

# Sets PROMETHEUS_HOME for the tests of dashboards and alerts; empty if prometheus and promtool are on the PATH. The packages are only
# unpacked, so that no service starts. With PROMETHEUS_SUITE=sid they come from Debian unstable, which has version 3.
fetch_prometheus() {
  PROMETHEUS_HOME=
  if [[ -n ${PROMETHEUS_SUITE:-} ]]; then
    PROMETHEUS_HOME=$CACHE/prometheus-$PROMETHEUS_SUITE
    unpack_debian "$PROMETHEUS_SUITE" "$(dpkg --print-architecture)" "$PROMETHEUS_HOME" prometheus promtool
  elif ! installed apt-get; then
    need promtool prometheus
    install_missing
  elif ! installed prometheus || ! installed promtool; then
    PROMETHEUS_HOME=$CACHE/prometheus-$(os_release VERSION_CODENAME)
    unpack_program prometheus "$PROMETHEUS_HOME"
    # A package of its own since Debian 13.
    unpack_program promtool "$PROMETHEUS_HOME"
  fi
}

# unpack_program NAME DIRECTORY: unpacks this distribution's package NAME, unless DIRECTORY has a program of that name.
unpack_program() {
  [[ ! -x $2/usr/bin/$1 ]] || return 0
  say "Downloading the package $1 for the tests; it is not installed."
  update_lists
  mkdir -p "$2"
  (cd "$2" && apt-get -qq -o APT::Sandbox::User=root download "$1" && dpkg-deb -x "$1"_*.deb .) || die "cannot get the package $1"
}
