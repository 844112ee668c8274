package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How this host reaches its peers. Each pass computes one. Routes, protections, probes, host checks, status and
 * metrics follow from it, and from the {@link Hop}s that are chosen among its ways.
 *
 * @param peers one entry for each peer and family, IPv4 first
 * @param devices the links that the ways need
 * @param unreachable the destinations of the {@code UnreachableRoutes}
 * @param guardRules what the guard has to check besides plain IPIP on the tunnel
 */
public record Plan(
        List<Candidates> peers,
        Map<Device, Carrier> devices,
        Leftovers kept,
        Set<Prefix> unreachable,
        Set<GuardRule> guardRules) {
    public static final Plan EMPTY =
            new Plan(List.of(), Map.of(), new Leftovers(List.of(), List.of(), Set.of()), Set.of(), Set.of());

    /**
     * The ways to the subnets of one family of a peer.
     *
     * @param peer the peer with only its subnets of that family
     * @param ways the best way first; none if this node lacks the family
     */
    public record Candidates(Peer peer, List<Way> ways) {
        /** Returns the underlay addresses that the peer's packets may come from. It may send by any of the ways. */
        public List<Ipv4> endpoints() {
            return switch (ways.size()) {
                case 0 -> List.of(peer.nodeIp());
                case 1 -> List.of(ways.get(0).endpoint());
                default -> ways.stream().map(Way::endpoint).distinct().toList();
            };
        }
    }

    /** Our routes, links and UDP ports that are in the kernel, whether or not a peer or a carrier still wants them. */
    public record Leftovers(List<Route> routes, List<Device> devices, Set<Integer> ports) {
        static Leftovers of(Dump dump) {
            return new Leftovers(dump.table().all(), dump.devices(), dump.udpPorts());
        }
    }

    /** Computes the plan for the peers in the view, by asking each carrier for its way to each peer. */
    public static Plan of(
            Carriers carriers,
            TunnelSettings settings,
            PathFacts facts,
            PeerView view,
            Dump dump,
            Set<Prefix> unreachable) {
        Map<Device, Carrier> devices = new LinkedHashMap<>();
        carriers.list().forEach(carrier -> carrier.sharedDevice().ifPresent(device -> devices.put(device, carrier)));
        List<Peer> routed = view.routed();
        Set<Peer> absent = Set.copyOf(view.absent());
        PeerLinks links = new PeerLinks(routed, dump);
        NeighbourProof proof = new NeighbourProof(dump, settings);
        List<Candidates> peers = new ArrayList<>();
        for (Family family : Family.values()) {
            boolean carried = settings.subnet(family).isPresent();
            for (Peer peer : routed) {
                List<Prefix> subnets = family.among(peer.subnets());
                if (!subnets.isEmpty()) {
                    List<Way> ways = carried ? carriers.ways(peer, family, facts, links) : List.of();
                    if (!absent.isEmpty() && absent.contains(peer)) {
                        // An absent host gets no direct way: any router at its node IP would answer. The liveness probe
                        // is an absent neighbour's trial, so no dead end is needed.
                        ways = ways.stream()
                                .filter(way ->
                                        !way.isDirect() && !(way.carrier().isDeadEnd() && proof.isAttached()))
                                .toList();
                    }
                    Peer ofFamily = peer.withSubnets(subnets);
                    ways = proof.needed(ofFamily, ways);
                    ways.forEach(way -> way.device().ifPresent(device -> devices.put(device, way.carrier())));
                    peers.add(new Candidates(ofFamily, ways));
                }
            }
        }
        return new Plan(peers, devices, EMPTY.kept, unreachable, Set.of()).over(dump, carriers);
    }

    /** Returns the hop for each peer and family, as {@link CarrierChoice} chooses it. */
    public List<Hop> hops(Carriers carriers, TunnelSettings settings, PathFacts facts, Dump dump) {
        return new CarrierChoice(carriers, settings, facts, new NeighbourProof(dump, settings))
                .hops(this, dump, dump.link(settings.tunnel()).map(Link::mtu).orElse(0));
    }

    /** Returns a copy with the leftovers of this dump, and with guard rules for both the ways and the leftovers. */
    public Plan over(Dump dump, Carriers carriers) {
        Plan plan = new Plan(peers, devices, Leftovers.of(dump), unreachable, Set.of());
        return new Plan(peers, devices, plan.kept, unreachable, carriers.guardRules(plan));
    }

    /** Returns a copy with only these leftover routes. The guard rules stay: a peer may still send the old way. */
    public Plan keeping(List<Route> routes) {
        return new Plan(peers, devices, new Leftovers(routes, kept.devices, kept.ports), unreachable, guardRules);
    }

    /** Returns a copy without the ways to these hosts. */
    public Plan without(Set<NodeName> hosts) {
        List<Candidates> others =
                peers.stream().filter(to -> !hosts.contains(to.peer().name())).toList();
        return new Plan(others, devices, kept, unreachable, guardRules);
    }

    /** The addresses that this host has routes through or links to, or is about to. */
    public Set<Ipv4> endpoints() {
        Set<Ipv4> endpoints = new HashSet<>();
        peers.forEach(peer -> endpoints.addAll(peer.endpoints()));
        kept.routes.forEach(route -> endpoints.add(route.gateway()));
        // The kernel sends its own packets through a link, such as router solicitations, until the link is deleted.
        kept.devices.forEach(device -> endpoints.add(device.remote()));
        endpoints.remove(Ipv4.ANY);
        return endpoints;
    }

    /** The links of carriers that are wanted or left over. */
    public Collection<Device> allDevices() {
        Map<String, Device> byName = new HashMap<>();
        Stream.concat(kept.devices.stream(), devices.keySet().stream()).forEach(one -> byName.put(one.name(), one));
        return byName.values();
    }

    /** Returns whether a carrier needs a UDP port, or one of our ports is still open in the kernel. */
    public boolean hasUdpPort() {
        return !kept.ports.isEmpty() || !DevicePlan.ports(devices.keySet()).isEmpty();
    }
}
