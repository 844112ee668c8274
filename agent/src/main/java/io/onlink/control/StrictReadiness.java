package io.onlink.control;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What {@code /readyz?strict} adds: faults that a rollout would bring to every node. One broken peer is not among them. */
final class StrictReadiness {
    private final Predicate<Family> forwards;

    /** Kubernetes replaces pods that are not ready at once. So a running agent must stay ready when a new one refuses it. */
    private volatile boolean wasReady;

    StrictReadiness(Predicate<Family> forwards) {
        this.forwards = forwards;
    }

    /** Reads the kernel, because a new agent must not be ready before its first check of the host. */
    static boolean forwards(Family family) {
        return ForwardingSwitch.read(family) != 0;
    }

    /** Returns whether {@link #objection} looks at the details of the peers. */
    boolean needsPeers() {
        return !wasReady;
    }

    /** Why this node is not ready, for a client without authentication. */
    Optional<String> objection(NodeStatus status) {
        if (!status.self().subnets().stream().map(Prefix::family).allMatch(forwards)
                || status.problems().stream()
                        .anyMatch(problem -> problem.code() == Code.FORWARDING && !problem.isNote())) {
            return Optional.of("forwarding is off; see 'onlink status'");
        }
        if (wasReady) {
            return Optional.empty();
        }
        List<PeerStatus> live =
                status.peers().stream().filter(peer -> peer.silence().isEmpty()).toList();
        if (!live.isEmpty() && live.stream().allMatch(StrictReadiness::isRefused)) {
            return Optional.of(
                    "encryption is required, and no running peer offers it; upgrade them with encrypt: prefer first");
        }
        wasReady = true;
        return Optional.empty();
    }

    /** This follows from the advertisements, so it is known before the key exchange. WireGuard can still encrypt. */
    private static boolean isRefused(PeerStatus peer) {
        return peer.peer().requiresEncryption()
                && !peer.peer().features().contains(Feature.ENCRYPT)
                && !peer.isEncrypted();
    }
}
