package io.onlink.core.route;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import io.onlink.core.mesh.member.LivenessTiming;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.WireGuardPeer;
import io.onlink.linux.model.WireGuardState;
import java.util.ArrayList;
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
     * The changes that delete unused WireGuard peers, by urgency.
     *
     * @param now to apply at once: the node has left the mesh, or has lost a subnet that its WireGuard peer allows
     * @param later to apply after a delay, for members that may still send through WireGuard
     */
    record Deletions(List<Change> now, List<Change> later) {}

    private static final int KEEPALIVE_SECONDS = (int) LivenessTiming.KEEPALIVE.toSeconds();

    private WireGuardPlan() {}

    /**
     * Returns the changes that give the existing WireGuard links the keys, ports and peers that the plan needs.
     *
     * @param stuck the peers to delete and add again
     */
    static List<Change> configure(Dump dump, Plan plan, Set<Change.DeleteWireGuardPeer> stuck) {
        List<Change> changes = new ArrayList<>();
        plan.devices()
                .forEach((device, carrier) -> carrier.wireGuard()
                        .ifPresent(wanted -> dump.link(device.name())
                                .filter(link -> link.tunnel().device().equals(Optional.of(device)))
                                .ifPresent(link -> {
                                    WireGuardState state = link.tunnel().wireGuard();
                                    if (!state.key()
                                                    .equals(Optional.of(
                                                            wanted.keys().key()))
                                            || state.port() != wanted.port()) {
                                        changes.add(new Change.SetWireGuard(link.name(), wanted));
                                    }
                                    changes.addAll(configurePeers(link, plan, stuck));
                                })));
        return changes;
    }

    private static List<Change> configurePeers(Link link, Plan plan, Set<Change.DeleteWireGuardPeer> stuck) {
        List<Change> changes = new ArrayList<>();
        Map<WireGuardKey, WireGuardPeer> installed = new HashMap<>();
        link.tunnel().wireGuard().peers().forEach(peer -> installed.put(peer.key(), peer));
        Map<Prefix, Ipv4> nodeIps = new HashMap<>();
        plan.kept().routes().stream()
                .filter(route -> route.via().link().equals(link.name()))
                .forEach(route -> nodeIps.put(route.dst(), route.gateway()));
        for (WireGuardPeer peer : peers(plan, link.name()).values()) {
            WireGuardPeer there = installed.get(peer.key());
            Change.DeleteWireGuardPeer deletion = new Change.DeleteWireGuardPeer(link.name(), peer.key());
            if (there == null) {
                changes.add(new Change.SetWireGuardPeer(link.name(), peer, false));
            } else if (stuck.contains(deletion)) {
                changes.add(deletion);
                changes.add(new Change.SetWireGuardPeer(
                        link.name(), peer.at(peer.endpoint().or(there::endpoint)), false));
            } else {
                update(link.name(), there, keepsEndpoint(there, peer, nodeIps) ? peer.at(Optional.empty()) : peer)
                        .ifPresent(changes::add);
            }
        }
        return changes;
    }

    /**
     * Returns whether the installed WireGuard peer {@code there} keeps its endpoint, which the kernel may have learned
     * from packets through a NAT gateway. It does if an installed route shows that the peer's node IP has not changed.
     *
     * @param nodeIps the gateway of each installed route on this link, by destination
     */
    private static boolean keepsEndpoint(WireGuardPeer there, WireGuardPeer wanted, Map<Prefix, Ipv4> nodeIps) {
        return there.endpoint().isPresent()
                && wanted.endpoint()
                        .filter(at -> there.allowed().stream().map(nodeIps::get).anyMatch(at.address()::equals))
                        .isPresent();
    }

    private static Optional<Change> update(String link, WireGuardPeer there, WireGuardPeer wanted) {
        if (!there.allowed().equals(wanted.allowed()) || there.keepalive() != wanted.keepalive()) {
            return Optional.of(
                    new Change.SetWireGuardPeer(link, wanted, !wanted.allowed().containsAll(there.allowed())));
        }
        return wanted.endpoint()
                .filter(at -> !there.endpoint().equals(Optional.of(at)))
                .map(at -> new Change.SetWireGuardEndpoint(link, wanted.key(), at));
    }

    /**
     * Returns the changes that delete the WireGuard peers that no way of the plan needs.
     *
     * @param remaining Onlink's routes that stay although no peer needs them; they keep their WireGuard peers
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

    /** Returns whether the node at the WireGuard peer's endpoint is in the plan, and owns all its allowed IPs. */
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

    /** Returns the WireGuard peers that the plan needs on this link, by public key. IPv4 and IPv6 share one peer. */
    private static Map<WireGuardKey, WireGuardPeer> peers(Plan plan, String link) {
        Map<WireGuardKey, WireGuardPeer> peers = new LinkedHashMap<>();
        for (Plan.Candidates to : plan.peers()) {
            for (Way way : to.ways()) {
                way.wireGuard()
                        .filter(any -> way.via().link().equals(link))
                        .ifPresent(remote -> peers.computeIfAbsent(
                                        remote.key(),
                                        key -> new WireGuardPeer(
                                                key,
                                                remote.endpoint(),
                                                new HashSet<>(),
                                                to.peer().nat().here() && !way.isRelayed() ? KEEPALIVE_SECONDS : 0))
                                .allowed()
                                .addAll(to.peer().destinations()));
            }
        }
        return peers;
    }
}
