package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import java.time.Duration;
import java.util.List;

/**
 * Says how to send liveness probes to an {@link PeerState#ABSENT} peer. Its agent may be unable to object to the loss
 * of its routes, so its kernel gets the chance to answer. docs/internals/trust.md has the rules.
 *
 * <p>A probe through the tunnel needs a route to the peer's tunnel address. Normally, that route exists only while the
 * peer answers on the underlay. It always exists if the peer answered through the tunnel while it was silent.
 *
 * @param peer the peer, with the subnets that had routes
 * @param indirect whether the traffic to the peer took a relay. An answer on the underlay is then ignored
 * @param keepsRoute whether the route to the tunnel address must exist even without an answer on the underlay. That is
 *     so if this host relays for the peer, or if the peer's carrier would need a new trial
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

    /** Returns the peer with its tunnel addresses in place of its subnets. A liveness probe needs only those routes. */
    Peer addresses() {
        return peer.withLanRoutes(List.of())
                .withSubnets(peer.subnets().stream().map(Prefix::tunnelPrefix).toList());
    }
}
