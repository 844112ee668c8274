package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the mesh sends and receives on this host. The firewall must let it pass.
 *
 * @param underlay the link to the peers
 * @param workloads the link with the workloads of the node's subnet
 * @param nodeIp this node's IP
 * @param gossipPort this node's gossip port; the peers usually have the same
 * @param subnets this node's subnets; the first of each family is checked
 * @param peers some peers
 * @param resolver the address at which workloads reach the name server, if there is one
 * @param dhcp whether they get addresses from it
 */
public record MeshTraffic(
        Device underlay,
        Device workloads,
        Ipv4 nodeIp,
        int gossipPort,
        List<Prefix> subnets,
        List<Remote> peers,
        Optional<Ipv4> resolver,
        boolean dhcp) {
    private static final int DNS = 53;
    private static final int DHCP = 67;

    /** The name and index of a link. */
    public record Device(String name, int index) {
        /** A link that is not known. */
        public static final Device UNKNOWN = new Device("", 0);

        /** No link: packets to this host have no output link. */
        static final Device NONE = new Device("", -1);
    }

    /**
     * A peer.
     *
     * @param node its node IP, as a /32
     * @param subnet one of its subnets
     * @param link the link of the route to that subnet
     * @param outers the packets that it exchanges with this host in the underlay
     * @param heard those of them that are known to arrive
     */
    public record Remote(Prefix node, Prefix subnet, Device link, List<Outer> outers, List<Outer> heard) {}

    /** A port of this host. With {@code inside}, its packets arrive through the tunnel. */
    public record Port(int number, boolean tcp, boolean inside) {}

    public MeshTraffic {
        subnets = List.copyOf(subnets);
        peers = List.copyOf(peers);
    }

    /** Without a name server. */
    public MeshTraffic(
            Device underlay, Device workloads, Ipv4 nodeIp, int gossipPort, List<Prefix> subnets, List<Remote> peers) {
        this(underlay, workloads, nodeIp, gossipPort, subnets, peers, Optional.empty(), false);
    }

    /** One packet of each kind for each peer. */
    List<MeshPacket> packets() {
        Prefix own = Prefix.of(nodeIp, 32);
        List<MeshPacket> packets = new ArrayList<>();
        for (Remote peer : peers) {
            for (int protocol : List.of(MeshPacket.UDP, MeshPacket.TCP)) {
                packets.add(in(Way.GOSSIP_IN, protocol, gossipPort, peer.node, own, false));
                packets.add(out(Way.GOSSIP_OUT, protocol, gossipPort, own, peer.node));
            }
            Optional<Prefix> local =
                    peer.subnet.family().among(subnets).stream().findFirst();
            if (local.isEmpty()) {
                continue;
            }
            for (Outer outer : peer.outers) {
                packets.add(
                        in(Way.FROM_PEER, outer.protocol(), outer.port(), peer.node, own, peer.heard.contains(outer)));
                packets.add(out(Way.TO_PEER, outer.protocol(), outer.port(), own, peer.node));
            }
            packets.add(forwarded(Way.TO_SUBNET, peer.link, workloads, peer.subnet, local.get()));
            packets.add(forwarded(Way.FROM_SUBNET, workloads, peer.link, local.get(), peer.subnet));
            packets.add(forwarded(Way.SUBNET_SOURCE, Device.NONE, peer.link, local.get(), peer.subnet));
        }
        resolver.ifPresent(address ->
                Family.IPV4.among(subnets).stream().limit(1).forEach(local -> addQueries(address, local, packets)));
        return packets;
    }

    /** Returns the packet that the first peer sends to this port. */
    Optional<MeshPacket> packet(Port port) {
        int protocol = port.tcp ? MeshPacket.TCP : MeshPacket.UDP;
        Remote peer = peers.get(0);
        if (!port.inside) {
            return Optional.of(in(Way.TO_PORT, protocol, port.number, peer.node, Prefix.of(nodeIp, 32), false));
        }
        return Family.IPV4.among(subnets).stream()
                .filter(any -> !peer.link.name().isEmpty())
                .findFirst()
                .map(local -> new MeshPacket(
                        Way.TO_PORT, protocol, port.number, peer.link, Device.NONE, peer.subnet, local, false, false));
    }

    private void addQueries(Ipv4 address, Prefix local, List<MeshPacket> packets) {
        peers.stream()
                .filter(peer -> peer.subnet.family() == Family.IPV4)
                .forEach(peer -> packets.add(query(DNS, peer.link, peer.subnet, local.tunnelAddress())));
        packets.add(query(DNS, workloads, local, address));
        if (dhcp) {
            packets.add(query(DHCP, workloads, Prefix.of(Ipv4.ANY, 32), new Ipv4(-1)));
        }
        packets.removeIf(packet ->
                packet.way() == Way.TO_RESOLVER && packet.input().name().isEmpty());
    }

    private static MeshPacket query(int port, Device input, Prefix from, Ip to) {
        return new MeshPacket(
                Way.TO_RESOLVER, MeshPacket.UDP, port, input, Device.NONE, from, Prefix.of(to, 32), false, false);
    }

    private MeshPacket in(Way way, int protocol, int port, Prefix from, Prefix to, boolean heard) {
        return new MeshPacket(way, protocol, port, underlay, Device.NONE, from, to, heard, false);
    }

    private MeshPacket out(Way way, int protocol, int port, Prefix from, Prefix to) {
        return new MeshPacket(way, protocol, port, Device.NONE, underlay, from, to, false, false);
    }

    private static MeshPacket forwarded(Way way, Device input, Device output, Prefix from, Prefix to) {
        return new MeshPacket(way, MeshPacket.TCP, 0, input, output, from, to, false, false);
    }
}
