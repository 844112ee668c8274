package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import java.time.Duration;
import java.util.List;

/**
 * Says how to send liveness probes to an {@link PeerState#ABSENT} peer. The peer's agent may be unable to object to the
 * loss of its routes, so its kernel gets the chance to answer. A probe through the tunnel needs a route to the peer's
 * tunnel address. docs/internals/trust.md has the rules.
 *
 * <p>The agent adds that route when a machine answers at the node IP. It keeps the route from the start in three cases:
 * the pair used a tunnel that needs a trial, this host relays for the peer, or the peer's agent had already stopped
 * answering while its kernel still answered.
 *
 * @param peer the peer, with the subnets that had routes
 * @param indirect whether the traffic to the peer took a relay. An answer on the underlay is then ignored
 * @param keepsRoute whether the route to the tunnel address must stay all the time, because the peer may never answer
 *     on the underlay, or its carrier would need a new trial
 */
public record Absence(Peer peer, boolean indirect, boolean keepsRoute) {
    /** A peer is absent for at most this long, and then gone. Its IPsec keys outlast its routes for the same time. */
    static final Duration LIMIT = Duration.ofMinutes(10);

    /** The time between two liveness probes of one absent peer. */
    static final Duration PERIOD = Duration.ofSeconds(8);

    /**
     * At most this many peers are absent; further ones are gone at once. At the rate limit of five liveness probes a
     * second, each absent peer still gets three probes within {@link #LIMIT}.
     */
    static final int MAX_PEERS = 1000;

    /** Returns the peer with its tunnel addresses in place of its subnets: all that liveness probes need routed. */
    Peer addresses() {
        return peer.withLanRoutes(List.of())
                .withSubnets(peer.subnets().stream().map(Prefix::tunnelPrefix).toList());
    }
}
