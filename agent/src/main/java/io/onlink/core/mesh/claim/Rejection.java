package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Locale;

/**
 * A rejection describes a claim that this host does not accept, and so does not route to.
 *
 * @param member the name of the node that made the claim
 * @param reason the kind of fault, which is also a metric label
 * @param text the claim and what it conflicts with, for logs and {@code onlink status}
 * @param subnets the claimed subnets that get no route for this reason; empty if they are unknown
 */
public record Rejection(String member, Reason reason, String text, List<Prefix> subnets) {
    /** Creates the rejection of a claim whose subnets are unknown. */
    public Rejection(String member, Reason reason, String text) {
        this(member, reason, text, List.of());
    }

    public Rejection {
        subnets = List.copyOf(subnets);
    }

    /** Why a claim is not accepted. */
    public enum Reason {
        /** The advertisement cannot be decoded. */
        MALFORMED,
        /** Another host uses this node's name. */
        OWN_NAME,
        /** Two other hosts use one name. */
        DUPLICATE_NAME,
        /** The claimed node IP is not unicast, is this host's or an older claim's, or is in an older claim's subnet. */
        NODE_IP,
        /** The advertisement's generation or seniority is outside the range that {@link ClaimPolicy} allows. */
        OVERFLOW,
        /** The mesh has an authority, so each claim needs a grant, but this claim has none. */
        GRANT_MISSING,
        /** The grant is not signed by the authority, or cannot be decoded. */
        GRANT_BAD,
        /** The grant is for another name, another node IP or other subnets. */
        GRANT_EXCEEDED,
        /** The claim uses the name or node IP of a known host, but that host's node key has not signed the claim. */
        NODE_KEY,
        /** The claimed subnet is outside the overlay prefixes, the address ranges that are configured for the mesh. */
        OUTSIDE_OVERLAY,
        /** The claimed subnet is too large: its prefix length is below the allowed minimum. */
        TOO_SHORT,
        /** The claimed subnet overlaps one of this host's own subnets. */
        OWN_SUBNET,
        /** The subnet overlaps a network that this host is connected to, or contains a node IP, a gateway or a seed. */
        UNDERLAY,
        /** The subnet overlaps a subnet of a node with an older claim. */
        CONTESTED,
        /** The mesh is full: 10,000 ({@link PeerView#MAX_MEMBERS}) older claims are accepted already. */
        TOO_MANY;

        /** Returns the reason's name in lower case, as metrics use it in a label. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
