package io.onlink.linux.model;

import io.onlink.base.inet.Prefix;
import java.util.Set;

/**
 * Our routes that discard IPv4 packets without an error, so that {@code connect} succeeds. Each destination needs both routes. If the tunnel
 * goes down, the first one alone refuses the packets.
 *
 * @param thrown destinations with a route of the type "throw" in the main table. It ends the search there, before the default route
 * @param ended destinations with a route into the tunnel in the table {@code default}, which comes next. The tunnel discards a packet
 *     without a gateway, because the outer packet would loop ({@code ip_tunnel_xmit})
 */
public record Sinks(Set<Prefix> thrown, Set<Prefix> ended) {
    public static final Sinks NONE = new Sinks(Set.of(), Set.of());

    public Sinks {
        thrown = Set.copyOf(thrown);
        ended = Set.copyOf(ended);
    }
}
