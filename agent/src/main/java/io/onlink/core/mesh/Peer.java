package io.onlink.core.mesh;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Another node with at least one accepted subnet, to which this host has routes.
 *
 * @param name its name
 * @param nodeIp the gateway of its routes
 * @param subnets the accepted subnets, ascending, not empty
 * @param mtu path MTU through the tunnel, in bytes; 0 for the tunnel's own MTU
 * @param features what it advertises
 * @param tunnelMtu the MTU of its own tunnel in bytes; 0 if it does not tell
 * @param lanRoutes the destinations by which this host routes {@code Lan}s to it
 */
public record Peer(
        NodeName name,
        Ipv4 nodeIp,
        List<Prefix> subnets,
        int mtu,
        Set<Feature> features,
        int tunnelMtu,
        List<Prefix> lanRoutes,
        SharedNat nat) {
    /** A peer with the tunnel's own MTU and no features. */
    public Peer(NodeName name, Ipv4 nodeIp, List<Prefix> subnets) {
        this(name, nodeIp, subnets, 0, Set.of());
    }

    /** A peer without an {@link Attachment}. */
    public Peer(NodeName name, Ipv4 nodeIp, List<Prefix> subnets, int mtu, Set<Feature> features) {
        this(name, nodeIp, subnets, mtu, features, 0, List.of(), SharedNat.NONE);
    }

    public Peer {
        subnets = List.copyOf(subnets);
        features = Set.copyOf(features);
        lanRoutes = List.copyOf(lanRoutes);
    }

    /** Returns the peer that has sent {@code advert} and owns {@code subnets}, as the host {@code self} sees it. */
    public static Peer of(Advertisement advert, List<Prefix> subnets, Advertisement self) {
        return new Peer(
                advert.name(),
                advert.nodeIp(),
                subnets,
                0,
                advert.features(),
                advert.attachment().mtu(),
                List.of(),
                SharedNat.between(self, advert));
    }

    /** A neighbour counts as not behind NAT, because this host reaches it at its private address. */
    public HostAddress hostAddress() {
        return nat.there().map(ip -> HostAddress.behindNat(ip, subnets)).orElseGet(() -> HostAddress.of(nodeIp));
    }

    /** See {@link Advertisement#describeNodeIp}. */
    public String describeNodeIp() {
        return nat.there().isPresent() ? "the placeholder of " + hostAddress() : "node IP " + nodeIp;
    }

    /** What becomes of packets to its {@link #nodeIp}, for a person who has found that address in a route. */
    public String explainNodeIp() {
        return nat.there().isPresent()
                ? "the placeholder of " + name + ", which is behind NAT: packets to it are refused"
                : "the node IP of " + name + ": packets to it do not use the tunnel";
    }

    /** The destinations of all routes to it. They are also the sources that it may send from. */
    public List<Prefix> destinations() {
        return lanRoutes.isEmpty()
                ? subnets
                : Stream.concat(subnets.stream(), lanRoutes.stream()).toList();
    }

    /**
     * The address at which the host itself answers: that of its bridge, or else that of its tunnel. It is always in one of its subnets.
     *
     * @param isProbed says which of several subnets has the tunnel address
     */
    public Optional<Ip> address(Family family, Predicate<Ip> isProbed) {
        Prefix chosen = null;
        for (Prefix subnet : subnets) {
            if (subnet.family() == family && (chosen == null || isProbed.test(subnet.tunnelAddress()))) {
                chosen = subnet;
            }
        }
        return Optional.ofNullable(chosen)
                .map(subnet -> features.contains(Feature.BRIDGE) ? subnet.firstHost() : subnet.tunnelAddress());
    }

    /** The same peer with another path MTU. */
    public Peer withMtu(int bytes) {
        return bytes == mtu ? this : new Peer(name, nodeIp, subnets, bytes, features, tunnelMtu, lanRoutes, nat);
    }

    /** The same peer with other subnets, and with the LAN routes of their families only. */
    public Peer withSubnets(List<Prefix> others) {
        return others.equals(subnets) ? this : with(others, lanRoutes);
    }

    public Peer withLanRoutes(List<Prefix> routes) {
        return with(subnets, routes);
    }

    private Peer with(List<Prefix> own, List<Prefix> routes) {
        List<Prefix> carried = routes.stream()
                .filter(route -> !route.family().among(own).isEmpty())
                .toList();
        return new Peer(name, nodeIp, own, mtu, features, tunnelMtu, carried, nat);
    }
}
