package io.onlink.feature.hostcheck.firewall;

import static io.onlink.linux.model.Device.RELAY_PORT;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.feature.hostcheck.firewall.MeshPacket.Ports;
import io.onlink.feature.hostcheck.firewall.MeshPacket.State;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.Collections;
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
    private static final int DHCP_CLIENT = 68;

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
     * @param ports the ports besides that of gossip on which the peer depends now
     * @param nic the link of the route to its node IP; if it is unknown, the underlay stands in
     */
    public record Remote(
            Prefix node,
            Prefix subnet,
            Device link,
            List<Outer> outers,
            List<Outer> heard,
            List<Port> ports,
            Device nic) {
        public Remote(Prefix node, Prefix subnet, Device link, List<Outer> outers, List<Outer> heard) {
            this(node, subnet, link, outers, heard, List.of(), Device.UNKNOWN);
        }
    }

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
        List<MeshPacket> packets = new ArrayList<>();
        for (Remote peer : peers) {
            MeshPacket datagram = fromPeer(Way.GOSSIP_IN, MeshPacket.UDP, Ports.both(gossipPort), peer);
            Collections.addAll(packets, datagram, datagram.mirrored());
            addBothEnds(fromPeer(Way.GOSSIP_IN, MeshPacket.TCP, Ports.to(gossipPort), peer), packets);
            Prefix local = subnet(peer.subnet.family()).orElse(null);
            if (local == null) {
                continue;
            }
            for (Outer outer : peer.outers) {
                MeshPacket arriving = fromPeer(Way.FROM_PEER, outer.protocol(), udp(outer.port()), peer);
                Collections.addAll(packets, arriving.heard(peer.heard.contains(outer)), arriving.mirrored());
            }
            peer.ports.forEach(port -> packets.addAll(packets(port, peer)));
            Ports any = Ports.to(0);
            MeshPacket inner =
                    new MeshPacket(Way.TO_SUBNET, MeshPacket.TCP, any, peer.link, workloads, peer.subnet, local);
            Collections.addAll(packets, inner, inner.mirrored());
            packets.add(
                    new MeshPacket(Way.SUBNET_SOURCE, MeshPacket.TCP, any, workloads, peer.link, local, peer.subnet));
        }
        resolver.ifPresent(address -> subnet(Family.IPV4).ifPresent(local -> addQueries(address, local, packets)));
        return packets;
    }

    /** Returns the packets that this port exchanges with a peer, in both directions. */
    List<MeshPacket> packets(Port port, Remote peer) {
        int protocol = port.tcp ? MeshPacket.TCP : MeshPacket.UDP;
        Ports ports = port.tcp ? Ports.to(port.number) : udp(port.number);
        Optional<MeshPacket> request = port.inside
                ? subnet(peer.subnet.family())
                        .map(local -> new MeshPacket(
                                Way.TO_PORT, protocol, ports, peer.link, Device.NONE, peer.subnet, host(local)))
                : Optional.of(fromPeer(Way.TO_PORT, protocol, ports, peer));
        // A relay chooses the port to which the ends send.
        return request.map(in -> List.of(
                        in,
                        port.tcp
                                ? in.answer()
                                : port.number == RELAY_PORT ? in.answer().with(State.NEW) : in.mirrored()))
                .orElse(List.of());
    }

    private Optional<Prefix> subnet(Family family) {
        return family.among(subnets).stream().findFirst();
    }

    private static Prefix host(Prefix subnet) {
        return Prefix.of(subnet.tunnelAddress(), subnet.family().bits());
    }

    private static Ports udp(int port) {
        return port == Outer.FOU.port() || port == RELAY_PORT ? Ports.to(port) : Ports.both(port);
    }

    private MeshPacket fromPeer(Way way, int protocol, Ports ports, Remote peer) {
        Device nic = peer.nic.equals(Device.UNKNOWN) ? underlay : peer.nic;
        return new MeshPacket(way, protocol, ports, nic, Device.NONE, peer.node, Prefix.of(nodeIp, 32));
    }

    /** Adds the packets of a service of which each host is both server and client. */
    private static void addBothEnds(MeshPacket request, List<MeshPacket> packets) {
        MeshPacket own = request.mirrored();
        Collections.addAll(packets, request, own, request.answer(), own.answer());
    }

    private void addQueries(Ipv4 address, Prefix local, List<MeshPacket> packets) {
        for (Remote peer : peers) {
            if (peer.subnet.family() == Family.IPV4 && !peer.link.name().isEmpty()) {
                addBothEnds(query(Ports.to(DNS), peer.link, peer.subnet, host(local)), packets);
            }
        }
        if (workloads.name().isEmpty()) {
            return;
        }
        MeshPacket query = query(Ports.to(DNS), workloads, local, Prefix.of(address, 32));
        Collections.addAll(packets, query, query.answer());
        if (dhcp) {
            // Connection tracking relates no answer to a broadcast.
            Ports ports = new Ports(DHCP_CLIENT, DHCP, false);
            packets.add(query(ports, workloads, Prefix.of(Ipv4.ANY, 32), Prefix.of(new Ipv4(-1), 32)));
            packets.add(query(ports, workloads, local, local).answer().with(State.NEW));
        }
    }

    private static MeshPacket query(Ports ports, Device input, Prefix from, Prefix to) {
        return new MeshPacket(Way.TO_RESOLVER, MeshPacket.UDP, ports, input, Device.NONE, from, to);
    }
}
