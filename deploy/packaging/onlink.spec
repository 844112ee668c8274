# packages.sh prepares the files and defines the macros onlink_*.

# The files ship as they were tested: nothing is stripped or packed again.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w10.zstdio
%global _binary_filedigest_algorithm 8
%global _buildhost onlink.invalid
%global use_source_date_epoch_as_buildtime 1

Name: onlink
Version: %{onlink_version}
Release: %{onlink_release}
Summary: IPIP mesh between Linux hosts
License: Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND LGPL-2.1-only AND MIT AND BSD-2-Clause AND BSD-3-Clause
# Java's libraries are not for other packages.
AutoReqProv: no
Requires: glibc >= %{onlink_glibc}
Requires: %{onlink_libraries}
Requires: coreutils grep sed
Requires(pre): coreutils
# cmp, for onlink-key.service
Requires: diffutils
Recommends: dnsmasq iproute kmod

%description
Every host can reach every other host's subnet over IPIP tunnels. Agents find
each other by gossip; there is no server. Public paths are encrypted.

The package contains the Java runtime that it needs.

%install
mkdir -p "%{buildroot}"
cp -a "%{_topdir}/files/." "%{buildroot}"

%files
# Without /etc/onlink: rpm would rename the settings when it removes the package.
%config(noreplace) /etc/iproute2/rt_protos.d/onlink.conf
/usr/bin/onlink
/usr/lib/systemd/system/cloud-init.target.wants/onlink-join.service
/usr/lib/systemd/system/multi-user.target.wants/onlink-access.service
/usr/lib/systemd/system/libpod-.scope.d
/usr/lib/systemd/system/onlink*
/usr/lib/sysusers.d/onlink.conf
/usr/libexec/onlink
/usr/share/bash-completion/completions/onlink
/usr/share/zsh/site-functions/_onlink
%doc /usr/share/doc/onlink
%doc /usr/share/man/man[15]/onlink*

%pre
#LIFECYCLE#
# The argument is the number of versions that are installed afterwards.
if [ "$1" = 1 ]; then before_install; else before_upgrade; fi

%post
if [ "$1" = 1 ] && command -v systemctl >/dev/null; then systemctl --quiet --no-reload enable onlink.service || true; fi

%posttrans
#LIFECYCLE#
# Only now are the files of the old version gone.
after_unpacking
[ -d /etc/onlink ] || install -d -m 755 /etc/onlink
print_advice

%preun
#LIFECYCLE#
if [ "$1" = 0 ]; then
    before_removal
    if command -v systemctl >/dev/null; then systemctl --quiet --no-reload disable onlink.service || true; fi
fi

%postun
#LIFECYCLE#
if [ "$1" = 0 ]; then
    # rpm has no purge, so the removal gives the links back to the network managers.
    # Only hosts that were installed long ago have the last two scripts.
    for script in network-managers systemd-network NetworkManager-conf.d; do
        script=/etc/onlink/undo/$script
        if [ -e "$script" ]; then timeout 300 sh "$script" && rm "$script"; fi
    done
    rmdir /etc/onlink 2>/dev/null || true
    after_removal
fi
