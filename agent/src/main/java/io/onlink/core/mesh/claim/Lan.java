package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import java.util.List;

/**
 * An existing network that nodes offer to the mesh, as this host sees it.
 *
 * @param gateways the nodes that offer it, not empty. The first one gets the traffic, and the others stand by
 */
public record Lan(Prefix prefix, List<NodeName> gateways, Use use) {
    /** What this host does with a LAN. */
    public enum Use {
        /** This host routes to the LAN through its gateway. */
        ROUTED,
        /** This host is on the LAN itself, or on a network with the same addresses. */
        CONNECTED,
        /** A network of this host is a part of the LAN, so the LAN gets no route. */
        COVERS_LOCAL,
        /** The LAN is outside {@code accept-lans}. */
        NOT_ACCEPTED,
        /** The LAN overlaps the overlay or an older LAN, or the grant of the node does not cover it. */
        INVALID
    }

    public Lan {
        gateways = List.copyOf(gateways);
    }
}
