package io.onlink.core.status;

import java.util.Locale;

/** Why the packet guard drops a packet. */
public enum DropReason {
    /** The packet is a tunnel packet inside a tunnel packet, and would be decapsulated twice. */
    NESTED,
    /** The tunnel packet's outer source address is not the node IP of any peer. */
    STRANGER,
    /**
     * A peer's tunnel packet has an inner source outside that peer's subnets. Or a packet from a peer's subnet has
     * arrived outside the tunnel that it must use.
     */
    SPOOFED,
    /** The tunnel packet's inner destination address is not in this node's subnets. */
    NOT_OURS,
    /** The packet guard cannot find the inner addresses: the outer header has options, or the payload is wrong. */
    MALFORMED;

    /** Returns this reason's name in metrics and in the nftables counters, such as {@code not_ours}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
