package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Locale;

/**
 * A claim that is not accepted.
 *
 * @param member name of the node that made it
 * @param reason the reason, as a metric label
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
        /** The node IP is not unicast, belongs to this host, or is the node IP or in a subnet of an older claim. */
        NODE_IP,
        /** The generation or seniority is above the highest valid number. */
        OVERFLOW,
        /** An authority is set, and the claim has no grant. */
        GRANT_MISSING,
        /** The grant is not signed by the authority, or cannot be decoded. */
        GRANT_BAD,
        /** The grant is for another name, another node IP or other subnets. */
        GRANT_EXCEEDED,
        /** The claim is for a known node, but that node's key has not signed the claim. */
        NODE_KEY,
        /** The subnet is not inside the overlay prefixes. */
        OUTSIDE_OVERLAY,
        /** The subnet's prefix is shorter than allowed. */
        TOO_SHORT,
        /** The subnet overlaps one of this host's own subnets. */
        OWN_SUBNET,
        /** The subnet overlaps a network that this host is connected to, or contains a node IP, a gateway or a seed. */
        UNDERLAY,
        /** The subnet overlaps a subnet of a node with an older claim. */
        CONTESTED,
        /** There are more members than {@link PeerView#MAX_MEMBERS}. */
        TOO_MANY;

        /** The metric label. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
