package io.onlink.feature.path.probe;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.Hops;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Via;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Peers to probe. */
public final class Targets {
    private Targets() {}

    /** A peer behind the tunnel. */
    public static Target of(NodeName name, List<Ip> addresses, boolean alive, boolean routed, Ipv4 nodeIp, int mtu) {
        List<Prefix> subnets =
                List.of(Prefix.of(addresses.get(0), addresses.get(0).family().bits()));
        return new Target(Hops.ipip(new Peer(name, nodeIp, subnets, mtu, Set.of())), addresses, alive, routed, false);
    }

    /** The same peer with a way for each of these formats and links. The first one is in use. */
    static Target through(Target peer, Map<Integer, String> links) {
        List<Way> ways = new TreeMap<>(links)
                .entrySet().stream()
                        .map(link ->
                                Way.of(new Numbered(link.getKey()), peer.endpoint(), Via.peerLink(link.getValue())))
                        .toList();
        return new Target(new Hop(peer.hop().peer(), ways.get(0), ways, false, 0), peer.addresses(), true, true, false);
    }

    /** The same peer on the tunnel, which has the format 1. The format 2 on eth0 ranks above it. */
    static Target withDirectWay(Target peer) {
        Way tunnel = Way.of(new SharedIpip(), peer.endpoint(), Via.peerLink("tunl0"));
        Way direct = Way.of(new Numbered(2), peer.endpoint(), Via.peerLink("eth0"));
        return new Target(
                new Hop(peer.hop().peer(), tunnel, List.of(direct, tunnel), false, 0),
                peer.addresses(),
                true,
                true,
                false);
    }

    /** The same peer on a carrier whose headers have that many bytes. */
    static Target withOverhead(Target peer, int bytes) {
        Way way = Way.of(new Numbered(3, bytes), peer.endpoint(), Via.peerLink("ol-gre6"));
        return new Target(new Hop(peer.hop().peer(), way, List.of(way), false, 0), peer.addresses(), true, true, false);
    }

    private record Numbered(int id, int overhead) implements Carrier {
        Numbered(int id) {
            this(id, 20);
        }

        @Override
        public Format format() {
            return new Format(id, "ipip", overhead, Set.of(Family.IPV4), Optional.of(Outer.IPIP));
        }

        @Override
        public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
            return Optional.empty();
        }
    }
}
