package io.onlink.core.route.plan;

import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prevents unencrypted packets from going to a stranger that has the private address of a neighbour, which is a peer in
 * this host's private network. A host behind shared NAT may move to another LAN, and many LANs use the same addresses.
 *
 * <p>A neighbour gets such packets only after a trial has passed. The installed route records that proof, so the proof
 * lasts while either agent is stopped. It ends when the neighbour's address changes, or when this host loses its link
 * or its node IP.
 */
final class NeighbourProof {
    private final Dump dump;
    private final boolean attached;

    /** The installed routes, indexed by the tunnel address of their destination. Null until the first use. */
    private @Nullable Map<Ip, Route> routes;

    NeighbourProof(Dump dump, TunnelSettings settings) {
        this.dump = dump;
        this.attached = LinkPlan.underlay(dump, settings)
                .filter(link -> link.up() && !dump.noCarrier().contains(link.name()))
                .isPresent();
    }

    /** Returns whether this host's node IP is on a link that is up and has a signal (no {@code NO-CARRIER}). */
    boolean isAttached() {
        return attached;
    }

    /**
     * Returns the peer's ways, without the dead end (the last way, which discards packets) if that is not needed. It is
     * not needed if an installed route proves the peer's address, or if another way uses the same link.
     */
    List<Way> needed(Peer peer, List<Way> ways) {
        Way last = ways.isEmpty() ? null : ways.get(ways.size() - 1);
        if (last == null || !last.carrier().isDeadEnd()) {
            return ways;
        }
        List<Way> others = ways.subList(0, ways.size() - 1);
        boolean spare = others.stream()
                .anyMatch(way -> way.via().link().equals(last.via().link()) || (isPlain(way) && holds(peer, way)));
        return spare ? List.copyOf(others) : ways;
    }

    /**
     * Returns the ways that cannot send plain text to a stranger at the peer's address: they use WireGuard, have an
     * installed route, or have a trial that {@code passes}. If no way qualifies, returns all, because one must be
     * chosen. That happens for an absent host, or if the kernel has refused a link.
     */
    List<Way> allowed(Peer peer, List<Way> ways, Predicate<Way> passes) {
        List<Way> safe = ways.stream()
                .filter(way -> !isPlain(way) || holds(peer, way) || (attached && passes.test(way)))
                .toList();
        return safe.isEmpty() ? ways : safe;
    }

    /** Returns whether the way may leak plain text. Only WireGuard is safe: ESP's policies fail when a host moves. */
    private static boolean isPlain(Way way) {
        return way.carrier().wireGuard().isEmpty();
    }

    private boolean holds(Peer peer, Way way) {
        return attached
                && peer.subnets().stream()
                        .map(subnet -> routes().get(subnet.tunnelAddress()))
                        .anyMatch(route -> route != null
                                && route.gateway().equals(way.endpoint())
                                && route.via().link().equals(way.via().link()));
    }

    private Map<Ip, Route> routes() {
        if (routes == null) {
            routes = new HashMap<>();
            for (Route route : dump.table().routes()) {
                if (route.intact()) {
                    routes.putIfAbsent(route.dst().tunnelAddress(), route);
                }
            }
        }
        return routes;
    }
}
