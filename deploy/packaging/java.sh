# shellcheck shell=bash disable=SC2153 # deploy/package sets ARCH
# For deploy/package: the JDK for each processor, and WORK/ARCH/onlink, the program with its Java and its docs.

# The directory for each processor; empty if Debian's JDK is downloaded.
declare -A JDKS=()

jdk_property() { sed -n "s/^$2=\"\(.*\)\"/\1/p" "$1/release"; }

add_jdk() {
  local arch version
  [[ -e $1/bin/jlink && -r $1/release ]] || die "$1 is not a JDK: it lacks bin/jlink or the file 'release'"
  arch=$(arch_of "$(jdk_property "$1" OS_ARCH)")
  version=$(jdk_property "$1" JAVA_VERSION)
  [[ ${version%%[!0-9]*} -ge 17 ]] || die "$1 has Java $version; 17 or newer is needed"
  [[ $arch == "$NATIVE" || -d $1/jmods ]] || die "$1 is for another processor, and so needs its directory jmods"
  JDKS[$arch]=$(realpath "$1")
}

choose_jdks() {
  local arch javac
  if ((!${#JDKS[@]})); then
    [[ -z $SUITE ]] || return 0
    javac=$(readlink -f "$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}javac")")
    add_jdk "${javac%/bin/javac}"
    say "Bundling ${JDKS[*]}. Check that it is up to date: updates of a host do not reach the copy."
  fi
  for arch in "$NATIVE" "${ARCHES[@]}"; do
    [[ -n ${JDKS[$arch]:-} ]] || die "there is no JDK for $arch; give --jdk once for this machine and once for another processor"
  done
}

# fetch_jdk ARCH: makes WORK/ARCH/jdk. For Debian's JDK, WORK/ARCH/java has the packages. The installed one may lack security updates.
fetch_jdk() {
  local package directory link target
  if [[ -n ${JDKS[$1]:-} ]]; then
    ln -s "${JDKS[$1]}" "$WORK/$1/jdk"
    return
  fi
  package=$(debian_apt "$SUITE" "$1" apt-cache depends default-jdk-headless | grep -oE 'openjdk-[0-9]+-jdk-headless') ||
    die "cannot find the JDK of Debian $SUITE for $1; name one with --jdk"
  directory=$(current_debian "$SUITE" "$1" "$package" "${package/-jdk-/-jre-}")
  # Its settings are links to /etc.
  find "$directory/usr/lib/jvm" -lname '/etc/java-*' -printf '%l %p\n' | while read -r target link; do
    ln -sfrn "$directory$target" "$link"
  done
  ln -s "$directory" "$WORK/$1/java"
  ln -s "$directory/usr/lib/jvm/java-${package//[!0-9]/}-openjdk-$1" "$WORK/$1/jdk"
}

# bundle_java DIRECTORY [FOREIGN_JDK]
bundle_java() { bash agent/src/build/bundle-java "$WORK/$NATIVE/jdk" "$1" "$(date -ud "@$SOURCE_DATE_EPOCH" +%FT%TZ)" "${@:2}"; }

bundle_native_java() {
  bundle_java "$REPO/agent/target/onlink"
  compgen -G 'agent/target/onlink/cds/*.jsa' >/dev/null || die "Java cannot be bundled; see above"
}

make_home() {
  local home=$WORK/$ARCH/onlink
  if [[ $ARCH == "$NATIVE" ]]; then
    cp -a agent/target/onlink "$home"
    tar -C "$WORK/$ARCH" -xzf "$DIST/onlink-$VERSION.tar.gz" --exclude=onlink/{bin,lib,native}
  else
    tar -C "$WORK/$ARCH" -xzf "$DIST/onlink-$VERSION.tar.gz"
    bundle_java "$home" "$WORK/$ARCH/jdk"
  fi
  [[ -z $MAX_GLIBC ]] || limit_glibc "$MAX_GLIBC" "Onlink for $ARCH" "build on an older distribution, or name another Java with --jdk" "$home"
  # Some of Debian's runtimes have their license only among the docs. Java's own has the text of the GPL.
  copy_first "$home/licenses/openjdk.txt" "$home/jre/legal/java.base/LICENSE" "$WORK/$ARCH/jdk/docs/copyright"
  copy_first "$home/licenses/GPL-2.txt" /usr/share/common-licenses/GPL-2 "$home/jre/legal/java.base/LICENSE"
  date_files "$home"
}

# copy_first TARGET FILE OTHER_FILE
copy_first() { if [[ -e $2 ]]; then install -m 644 "$2" "$1"; else install -m 644 "$3" "$1"; fi; }
