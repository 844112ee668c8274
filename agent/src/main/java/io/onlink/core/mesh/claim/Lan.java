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
    /** Says whether this host routes to a LAN that the mesh offers, and if not, why. */
    public enum Use {
        /** This host routes to the LAN through its gateway. */
        ROUTED,
        /** The LAN needs no route: this host is on the LAN itself, or on a network with the same addresses. */
        CONNECTED,
        /** A network of this host is a part of the LAN, so the LAN gets no route. */
        COVERS_LOCAL,
        /** The LAN gets no route, because it is outside the prefixes of this host's setting {@code accept-lans}. */
        NOT_ACCEPTED,
        /** The LAN gets no route: it overlaps the overlay or an older LAN, or the offering node's grant lacks it. */
        INVALID
    }

    public Lan {
        gateways = List.copyOf(gateways);
    }
}
