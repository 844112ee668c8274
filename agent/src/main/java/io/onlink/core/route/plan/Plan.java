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
 * How this host reaches its peers. Each pass computes one. Routes, protections, probes, host checks, status and metrics
 * follow from it, and from the {@link Hop}s that are chosen among its ways.
 *
 * @param peers the ways to each peer, with one entry for each address family, IPv4 first
 * @param devices the links that the ways need, each with its carrier
 * @param kept the agent's routes, links and ports that are still in the kernel, and so still need protection
 * @param unreachable the prefixes that get a route of type {@code unreachable}, to keep them off the default route
 * @param guardRules what the packet guard has to check besides plain IPIP on the tunnel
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
     * The ways by which this host could reach a peer's IPv4 subnets, or its IPv6 subnets. One of them becomes the hop.
     *
     * @param peer the peer with only its subnets of that address family
     * @param ways the best way first; none if this node has no subnet of that family
     * @param sendsPlainText whether unencrypted packets of the peer must be accepted
     */
    public record Candidates(Peer peer, List<Way> ways, boolean sendsPlainText) {
        public Candidates(Peer peer, List<Way> ways) {
            this(peer, ways, !peer.requiresEncryption());
        }

        /** Returns the underlay addresses from which the peer may send: those of all ways, or else its node IP. */
        public List<Ipv4> endpoints() {
            return switch (ways.size()) {
                case 0 -> List.of(peer.nodeIp());
                case 1 -> List.of(ways.get(0).endpoint());
                default -> ways.stream().map(Way::endpoint).distinct().toList();
            };
        }
    }

    /** The agent's routes, links and UDP ports now in the kernel. Even obsolete ones need protection until deleted. */
    public record Leftovers(List<Route> routes, List<Device> devices, Set<Integer> ports) {
        static Leftovers of(Dump dump) {
            return new Leftovers(dump.table().all(), dump.devices(), dump.udpPorts());
        }
    }

    /** Computes the plan of a pass: asks each carrier for its way to each peer that gets routes. */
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
                    if (carried && ways.isEmpty()) {
                        // Nothing can hide this pair's packets, so the peer gets no route, and the guard refuses it.
                        continue;
                    }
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
                    peers.add(new Candidates(
                            ofFamily, ways, !peer.requiresEncryption() && !facts.refusesPlainText(peer.nodeIp())));
                }
            }
        }
        return new Plan(peers, devices, EMPTY.kept, unreachable, Set.of()).over(dump, carriers);
    }

    /** Chooses, for each peer and address family, the way that its routes will use; see {@link CarrierChoice}. */
    public List<Hop> hops(Carriers carriers, TunnelSettings settings, PathFacts facts, Dump dump) {
        return new CarrierChoice(carriers, settings, facts, new NeighbourProof(dump, settings))
                .hops(this, dump, dump.link(settings.tunnel()).map(Link::mtu).orElse(0));
    }

    /** Returns a copy that takes its {@link Leftovers} from this dump of the kernel, and has guard rules to match. */
    public Plan over(Dump dump, Carriers carriers) {
        Plan plan = new Plan(peers, devices, Leftovers.of(dump), unreachable, Set.of());
        return new Plan(peers, devices, plan.kept, unreachable, carriers.guardRules(plan));
    }

    /**
     * Returns a copy whose {@link Leftovers} have only these routes, so that other installed routes lose their
     * protection. The guard rules stay, because a peer may still send by a way that this host has stopped using.
     */
    public Plan keeping(List<Route> routes) {
        return new Plan(peers, devices, new Leftovers(routes, kept.devices, kept.ports), unreachable, guardRules);
    }

    /** Returns a copy without the ways to these hosts. */
    public Plan without(Set<NodeName> hosts) {
        List<Candidates> others =
                peers.stream().filter(to -> !hosts.contains(to.peer().name())).toList();
        return new Plan(others, devices, kept, unreachable, guardRules);
    }

    /** Returns the underlay addresses of other hosts to which a planned or installed route or link sends. */
    public Set<Ipv4> endpoints() {
        Set<Ipv4> endpoints = new HashSet<>();
        peers.forEach(peer -> endpoints.addAll(peer.endpoints()));
        kept.routes.forEach(route -> endpoints.add(route.gateway()));
        // The kernel sends its own packets through a link, such as router solicitations, until the link is deleted.
        kept.devices.forEach(device -> endpoints.add(device.remote()));
        endpoints.remove(Ipv4.ANY);
        return endpoints;
    }

    /** Returns the carriers' links that this plan needs or that are still in the kernel, each name once. */
    public Collection<Device> allDevices() {
        Map<String, Device> byName = new HashMap<>();
        Stream.concat(kept.devices.stream(), devices.keySet().stream()).forEach(one -> byName.put(one.name(), one));
        return byName.values();
    }

    /** Returns whether a planned link needs a UDP port for decapsulation, or the kernel still has one of ours. */
    public boolean hasUdpPort() {
        return !kept.ports.isEmpty() || !DevicePlan.ports(devices.keySet()).isEmpty();
    }
}
