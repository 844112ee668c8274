package io.onlink.core.status;

import java.util.Locale;

/** Why the packet guard drops a packet. */
public enum DropReason {
    /** A tunnel packet inside a tunnel packet. It would be decapsulated twice. */
    NESTED,
    /** The outer source is not the node IP of a peer. */
    STRANGER,
    /** The outer source is a peer's node IP, but the inner source is not in that peer's subnets. Also a packet from a peer's subnet that must come out of a tunnel and does not. */
    SPOOFED,
    /** The inner destination is not in this node's subnets. */
    NOT_OURS,
    /** The outer header has options, or the payload is not what the carrier sends. The guard cannot find the inner addresses. */
    MALFORMED;

    /** The label in metrics and the name of the nftables counter, such as {@code not_ours}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
