# shellcheck shell=bash
# Earlier releases, built from the history of this repository on first use and cached outside the checkout. lib.sh sources this.

# The scenario token-lives needs 0.7.0 to create the join tokens that hosts still store. No other test may use it.
declare -A RELEASES=([0.7.0]=562df491 [0.8.0]=9cb9edf5)
# shellcheck disable=SC2034 # for the scripts that source this
LAST_RELEASE=0.8.0

# need_releases VERSION...: builds them now.
need_releases() {
  local version
  for version; do release_launcher "$version" >/dev/null; done
}

# release_launcher VERSION: prints the path of that release's bin/onlink.
release_launcher() { release_file "$1" onlink/bin/onlink; }

# release_file VERSION NAME: prints the path of one of the release's files, such as onlink.deb.
release_file() {
  local commit=${RELEASES[$1]:?is no release}
  local directory=$CACHE/releases/$commit
  if [[ ! -d $directory ]]; then
    mkdir -p "$CACHE/releases"
    (flock 9 && { [[ -d $directory ]] || build_release "$commit" "$directory"; }) 9>"$directory.lock" >&2 </dev/null || return
  fi
  [[ -e $directory/$2 ]] || die "the release $1 has no $2"
  say "$directory/$2"
}

# build_release COMMIT DIRECTORY: the directory appears only when it is complete.
build_release() {
  local work=$2.work
  need git git
  install_for_build
  git -C "$REPO" cat-file -e "$1^{commit}" || die "the history lacks the release $1; run 'git fetch --unshallow'"
  say "Building the release $1 into $2; this takes about a minute, once."
  rm -rf "$work"
  if ! { git clone -q --shared --no-checkout "$REPO" "$work" && cd "$work" && git checkout -q --detach "$1" &&
    mkdir -p .mvn result && compile_release && mv agent/target/onlink result/; }; then
    die "the release $1 cannot be built; its sources are in $work"
  fi
  mv result "$2" && rm -rf "$work"
}

# Runs the build of the release in this directory. It leaves out lint, tests, compression and all packages except the .deb.
compile_release() {
  say -Pquick >.mvn/maven.config
  find agent/src/test/java -name '*.java' ! -name CommandDocs.java ! -name CompletionTable.java -delete
  sed -i -E '/^make_(archive|image|sbom)$/d; s/^for part in archive deb rpm image;/for part in deb;/' deploy/package
  DPKG_DEB_COMPRESSOR_TYPE=none deploy/package && mv dist/onlink_*.deb result/onlink.deb
}
