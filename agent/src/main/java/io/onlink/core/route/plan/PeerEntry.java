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
 * One peer after a pass: how packets reach it, and what its agent advertises.
 *
 * @param hops one for each address family that both hosts have, IPv4 first; not empty
 * @param agent the advertisement of its running agent; empty while gossip does not hear that agent
 */
public record PeerEntry(List<Hop> hops, Optional<Advertisement> agent) {
    /** Returns the peer with only its IPv4 subnets, or with its IPv6 subnets if the two hosts share no IPv4. */
    public Peer peer() {
        return hops.get(0).peer();
    }

    public NodeName name() {
        return peer().name();
    }

    public boolean has(Feature feature) {
        return peer().features().contains(feature);
    }

    /** Returns whether the way in use to the peer matches the predicate, for at least one address family. */
    public boolean uses(Predicate<Way> way) {
        for (Hop hop : hops) {
            if (way.test(hop.way())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether one of the usable ways to the peer goes through WireGuard, whether it is in use or not. */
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

    /** Returns the result of the IPv4 probes to the peer; {@code FAILS} if it uses or needs a relay, or lacks IPv4. */
    public Trial direct(ProbeResults facts) {
        Hop first = hops.get(0);
        return first.family() != Family.IPV4
                        || first.way().isRelayed()
                        || peer().nat().needsRelay()
                ? Trial.FAILS
                : facts.inUse(name(), Family.IPV4);
    }

    /** Returns whether {@code address} is the peer's tunnel address in one of its subnets. */
    public boolean hasTunnelAddress(Ip address) {
        return hops.stream()
                .flatMap(hop -> hop.peer().subnets().stream())
                .anyMatch(subnet -> subnet.tunnelAddress().equals(address));
    }
}
