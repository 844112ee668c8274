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
 * @param nodeIp the next hop of the routes to the peer
 * @param subnets the accepted subnets, ascending, not empty
 * @param mtu the path MTU through the tunnel, in bytes; 0 for the tunnel's own MTU
 * @param features the features that the peer advertises
 * @param tunnelMtu the MTU in bytes that the peer advertises; see {@link Attachment#mtu}
 * @param lanRoutes the destinations of this host's routes to the LANs whose gateway the peer is
 * @param isPublic whether the traffic with the peer may cross the internet
 * @param mode whether that traffic is encrypted
 */
public record Peer(
        NodeName name,
        Ipv4 nodeIp,
        List<Prefix> subnets,
        int mtu,
        Set<Feature> features,
        int tunnelMtu,
        List<Prefix> lanRoutes,
        SharedNat nat,
        boolean isPublic,
        PairMode mode) {
    /** Creates a peer that has no features, and whose path MTU is the tunnel's own MTU. */
    public Peer(NodeName name, Ipv4 nodeIp, List<Prefix> subnets) {
        this(name, nodeIp, subnets, 0, Set.of());
    }

    /** Creates an unencrypted peer without LAN routes and shared NAT, whose own tunnel MTU is unknown. */
    public Peer(NodeName name, Ipv4 nodeIp, List<Prefix> subnets, int mtu, Set<Feature> features) {
        this(name, nodeIp, subnets, mtu, features, 0, List.of(), SharedNat.NONE, false, PairMode.PLAIN);
    }

    public Peer {
        subnets = List.copyOf(subnets);
        features = Set.copyOf(features);
        lanRoutes = List.copyOf(lanRoutes);
    }

    /** Returns the peer that has sent {@code advert} and owns {@code subnets}, as the host {@code self} sees it. */
    public static Peer of(Advertisement advert, List<Prefix> subnets, Advertisement self) {
        boolean isPublic = PairMode.isPublic(self, advert);
        return new Peer(
                advert.name(),
                advert.nodeIp(),
                subnets,
                0,
                advert.features(),
                advert.attachment().mtu(),
                List.of(),
                SharedNat.between(self, advert),
                isPublic,
                PairMode.of(self, advert, isPublic));
    }

    /** Returns whether the pair's tunnel packets should travel in ESP. */
    public boolean wantsEsp() {
        return requiresEncryption() || (mode == PairMode.PREFER && features.contains(Feature.ENCRYPT));
    }

    public boolean requiresEncryption() {
        return mode == PairMode.REQUIRE;
    }

    /** Returns the peer's address for display. A peer in this host's private network does not count as behind NAT. */
    public HostAddress hostAddress() {
        return nat.there().map(ip -> HostAddress.behindNat(ip, subnets)).orElseGet(() -> HostAddress.of(nodeIp));
    }

    /** Returns the words that name the {@link #nodeIp} in a conflict message, such as "node IP 192.0.2.1". */
    public String describeNodeIp() {
        return nat.there().isPresent() ? "the placeholder of " + hostAddress() : "node IP " + nodeIp;
    }

    /** Returns a text that tells a user whose address {@link #nodeIp} is, and what happens to packets sent to it. */
    public String explainNodeIp() {
        return nat.there().isPresent()
                ? "the placeholder of " + name + ", which is behind NAT: packets to it are refused"
                : "the node IP of " + name + ": packets to it do not use the tunnel";
    }

    /** Returns the destinations of all routes to the peer. They are also the sources that the peer may send from. */
    public List<Prefix> destinations() {
        return lanRoutes.isEmpty()
                ? subnets
                : Stream.concat(subnets.stream(), lanRoutes.stream()).toList();
    }

    /**
     * Returns the overlay address to which the peer's name resolves: its bridge address, or else its tunnel address.
     * The result is empty if the peer has no subnet of this family.
     *
     * @param isProbed tests whether this host sends path probes to a subnet's tunnel address; such a subnet is
     *     preferred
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

    public Peer withMtu(int bytes) {
        return bytes == mtu
                ? this
                : new Peer(name, nodeIp, subnets, bytes, features, tunnelMtu, lanRoutes, nat, isPublic, mode);
    }

    /** Returns a copy with the subnets {@code others}, and without the LAN routes of an IP family that they lack. */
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
        return new Peer(name, nodeIp, own, mtu, features, tunnelMtu, carried, nat, isPublic, mode);
    }
}
