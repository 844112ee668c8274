package io.onlink.feature.path.fallback;

import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.Way;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which peers this host may reach through a relay. A firewall may separate two hosts on purpose, so with
 * {@code relay: repair} a relay only replaces a path that has worked before, or one that shared NAT makes impossible.
 * Not thread-safe.
 */
public final class RelayPolicy {
    private final boolean always;
    private final Stored<String> stored;

    /** These are the peers that have answered without a relay, the oldest first. */
    private final Set<String> reached;

    /** With {@code always}, every peer may be relayed. {@code stored} keeps the reached peers across restarts. */
    public RelayPolicy(boolean always, Stored<String> stored) {
        this.always = always;
        this.stored = stored;
        this.reached = new LinkedHashSet<>(stored.last());
    }

    /** Returns the policy of {@code relay: auto}, which remembers nothing. */
    public static RelayPolicy always() {
        return new RelayPolicy(true, Stored.nowhere());
    }

    /** Another host that takes over the name has another path, unless it has the same address too. */
    private static String id(Peer peer) {
        return peer.name() + " " + peer.nodeIp();
    }

    /** Notes that the peer has answered a probe on the way that its routes use now. */
    public void answered(PeerEntry peer) {
        if (!peer.uses(Way::isRelayed) && reached.add(id(peer.peer()))) {
            if (reached.size() > PeerView.MAX_MEMBERS) {
                reached.remove(reached.iterator().next());
            }
            stored.keep().accept(List.copyOf(reached));
        }
    }

    boolean allows(PeerEntry peer) {
        return always
                || peer.peer().nat().separates()
                || peer.uses(Way::isRelayed)
                || reached.contains(id(peer.peer()));
    }
}
