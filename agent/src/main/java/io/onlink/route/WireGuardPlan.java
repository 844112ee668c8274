package io.onlink.route;

import io.onlink.inet.Prefix;
import io.onlink.mesh.key.WireGuardKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes the changes that give the WireGuard links their keys, ports and peers. */
final class WireGuardPlan {
    /**
     * Changes that delete WireGuard peers.
     *
     * @param now for nodes that have left, or lost a prefix
     * @param later for members, which may still send there
     */
    record Deletions(List<Change> now, List<Change> later) {}

    private WireGuardPlan() {}

    /** The changes that the plan's ways need, for the links that exist. */
    static List<Change> configure(Dump dump, Plan plan) {
        List<Change> changes = new ArrayList<>();
        plan.devices()
                .forEach((device, carrier) -> carrier.wireGuard()
                        .ifPresent(wanted -> dump.link(device.name())
                                .filter(link -> link.tunnel().device().equals(Optional.of(device)))
                                .ifPresent(link -> configure(
                                        link, wanted, peers(plan, link.name()).values(), changes))));
        return changes;
    }

    private static void configure(
            Link link, Carrier.WireGuard wanted, Collection<WireGuardPeer> peers, List<Change> changes) {
        WireGuardState state = link.tunnel().wireGuard();
        if (!state.key().equals(Optional.of(wanted.keys().key())) || state.port() != wanted.port()) {
            changes.add(new Change.SetWireGuard(link.name(), wanted));
        }
        Map<WireGuardKey, WireGuardPeer> installed = new HashMap<>();
        state.peers().forEach(peer -> installed.put(peer.key(), peer));
        for (WireGuardPeer peer : peers) {
            WireGuardPeer there = installed.get(peer.key());
            if (there == null || !there.allowed().equals(peer.allowed())) {
                boolean replace = there != null && !peer.allowed().containsAll(there.allowed());
                changes.add(new Change.SetWireGuardPeer(link.name(), peer, replace));
            } else if (peer.endpoint().isPresent() && !peer.endpoint().equals(there.endpoint())) {
                changes.add(new Change.SetWireGuardEndpoint(
                        link.name(), peer.key(), peer.endpoint().get()));
            }
        }
    }

    /**
     * The changes that delete the peers that no way needs.
     *
     * @param remaining our routes that stay although no peer wants them; they keep their WireGuard peers
     */
    static Deletions delete(Dump dump, Plan plan, List<Route> remaining) {
        Deletions changes = new Deletions(new ArrayList<>(), new ArrayList<>());
        for (Link link : dump.links()) {
            List<WireGuardPeer> installed = link.tunnel().wireGuard().peers();
            if (installed.isEmpty()) {
                continue;
            }
            Set<WireGuardKey> wanted = peers(plan, link.name()).keySet();
            Set<Prefix> routed = remaining.stream()
                    .filter(route -> route.via().link().equals(link.name()))
                    .map(Route::dst)
                    .collect(Collectors.toSet());
            installed.stream()
                    .filter(peer -> !wanted.contains(peer.key()) && Collections.disjoint(routed, peer.allowed()))
                    .forEach(peer -> (isMember(peer, plan) ? changes.later : changes.now)
                            .add(new Change.DeleteWireGuardPeer(link.name(), peer.key())));
        }
        return changes;
    }

    /** Whether the node at its endpoint still has all its prefixes. */
    private static boolean isMember(WireGuardPeer peer, Plan plan) {
        Set<Prefix> owned = plan.peers().stream()
                .map(Plan.Candidates::peer)
                .filter(node -> peer.endpoint()
                        .filter(at -> at.address().equals(node.nodeIp()))
                        .isPresent())
                .flatMap(node -> node.destinations().stream())
                .collect(Collectors.toSet());
        return !owned.isEmpty() && owned.containsAll(peer.allowed());
    }

    /** One peer for both families of a node. */
    private static Map<WireGuardKey, WireGuardPeer> peers(Plan plan, String link) {
        Map<WireGuardKey, WireGuardPeer> peers = new LinkedHashMap<>();
        for (Plan.Candidates to : plan.peers()) {
            for (Way way : to.ways()) {
                way.wireGuard()
                        .filter(any -> way.via().link().equals(link))
                        .ifPresent(remote -> peers.computeIfAbsent(
                                        remote.key(), key -> new WireGuardPeer(key, remote.endpoint(), new HashSet<>()))
                                .allowed()
                                .addAll(to.peer().destinations()));
            }
        }
        return peers;
    }
}
