package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A peer in the {@link PeerIndex}.
 *
 * @param hops one for each family that both hosts have, IPv4 first; not empty
 * @param agent the advertisement of its running agent; empty while gossip does not hear that agent
 */
public record PeerEntry(List<Hop> hops, Optional<Advertisement> agent) {
    /** The peer with the subnets of its first family. */
    public Peer peer() {
        return hops.get(0).peer();
    }

    public NodeName name() {
        return peer().name();
    }

    public boolean has(Feature feature) {
        return peer().features().contains(feature);
    }

    /** Returns whether the way in use, for any address family, matches the predicate. */
    public boolean uses(Predicate<Way> way) {
        for (Hop hop : hops) {
            if (way.test(hop.way())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the plan has a WireGuard way to the peer, in use or not. */
    public boolean hasWireGuardWay() {
        for (Hop hop : hops) {
            for (Way way : hop.ways()) {
                if (way.wireGuard().isPresent()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether probes reach the peer's IPv4 tunnel address without a relay; {@code FAILS} if it has none. */
    public Trial direct(ProbeResults facts) {
        Hop first = hops.get(0);
        return first.family() != Family.IPV4
                        || first.way().isRelayed()
                        || peer().nat().needsRelay()
                ? Trial.FAILS
                : facts.inUse(name(), Family.IPV4);
    }

    /** Whether this is the tunnel address of one of the peer's subnets. */
    public boolean hasTunnelAddress(Ip address) {
        return hops.stream()
                .flatMap(hop -> hop.peer().subnets().stream())
                .anyMatch(subnet -> subnet.tunnelAddress().equals(address));
    }
}
