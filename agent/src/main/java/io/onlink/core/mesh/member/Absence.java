package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import java.time.Duration;
import java.util.List;

/**
 * How an {@link PeerState#ABSENT} peer is asked. Its agent may be unable to object to the loss of its routes, so its kernel gets the chance.
 * The question needs a route to the peer's tunnel address. docs/internals/trust.md has the rules.
 *
 * <p>The agent adds that route when a machine answers at the node IP. It keeps the route from the start in three cases: the pair used
 * a tunnel that needs a trial, this host relays for the peer, or the peer's agent had already stopped answering while its kernel still
 * answered.
 *
 * @param peer with the subnets that had routes
 * @param indirect whether its traffic took a relay. An answer on the underlay then says nothing
 * @param keepsRoute whether it needs the route all the time, because its underlay may never answer, or its carrier would need a new trial
 */
public record Absence(Peer peer, boolean indirect, boolean keepsRoute) {
    /** How long a peer is absent. Its IPsec keys outlast its routes for as long. */
    static final Duration LIMIT = Duration.ofMinutes(10);

    /** The time between two questions to one host. */
    static final Duration PERIOD = Duration.ofSeconds(8);

    /** Further peers are gone at once. At five questions a second, each of these gets three. */
    static final int MAX_PEERS = 1000;

    /** The peer with only its tunnel addresses as subnets. */
    Peer addresses() {
        return peer.withLanRoutes(List.of())
                .withSubnets(peer.subnets().stream().map(Prefix::tunnelPrefix).toList());
    }
}
