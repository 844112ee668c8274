package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.NodeName;

/** Tells the loop whether probes through the tunnels reach each peer. The defaults mean that nothing is known. */
public interface ProbeResults {
    /** Returns what the latest probes to the peer have shown for the carrier with this {@link Carrier.Format#id}. */
    default Trial trial(NodeName peer, Family family, int carrier) {
        return Trial.UNKNOWN;
    }

    /** Returns whether the peer answers probes through the carrier that its routes use: PASSES, FAILS or UNKNOWN. */
    default Trial inUse(NodeName peer, Family family) {
        return Trial.UNKNOWN;
    }

    /**
     * Returns whether only the tunnel can reach the peer (relay, shared NAT), and no probe has been answered since it
     * got routes. A failed liveness probe then does not show that its host is dead.
     */
    default boolean isUntried(NodeName peer) {
        return false;
    }
}
