package io.onlink.feature.hostcheck.firewall;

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
 */
public record MeshTraffic(
        Device underlay, Device workloads, Ipv4 nodeIp, int gossipPort, List<Prefix> subnets, List<Remote> peers) {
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

    public MeshTraffic {
        subnets = List.copyOf(subnets);
        peers = List.copyOf(peers);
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
        return packets;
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
