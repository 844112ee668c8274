package io.onlink.feature.fastpath;

import io.onlink.base.config.Config;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.Offloads;
import io.onlink.linux.bpf.BpfFilters.Port;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.Optional;
import java.util.function.Predicate;

/** This class finds the reasons why the fast path cannot be used on a host, apart from those of tc. */
final class FastPathObstacles {
    private FastPathObstacles() {}

    /**
     * Returns the first reason in the settings or in the kernel's version.
     *
     * @param guardedByTc whether the packet guard uses tc
     * @param release what {@code uname -r} prints, and {@code version} what {@code uname -v} prints
     */
    static Optional<Problem> find(Config config, boolean guardedByTc, String release, String version) {
        if (!ProcFiles.isSince(release, 6, 1)) {
            return Optional.of(note("it needs Linux 6.1, and this host has " + release));
        }
        if (version.contains("PREEMPT_RT")) {
            return Optional.of(note("it is not safe on a real-time kernel (PREEMPT_RT)"));
        }
        if (config.bridge().isEmpty()) {
            return Optional.of(note("it serves the containers on the bridge, and the setting bridge is empty"));
        }
        if (!config.masquerade()) {
            return Optional.of(note("it needs the connection tracking of 'masquerade: true'"));
        }
        if (guardedByTc) {
            return Optional.of(note("it needs the packet guard of nftables, and this host's guard uses tc"));
        }
        return Optional.empty();
    }

    /**
     * Returns why fast packets would be treated otherwise than normal ones on these links.
     *
     * @param isOff whether a user has turned an offload of the tunnel link off
     */
    static Optional<String> ofLinks(Config config, Port uplink, String release, Predicate<Offloads> isOff) {
        // Before Linux 6.15, bpf_redirect_peer keeps the entry of connection tracking that br_netfilter gives a packet.
        if (uplink.kind().equals("bridge") && !ProcFiles.isSince(release, 6, 15)) {
            return Optional.of("the node IP is on the bridge " + uplink.name()
                    + ", where a container's own NAT can break before Linux 6.15");
        }
        if (isOff.test(Offloads.CHECKSUM) || isOff.test(Offloads.SEGMENTATION)) {
            return Optional.of("an offload of " + config.tunnel() + " is off, and fast packets would skip that link;"
                    + " turn it off on " + uplink.name() + " instead, and run 'ethtool -K " + config.tunnel()
                    + " tx on tso on'");
        }
        return Optional.empty();
    }

    /** Returns the note for a kernel that has refused the programs or the rules. */
    static Problem refused(KernelException refusal) {
        Problem note = note(refusal.text());
        if (refusal.errno().equals(Errno.name(Errno.EPERM))) {
            return note.advise("the agent needs the capability BPF and the system call bpf. 'onlink doctor --fix' gives"
                    + " both to the service; a container needs '--cap-add BPF', and with Podman 4 also"
                    + " '--security-opt seccomp=unconfined'");
        }
        return note.advise("the kernel needs cls_bpf, nft_numgen and the labels of connection tracking, and no other"
                + " filter may have that preference; restart the agent to try again");
    }

    static Problem note(String reason) {
        return Code.FAST_PATH.note("the fast path is not in use: " + reason);
    }
}
