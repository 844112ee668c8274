package io.onlink.agent;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.route.Dump;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Routes that the previous run left in the kernel. They stay unchanged until the view of the mesh is complete. */
record AdoptedRoutes(Map<Prefix, Ipv4> gateways) {
    /**
     * Finds them in the kernel's dump.
     *
     * @param claimed subnets that a member has claimed since this run started: their routes are this run's own
     */
    static AdoptedRoutes of(Dump dump, Set<Prefix> claimed) {
        AdoptedRoutes adopted = new AdoptedRoutes(new HashMap<>());
        dump.table().routes().stream()
                .filter(route -> !claimed.contains(route.dst()))
                .forEach(route -> adopted.gateways.put(route.dst(), route.gateway()));
        return adopted;
    }

    /** The number of hosts that they lead to. */
    int hosts() {
        return Set.copyOf(gateways.values()).size();
    }

    /** Removes peers that claim a subnet which is routed to another host: its owner may not have joined yet. */
    PeerView withoutConflicts(PeerView view) {
        List<Peer> peers = view.peers().stream()
                .filter(peer -> peer.subnets().stream()
                        .map(gateways::get)
                        .allMatch(gateway -> gateway == null || gateway.equals(peer.nodeIp())))
                .toList();
        return new PeerView(peers, view.rejections(), view.lans());
    }
}
