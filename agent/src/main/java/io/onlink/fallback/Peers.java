package io.onlink.fallback;

import io.onlink.inet.Family;
import io.onlink.inet.Ip;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.route.Hop;
import io.onlink.route.PathFacts;
import io.onlink.route.Trial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The peers after a pass of the loop. */
final class Peers {
    static final Peers NONE = new Peers(List.of(), List.of());

    private final Map<NodeName, Entry> byName = new LinkedHashMap<>();
    private final Map<Long, Entry> byBoot = new HashMap<>();
    private final Map<Ip, Entry> byAddress = new HashMap<>();

    /**
     * A peer.
     *
     * @param hops one for each family, IPv4 first
     * @param agent empty while gossip does not hear it
     */
    record Entry(List<Hop> hops, Optional<Advertisement> agent) {
        Peer peer() {
            return hops.get(0).peer();
        }

        NodeName name() {
            return peer().name();
        }

        boolean has(Feature feature) {
            return peer().features().contains(feature);
        }

        /** Whether the traffic of a family uses this link. */
        boolean uses(String link) {
            return hops.stream().anyMatch(hop -> hop.way().via().link().equals(link));
        }

        /** Whether the plan has a WireGuard way to it, in use or not. */
        boolean hasWireGuardWay() {
            return hops.stream()
                    .flatMap(hop -> hop.ways().stream())
                    .anyMatch(way -> way.wireGuard().isPresent());
        }

        /** The result of probes to its IPv4 tunnel address. They fail if they need a relay, or if there is no such address. */
        Trial direct(PathFacts facts) {
            Hop first = hops.get(0);
            return first.family() != Family.IPV4 || first.way().isRelayed()
                    ? Trial.FAILS
                    : facts.inUse(name(), Family.IPV4);
        }
    }

    Peers(List<Hop> hops, List<Advertisement> alive) {
        Map<NodeName, List<Advertisement>> runs = alive.stream().collect(Collectors.groupingBy(Advertisement::name));
        for (Hop hop : hops) {
            Entry entry = byName.computeIfAbsent(
                    hop.peer().name(),
                    name -> new Entry(
                            new ArrayList<>(1),
                            runs.getOrDefault(name, List.of()).stream()
                                    .filter(run ->
                                            run.nodeIp().equals(hop.peer().nodeIp()))
                                    .reduce((one, other) -> other.supersedes(one) ? other : one)));
            entry.hops.add(hop);
            entry.agent.ifPresent(run -> byBoot.put(run.boot(), entry));
            hop.peer().subnets().forEach(subnet -> byAddress.put(subnet.tunnelAddress(), entry));
        }
    }

    Collection<Entry> all() {
        return byName.values();
    }

    boolean has(NodeName name) {
        return byName.containsKey(name);
    }

    Optional<Entry> withBoot(long boot) {
        return Optional.ofNullable(byBoot.get(boot));
    }

    /** The peer that may have this tunnel address. */
    Optional<Entry> at(Ipv4 address) {
        return Optional.ofNullable(byAddress.get(address));
    }
}
