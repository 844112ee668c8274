# shellcheck shell=bash
# For deploy/package: the .deb and the .rpm. They have the same files, and both use lifecycle.sh.

make_man_pages() {
  asciidoctor -b manpage -a reproducible -D "$WORK/man" agent/target/commands/*.adoc
  gzip -9n "$WORK"/man/*
}

# install_files ROOT NAME: Debian and the rpm distributions have different names for zsh's directory.
# SELinux labels programs in /usr/lib as libraries. Java would then stay in systemd's domain, without executable memory.
install_files() {
  local file completion=(agent/target/commands/table.sh deploy/completion/candidates.sh)
  mkdir -p "$1"/usr/{bin,libexec/onlink,lib/systemd/system,share/{doc/onlink,bash-completion/completions,"zsh/$2"}}
  for file in "$WORK/$ARCH"/onlink/*; do
    case ${file##*/} in
      bin | cds | jre | lib | native) cp -a "$file" "$1/usr/libexec/onlink/" ;;
      *) cp -a "$file" "$1/usr/share/doc/onlink/" ;;
    esac
  done
  ln -s ../libexec/onlink/bin/onlink "$1/usr/bin/onlink"
  for file in deploy/systemd/onlink*; do
    sed 's,/opt/onlink/bin/onlink ,/usr/bin/onlink ,; s,/opt/onlink/,/usr/libexec/onlink/,' "$file" \
      >"$1/usr/lib/systemd/system/${file##*/}"
  done
  cp -r deploy/systemd/libpod-.scope.d "$1/usr/lib/systemd/system/"
  mkdir "$1"/usr/lib/systemd/system/{multi-user,cloud-init}.target.wants
  ln -s ../onlink-join.service "$1/usr/lib/systemd/system/cloud-init.target.wants/"
  ln -s ../onlink-access.service "$1/usr/lib/systemd/system/multi-user.target.wants/"
  install -Dm 644 deploy/iproute2-onlink.conf "$1/etc/iproute2/rt_protos.d/onlink.conf"
  install -Dm 644 deploy/sysusers-onlink.conf "$1/usr/lib/sysusers.d/onlink.conf"
  cat "${completion[@]}" deploy/completion/bash.sh >"$1/usr/share/bash-completion/completions/onlink"
  cat - "${completion[@]}" deploy/completion/body.zsh <<<'#compdef onlink' >"$1/usr/share/zsh/$2/_onlink"
  install -Dm 644 deploy/onlink.yaml -t "$1/usr/share/doc/onlink/examples"
  install -Dm 644 "$WORK"/man/*.1.gz -t "$1/usr/share/man/man1"
  install -Dm 644 "$WORK"/man/*.5.gz -t "$1/usr/share/man/man5"
}

# with_lifecycle FILE: prints it with lifecycle.sh in place of each #LIFECYCLE#. Some scripts run while the package has no files.
with_lifecycle() { sed -e "/^#LIFECYCLE#\$/{r $REPO/deploy/packaging/lifecycle.sh" -e 'd}' "$1"; }

# debian_depends DIRECTORY: dpkg-shlibdeps would need the libraries of the other processor to be installed.
debian_depends() {
  local library
  printf 'libc6 (>= %s)' "$(needed_glibc "$1")"
  for library in $(needed_libraries "$1"); do
    case $library in
      ld-linux-* | libc.so.6 | libdl.so.2 | libm.so.6 | libpthread.so.0 | librt.so.1) ;;
      libgcc_s.so.1) printf ', libgcc-s1' ;;
      libstdc++.so.6) printf ', libstdc++6' ;;
      libz.so.1) printf ', zlib1g' ;;
      *) die "the bundled Java needs $library; add its Debian package to ${BASH_SOURCE[0]}" ;;
    esac
  done
}

# A package with a newer Java has a higher version, so that apt and dnf install it. The name of its file stays the same.
java_revision() { say "java$(jdk_property "$WORK/$ARCH/jdk" JAVA_VERSION | tr -c '0-9a-z\n' .)"; }

make_deb() (
  local build=$WORK/$ARCH/deb root=$WORK/$ARCH/deb/debian/onlink built_using='' depends file
  install_files "$root" vendor-completions
  for file in deploy/debian/*; do with_lifecycle "$file" >"$build/debian/${file##*/}"; done
  printf 'onlink (%s) stable; urgency=medium\n\n  * See CHANGELOG.md.\n\n -- %s  %s\n' "$VERSION+$(java_revision)" \
    "$(sed -n 's/^Maintainer: //p' deploy/debian/control)" "$(date -Rud "@$SOURCE_DATE_EPOCH")" >"$build/debian/changelog"
  # A change of this file would make dpkg ask a question on every configured host.
  install -Dm 644 deploy/debian/onlink.yaml -t "$root/etc/onlink"
  depends=$(debian_depends "$root")
  # shellcheck disable=SC2016 # dpkg's placeholders
  [[ ! -e $WORK/$ARCH/java ]] || built_using=$(dpkg-deb -W --showformat '${source:Package} (= ${source:Version})' "$WORK/$ARCH"/java/*-jre-*.deb)
  cd "$build" || exit
  export DEB_HOST_ARCH=$ARCH
  dh_installdocs
  dh_installchangelogs "$REPO/CHANGELOG.md"
  dh_lintian
  # The debhelper of Debian 12 sees only units that it installs into /lib, which is a link on Debian 13.
  cp "$root/usr/lib/systemd/system/onlink.service" debian/
  dh_installsystemd --no-start --no-stop-on-upgrade --no-restart-after-upgrade onlink.service # lifecycle.sh starts it
  rm -rf "${root:?}/lib"
  # Links to compressed files would not work.
  dh_compress -X.md -XLICENSE -Xdoc/onlink/{agent,deploy,docs,grafana,licenses,proto}/
  dh_fixperms -Xkubernetes/{monitoring,remove} -Xgrafana/configmap
  # dh_fixperms makes every file in /usr/libexec executable, also the jars and libraries.
  find "$root/usr/libexec/onlink" -type f ! -regex '.*/\(bin/[^/]*\|jspawnhelper\|jexec\)' -exec chmod a-x {} +
  dh_installdeb
  dh_gencontrol -- "-Vjava:Source=$built_using" "-Vshlibs:Depends=$depends"
  dh_md5sums
  dh_builddeb --destdir="$DIST" --filename="onlink_${VERSION}_$ARCH.deb" >/dev/null
)

make_rpm() {
  install_files "$WORK/$ARCH/rpm/files" site-functions
  date_files "$WORK/$ARCH/rpm/files"
  build_rpm "$WORK/$ARCH/rpm" "${VERSION//-/\~}" "${PROCESSOR[$ARCH]}" "1.$(java_revision)"
  mv "$WORK/$ARCH"/rpm/RPMS/*/*.rpm "$DIST/onlink-${VERSION//-/\~}-1.${PROCESSOR[$ARCH]}.rpm"
}

# build_rpm DIRECTORY VERSION PROCESSOR [RELEASE]: packs DIRECTORY/files into a file under DIRECTORY/RPMS.
build_rpm() {
  with_lifecycle "$REPO/deploy/packaging/onlink.spec" >"$1/onlink.spec"
  rpmbuild -bb --target "$3-linux" -D "_topdir $1" -D "_tmppath $1" -D "_dbpath $1/db" -D "onlink_version $2" -D "onlink_release ${4:-1}" \
    -D "onlink_glibc $(needed_glibc "$1/files")" -D "onlink_libraries $(needed_libraries "$1/files" | sed 's/$/()(64bit)/' | paste -sd ' ')" \
    "$1/onlink.spec" >"$1/log" 2>&1 || die "rpmbuild: $(<"$1/log")"
}
