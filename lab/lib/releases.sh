# shellcheck shell=bash
# Earlier releases, built from the history of this repository on first use and cached outside the checkout. To be sourced after lib.sh.

# 0.1.0, 0.2.0 and 0.3.0. The second one is the newest without node keys, reports, NAT and relays.
# shellcheck disable=SC2034 # for the scripts that source this
FIRST_RELEASE=ed694e4 SECOND_RELEASE=330e1892 LAST_RELEASE=50ab3004
RELEASE_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/onlink/releases

# release_launcher COMMIT: prints the path of that release's bin/onlink, which uses this machine's Java.
release_launcher() { release_file "$1" onlink/bin/onlink; }

# release_file COMMIT NAME: prints the path of onlink.tar.gz (the archive without Java), onlink.service or onlink.deb.
release_file() {
  local directory=$RELEASE_CACHE/$1
  mkdir -p "$RELEASE_CACHE"
  (flock 9 && { [[ -d $directory ]] || build_release "$1" "$directory"; }) 9>"$directory.lock" >&2 </dev/null || return
  [[ -e $directory/$2 ]] || die "the release $1 has no $2"
  say "$directory/$2"
}

# build_release COMMIT DIRECTORY: the directory appears only when it is complete.
build_release() {
  local work=$2.work
  need git git
  install_for_build
  git -C "$REPO" cat-file -e "$1^{commit}" || die "the history lacks the release $1; run 'git fetch --unshallow'"
  say "Building the release $1 into $2; this takes about two minutes, once."
  rm -rf "$work"
  if ! { git clone -q --shared --no-checkout "$REPO" "$work" && cd "$work" && git checkout -q --detach "$1" &&
    mkdir -p .mvn result && compile_release &&
    mv agent/target/onlink deploy/systemd/onlink.service result/ && mv agent/target/onlink-*.tar.gz result/onlink.tar.gz; }; then
    die "the release $1 cannot be built; its sources are in $work"
  fi
  mv result "$2" && rm -rf "$work"
}

# Runs the build of the release in this directory. Lint, tests, compression and the image are left out to save time.
compile_release() {
  if [[ -e deploy/package ]]; then
    say -Pquick >.mvn/maven.config
    find agent/src/test/java -name '*.java' ! -name CommandDocs.java -delete
    sed -i -E '/^make_(archive|image|sbom)$/d' deploy/package
    DPKG_DEB_COMPRESSOR_TYPE=none deploy/package && mv dist/onlink_*.deb result/onlink.deb
  else
    mvn -B -ntp -q package -Dmaven.test.skip=true
  fi
}
