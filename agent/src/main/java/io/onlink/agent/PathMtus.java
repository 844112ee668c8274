package io.onlink.agent;

import io.onlink.inet.Prefix;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.probe.Target;
import io.onlink.route.Dump;
import io.onlink.route.Link;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Connects the agent's loop and the prober: which peers to probe, and which MTU their routes get. */
public final class PathMtus {
    /** Without measurements every route has the tunnel's MTU. */
    public static final Function<NodeName, OptionalInt> TUNNEL_MTU = peer -> OptionalInt.of(0);

    private PathMtus() {}

    /** The peers to probe, and what a pass did with their routes. */
    public static List<Target> targets(PassReport report, MembershipSnapshot gossip) {
        ReconcileResult result = report.result();
        if (result == null) {
            return List.of();
        }
        Set<NodeName> alive = gossip.alive().stream().map(Advertisement::name).collect(Collectors.toSet());
        Set<NodeName> routed = report.routedPeers();
        return result.view().peers().stream()
                .map(peer -> new Target(
                        peer.name(),
                        peer.subnets().stream()
                                .map(subnet -> subnet.base().v4())
                                .toList(),
                        alive.contains(peer.name()),
                        routed.contains(peer.name()),
                        peer.nodeIp(),
                        peer.mtu()))
                .toList();
    }

    /** MTU of the tunnel in bytes, 0 if there is no tunnel. */
    public static int tunnelMtu(ReconcileResult result, String tunnel) {
        return result.dump().link(tunnel).map(Link::mtu).orElse(0);
    }

    /** Sets the MTU of each peer: the measured one or, until there is one, that of the existing route. */
    static PeerView withMtus(PeerView view, Dump dump, Function<NodeName, OptionalInt> measured) {
        Map<Prefix, Route> routes = new HashMap<>();
        dump.table().routes().stream().filter(Route::intact).forEach(route -> routes.put(route.dst(), route));
        List<Peer> peers = view.peers().stream()
                .map(peer -> peer.withMtu(measured.apply(peer.name()).orElseGet(() -> routeMtu(peer, routes))))
                .toList();
        return new PeerView(peers, view.rejections());
    }

    private static int routeMtu(Peer peer, Map<Prefix, Route> routes) {
        Route route = routes.get(peer.subnets().get(0));
        return route != null && route.gateway().equals(peer.nodeIp()) ? route.mtu() : 0;
    }
}
