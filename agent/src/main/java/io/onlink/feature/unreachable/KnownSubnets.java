package io.onlink.feature.unreachable;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.claim.PeerView;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This class remembers the subnets of all peers that this host has had routes to, including peers that are gone or have
 * left. It is not thread-safe.
 */
public final class KnownSubnets {
    /**
     * At most this many subnets of former peers are remembered. Beyond that, the subnets whose routes ended first are
     * forgotten.
     */
    private static final int MAX_LOST = PeerView.MAX_MEMBERS;

    private final Set<Prefix> lost;

    /**
     * At most this many subnets of former peers are remembered. This limit exceeds {@link #MAX_LOST} if the agent knew
     * more subnets before its restart, because all those subnets count as subnets of former peers at first.
     */
    private final int maxLost;

    /**
     * This map has the peer that last owned each subnet. A subnet that is no longer routed to a peer normally keeps a
     * route of type "unreachable", but is forgotten and loses that route once its owner advertises only other subnets.
     * LANs behind peers are not in this map and so keep that route, because a peer that stops advertising a LAN may
     * only have lost its link to that LAN.
     */
    private final Map<Prefix, NodeName> owners = new HashMap<>();

    /**
     * These underlay addresses of peers lie inside a LAN that was routed through the mesh. No route of type
     * "unreachable" may cover them, or a disconnected peer in that LAN could not rejoin.
     */
    private final NavigableSet<Ip> nodesInLans = new TreeSet<>();

    private Set<Prefix> routed = new LinkedHashSet<>();

    /** The set {@link #routed} was computed from this list of peers. It is computed again only if the list changes. */
    private @Nullable PeerView last;

    /** Starts with the peers' subnets that the agent knew before its restart, ordered from oldest to newest. */
    public KnownSubnets(Collection<Prefix> earlier) {
        lost = new LinkedHashSet<>(earlier);
        maxLost = Math.max(MAX_LOST, lost.size());
    }

    /**
     * Adds the subnets of the peers in {@code view} to the subnets that this object remembers as candidates for routes
     * of type "unreachable". A subnet that is no longer routed to a peer is forgotten if its owner now advertises only
     * other subnets, or if an "unreachable" route to it would block a network or address that is in use.
     *
     * @param networks this host's own subnets and connected networks
     * @param underlay addresses that must stay reachable without the mesh
     * @return the subnets that this host no longer routes to, the oldest first, and then those that it routes to
     */
    public List<Prefix> update(PeerView view, Set<Prefix> networks, NavigableSet<Ip> underlay) {
        follow(view);
        if (!nodesInLans.isEmpty()) {
            List<Prefix> parts = lost.stream()
                    .flatMap(subnet -> subnet.without(nodesInLans).stream())
                    .toList();
            lost.clear();
            lost.addAll(parts);
        }
        lost.removeIf(subnet -> subnet.isWithin(routed)
                || subnet.isWithin(networks)
                || !underlay.subSet(subnet.base(), true, subnet.last(), true).isEmpty());
        lost.stream().limit(Math.max(0, lost.size() - maxLost)).toList().forEach(lost::remove);
        return Stream.concat(lost.stream(), routed.stream()).toList();
    }

    /** Records that this host now routes to the subnets of the peers in {@code view}, and to no other subnets. */
    void follow(PeerView view) {
        if (view.equals(last)) {
            return;
        }
        last = view;
        Set<NodeName> present = new HashSet<>();
        lost.addAll(routed);
        routed = new LinkedHashSet<>();
        for (Peer peer : view.peers()) {
            for (Prefix subnet : peer.subnets()) {
                present.add(peer.name());
                owners.put(subnet, peer.name());
            }
            routed.addAll(peer.destinations());
            if (view.lans().stream()
                    .anyMatch(lan -> lan.use() == Lan.Use.ROUTED && lan.prefix().contains(peer.nodeIp()))) {
                nodesInLans.add(peer.nodeIp());
            }
        }
        Set<Prefix> refused = new HashSet<>();
        view.rejections().forEach(rejection -> refused.addAll(rejection.subnets()));
        lost.removeIf(subnet -> present.contains(owners.get(subnet)) && !refused.contains(subnet));
        owners.keySet().removeIf(subnet -> !routed.contains(subnet) && !lost.contains(subnet));
    }

    /** Records that, according to the files in the state directory, {@code owner} last owned {@code subnet}. */
    void wasOf(Prefix subnet, NodeName owner) {
        owners.put(subnet, owner);
    }

    /** Returns the remembered subnets and LANs that this host no longer routes to through a peer. */
    Stream<Prefix> lost() {
        return lost.stream();
    }
}
