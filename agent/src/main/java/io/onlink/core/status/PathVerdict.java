package io.onlink.core.status;

import java.util.Locale;

/** The state of the path to a peer. */
public enum PathVerdict {
    /** Packets of every size up to the path's MTU are answered. */
    OK,
    /** The peer answers probes, but many of them are lost. */
    LOSSY,
    /** Small packets pass. Large ones are lost, and no router reports an ICMP error (RFC 8899 section 4.3). */
    BLACK_HOLE,
    /** Tunnel packets pass between this host and the peer in one direction only. */
    ONE_WAY,
    /** Gossip hears the peer, but no tunnel packet passes. Named after IPIP's protocol, but used for any carrier. */
    PROTOCOL_4_DROPPED,
    /** No packet passes between the two hosts, and gossip hears of the peer only through other hosts. */
    INDIRECT_ONLY,
    /** This host or the peer requires encryption, and the two have no IPsec keys that work. */
    NO_KEYS,
    /** The packet guard of one of the two hosts drops the other's packets. */
    GUARD_DROPS,
    /** The peer answers neither gossip nor probes. */
    AGENT_SILENT,
    /** The peer's route is not in the kernel. */
    ROUTE_MISSING,
    /** The path's state is unknown: no probe was answered yet, or no agent on the peer's host answers probes. */
    NOT_PROBED;

    /** Returns this verdict's name in metrics and reports, such as {@code one_way}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
