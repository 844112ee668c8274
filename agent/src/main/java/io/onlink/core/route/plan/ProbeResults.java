package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.NodeName;

/** Whether packets pass to a peer. The defaults know nothing. */
public interface ProbeResults {
    /** The result of probes through the carrier with this {@link Carrier.Format#id}. */
    default Trial trial(NodeName peer, Family family, int carrier) {
        return Trial.UNKNOWN;
    }

    /** Whether probes through the carrier in use are answered: {@link Trial#PASSES} or {@link Trial#FAILS} if that is known. */
    default Trial inUse(NodeName peer, Family family) {
        return Trial.UNKNOWN;
    }

    /** Whether only the tunnel leads to this peer, and no answer has come through it since the peer has routes. */
    default boolean isUntried(NodeName peer) {
        return false;
    }
}
