package io.onlink.feature.path.probe;

import io.onlink.core.mesh.NodeName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits how long a fallback is tried on a blocked path. Its link receives all packets of the peer, so a firewall that
 * knows only the tunnel would keep the path blocked as long as that link exists.
 *
 * <p>Not thread-safe; times are in nanoseconds.
 */
final class FallbackWindows {
    private static final long OPEN = TimeUnit.SECONDS.toNanos(30);

    /** By then the window that the peer opened in response has closed too, and both links are gone. */
    private static final long QUIET = TimeUnit.SECONDS.toNanos(100);

    private static final long PERIOD = TimeUnit.MINUTES.toNanos(5);

    private final Map<NodeName, Long> openedAt = new HashMap<>();
    private Set<NodeName> open = Set.of();

    /** Records whether the path to a peer is blocked. The first window opens at once. */
    void blocked(NodeName peer, boolean blocked, long now) {
        if (blocked) {
            openedAt.putIfAbsent(peer, now);
        } else {
            openedAt.remove(peer);
        }
    }

    /** The peer is trying a carrier that this node does not offer now. Both must try at the same time. */
    void invited(NodeName peer, long now) {
        openedAt.computeIfPresent(peer, (name, at) -> now - at >= QUIET ? now : at);
    }

    /** Forgets the peers whose paths are not blocked. */
    void retain(Predicate<NodeName> blocked) {
        openedAt.keySet().removeIf(peer -> !blocked.test(peer));
    }

    /** Opens and closes windows; returns whether any has changed. */
    boolean advance(long now) {
        if (openedAt.isEmpty() && open.isEmpty()) {
            return false;
        }
        Set<NodeName> before = open;
        open = new HashSet<>();
        for (Map.Entry<NodeName, Long> window : openedAt.entrySet()) {
            if (now - window.getValue() >= PERIOD) {
                window.setValue(now);
            }
            if (now - window.getValue() < OPEN) {
                open.add(window.getKey());
            }
        }
        return !open.equals(before);
    }

    boolean isOpen(NodeName peer) {
        return open.contains(peer);
    }
}
