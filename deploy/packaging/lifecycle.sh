# shellcheck shell=sh
# What the .deb and the .rpm do at installation, upgrade and removal. deploy/package copies this file into their scripts.
# rpm would take a percent sign for a macro.

systemd_runs() { [ -z "${DPKG_ROOT:-}" ] && [ -d /run/systemd/system ]; }

# control ACTION UNIT...: under dpkg, the host's policy may forbid it.
control() {
    if [ -n "${DPKG_MAINTSCRIPT_NAME:-}" ]; then deb-systemd-invoke "$@"; else systemctl "$@"; fi || true
}

# A package that was built on another processor has no class archive.
write_class_archive() {
    [ -z "${DPKG_ROOT:-}" ] && [ ! -e /usr/libexec/onlink/cds ] || return 0
    mkdir -m 755 /usr/libexec/onlink/cds
    touch /usr/libexec/onlink/cds/written-here
    (umask 022 && JAVA_HOME='' ONLINK_CDS_DUMP=1 timeout 300 /usr/bin/onlink >/dev/null 2>&1) ||
        echo "onlink: there is no class archive, so starts are slower; to try again, run 'ONLINK_CDS_DUMP=1 onlink'" >&2
}

# Java may not notice that the archive is for other jars. The second directory is that of 0.8.0.
remove_class_archive() {
    for home in "${DPKG_ROOT:-}/usr/libexec/onlink" "${DPKG_ROOT:-}/usr/lib/onlink"; do
        [ ! -e "$home/cds/written-here" ] || rm -r "$home/cds"
    done
}

# The arguments of the later scripts do not tell an installation from an upgrade.
before_install() {
    if systemd_runs; then touch /run/onlink.installing; fi
}

# An upgrade changes nothing on the network: the agent runs until the new version is unpacked.
before_upgrade() { remove_class_archive; }

# An upgrade restarts only an agent that runs: a host that has left the mesh stays out of it.
after_unpacking() {
    write_class_archive
    # In the other cases, systemd creates the user at its first boot.
    if [ -z "${DPKG_ROOT:-}" ] && command -v systemd-sysusers >/dev/null; then
        /usr/libexec/onlink/bin/onlink-units prepare-service onlink.conf ||
            echo "onlink: the service may be unable to start; see above, and run 'onlink doctor'" >&2
    fi
    systemd_runs || return 0
    action=try-restart
    if [ -e /run/onlink.installing ]; then action=start && rm /run/onlink.installing; fi
    control "$action" onlink.service
    # That unit must not go on with the jars of the old version.
    control try-restart onlink-containers.service
}

print_advice() {
    # Files of an installation by hand come before those of the package.
    for file in /etc/systemd/system/onlink.service /usr/local/bin/onlink; do
        [ ! -e "$file" ] || echo "onlink: $file hides a file of this package; see 'Switch to the package' in /usr/share/doc/onlink/docs/install.md"
    done
    [ -e /etc/onlink/key ] ||
        echo "onlink: next, start from a seed list as /usr/share/doc/onlink/README.md shows," \
          "or run 'onlink init' or 'onlink join'"
}

before_removal() {
    # The peers remove their routes at once.
    if [ -S /run/onlink/onlink.sock ]; then onlink leave | grep -v '^the service joins again' || true; fi
    if systemd_runs; then
        control stop onlink.service onlink-key.path onlink-key.service
        control stop onlink-names.path onlink-names.service onlink-network.path
    fi
    onlink cleanup || echo "onlink: some changes of this host are left; see above" >&2
    remove_class_archive
}

# The user stays, because its number may still own files.
after_removal() {
    if systemd_runs; then systemctl --system daemon-reload || true; fi
}
