package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.NodeName;

/** Says whether probes pass to each peer. The default methods answer as if nothing were known. */
public interface ProbeResults {
    /** The result of probes through the carrier with this {@link Carrier.Format#id}. */
    default Trial trial(NodeName peer, Family family, int carrier) {
        return Trial.UNKNOWN;
    }

    /** Whether probes through the carrier in use are answered: {@link Trial#PASSES} or {@link Trial#FAILS} if that is known. */
    default Trial inUse(NodeName peer, Family family) {
        return Trial.UNKNOWN;
    }

    /** Returns whether the peer is relayed or behind shared NAT, and has answered no probe since it got routes. */
    default boolean isUntried(NodeName peer) {
        return false;
    }
}
