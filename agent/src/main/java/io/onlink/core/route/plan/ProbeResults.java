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
     * Returns true if the peer has answered no probe since it got routes, and can be reached only through the tunnel
     * (behind a relay or shared NAT). The tunnel may not work yet, so a failed liveness probe proves nothing.
     */
    default boolean isUntried(NodeName peer) {
        return false;
    }
}
