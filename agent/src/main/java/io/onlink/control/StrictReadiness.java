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
import java.util.Set;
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

    /** Why this node is not ready, for a client without authentication. */
    Optional<String> objection(NodeStatus status) {
        if (!status.self().subnets().stream().map(Prefix::family).allMatch(forwards)
                || status.problems().stream()
                        .anyMatch(problem -> problem.code() == Code.FORWARDING && !problem.isNote())) {
            return Optional.of("forwarding is off; see 'onlink status'");
        }
        List<PeerStatus> live =
                status.peers().stream().filter(peer -> peer.silence().isEmpty()).toList();
        if (!wasReady
                && !live.isEmpty()
                && live.stream().allMatch(peer -> isRefused(peer, status.self().encrypt()))) {
            return Optional.of(
                    "the setting encrypt refuses all running peers; use prefer on all nodes between off and require");
        }
        wasReady = true;
        return Optional.empty();
    }

    /** Follows from the settings of both, so it is known before the key exchange has begun. A pair on WireGuard is not refused. */
    private static boolean isRefused(PeerStatus peer, String encrypt) {
        Set<Feature> theirs = peer.peer().features();
        return switch (encrypt) {
            case "require" -> !theirs.contains(Feature.ENCRYPT) && !peer.isEncrypted();
            case "off" -> theirs.contains(Feature.ENCRYPT_REQUIRED) && !peer.isEncrypted();
            default -> false;
        };
    }
}
