package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Plan.Candidates;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the carrier for each peer and address family during one pass.
 *
 * <p>A peer moves to a better carrier when that carrier's trial passes. It moves to a worse carrier when probes fail
 * through the present carrier and pass through the worse one. Otherwise it keeps the carrier of its installed routes.
 */
final class CarrierChoice {
    /** That of WireGuard, in bytes. The MTU of the relay's link is lower still, but not because of a header. */
    private static final int LARGEST_OVERHEAD = 60;

    private final Carriers carriers;
    private final TunnelSettings settings;
    private final PathFacts facts;
    private final NeighbourProof proof;

    CarrierChoice(Carriers carriers, TunnelSettings settings, PathFacts facts, NeighbourProof proof) {
        this.proof = proof;
        this.carriers = carriers;
        this.settings = settings;
        this.facts = facts;
    }

    /** Chooses the way and the MTU for each peer and address family, among the plan's ways whose links are up. */
    List<Hop> hops(Plan plan, Dump dump, int tunnelMtu) {
        Map<String, Link> links = new HashMap<>();
        dump.links().forEach(link -> links.put(link.name(), link));
        // The key is the tunnel address, because an absent host keeps its carrier by a route to that address alone.
        Map<Ip, Route> routes = new HashMap<>();
        dump.table().routes().stream()
                .filter(Route::intact)
                .forEach(route -> routes.putIfAbsent(route.dst().tunnelAddress(), route));
        return plan.peers().stream()
                .flatMap(one -> hop(one, links, routes, tunnelMtu).stream())
                .toList();
    }

    private Optional<Hop> hop(Candidates one, Map<String, Link> links, Map<Ip, Route> routes, int tunnelMtu) {
        Peer peer = one.peer();
        Family family = peer.subnets().get(0).family();
        Optional<Route> installed = firstRoute(one, routes);
        List<Way> ready = ready(one.ways(), links);
        if (ready.isEmpty()) {
            return Optional.empty();
        }
        List<Way> ways = peer.nat().separates() ? throughNat(ready, installed) : ready;
        List<Way> allowed = peer.nat().beside() && !peer.requiresEncryption()
                ? proof.allowed(peer, ways, other -> trial(peer, family, other).passes())
                : ways;
        Way way = allowed.size() == 1
                ? allowed.get(0)
                : choose(
                        peer,
                        family,
                        allowed,
                        installed.map(route -> route.via().link()));
        Link link = links.get(way.via().linkOr(settings.tunnel()));
        boolean encrypted = way.takesEsp() && facts.encrypted(way.endpoint());
        int linkMtu = link == null ? 0 : link.mtu();
        int common = family == Family.IPV6 ? commonMtu(peer, tunnelMtu) : tunnelMtu;
        int carried = Carriers.mtu(way.carrier(), common, encrypted);
        int bridge = family == Family.IPV6 ? bridgeMtu(peer, common, links) : Integer.MAX_VALUE;
        int max = Math.min(linkMtu, Math.max(family.minMtu(), Math.min(carried, bridge)));
        int measured = facts.mtu(peer, family, way.via().link())
                .orElseGet(() -> installed
                        .filter(route -> route.mtu() != bridge)
                        .map(route -> inheritedMtu(route, way, ways, links, tunnelMtu))
                        .orElse(0));
        int mtu = measured == 0 ? max : Math.min(max, Math.max(family.minMtu(), measured));
        return Optional.of(new Hop(peer.withMtu(mtu == linkMtu ? 0 : mtu), way, ways, encrypted, max));
    }

    /** IPv6 must also fit the peer's tunnel, because the peer could not forward a packet that arrives in fragments. */
    private static int commonMtu(Peer peer, int tunnelMtu) {
        int room =
                peer.features().contains(Feature.MTU_OF_BRIDGE) ? Carriers.ENCRYPTION_ROOM - Attachment.GRE_HEADER : 0;
        return peer.tunnelMtu() > 0 ? Math.min(tunnelMtu, peer.tunnelMtu() + room) : tunnelMtu;
    }

    /**
     * Returns the largest IPv6 packet that the bridges of both hosts take. With br_netfilter, this host reassembles a
     * workload's fragments and cuts them to the route's MTU, so path MTU discovery cannot make them any smaller.
     */
    private int bridgeMtu(Peer peer, int commonMtu, Map<String, Link> links) {
        Link bridge = links.get(settings.bridge());
        int own = bridge == null ? Integer.MAX_VALUE : bridge.mtu();
        if (peer.tunnelMtu() > 0 && peer.features().contains(Feature.MTU_OF_BRIDGE)) {
            return Math.min(own, peer.tunnelMtu() - Attachment.GRE_HEADER);
        }
        return settings.bridge().isEmpty() ? own : Math.min(own, carriers.smallestMtu(commonMtu, peer.wantsEsp()));
    }

    /**
     * Returns the ways to a peer that work through shared NAT: those with WireGuard. A relayed way counts only if it
     * has a relay, or if the {@code installed} route uses it already. If no way works yet, as while the two hosts lack
     * each other's keys, returns the ways without WireGuard.
     */
    private static List<Way> throughNat(List<Way> ways, Optional<Route> installed) {
        boolean moved = installed
                .filter(route -> route.via().link().equals(Device.RELAY_LINK))
                .isPresent();
        List<Way> passing = ways.stream()
                .filter(way -> way.wireGuard().isPresent()
                        && (moved || !way.isRelayed() || way.relay().isPresent()))
                .toList();
        List<Way> others =
                ways.stream().filter(way -> way.wireGuard().isEmpty()).toList();
        return !passing.isEmpty() ? passing : others.isEmpty() ? ways : others;
    }

    private static Optional<Route> firstRoute(Candidates to, Map<Ip, Route> routes) {
        for (Prefix subnet : to.peer().subnets()) {
            Route route = routes.get(subnet.tunnelAddress());
            if (route != null && to.endpoints().contains(route.gateway())) {
                return Optional.of(route);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the path MTU for {@code way}, derived from the MTU of the installed route; 0 if that route has none. The
     * route may use another of the peer's {@code ways}, so the difference in overhead is applied. If the settings
     * no longer have its tunnel, the MTU of that link gives the overhead.
     */
    private static int inheritedMtu(Route installed, Way way, List<Way> ways, Map<String, Link> links, int tunnelMtu) {
        if (installed.mtu() == 0) {
            return 0;
        }
        Link link = links.get(installed.via().link());
        int former = link == null || link.tunnel().device().isEmpty() ? 0 : tunnelMtu + LinkPlan.OVERHEAD - link.mtu();
        int before = ways.stream()
                .filter(one -> one.via().link().equals(installed.via().link()))
                .mapToInt(one -> one.carrier().format().overhead())
                .findFirst()
                .orElse(Math.min(former, LARGEST_OVERHEAD));
        return installed.mtu() + before - way.carrier().format().overhead();
    }

    /** Returns the ways whose links are set up, so that they can carry packets; the best one for each carrier id. */
    private static List<Way> ready(List<Way> ways, Map<String, Link> links) {
        if (ways.size() == 1 && ways.get(0).device().isEmpty()) {
            return ways;
        }
        Map<Integer, Way> byFormat = new LinkedHashMap<>();
        for (Way way : ways) {
            Link link = links.get(way.via().link());
            if (way.device().isEmpty()
                    || (link != null && link.up() && link.tunnel().device().equals(way.device()))) {
                byFormat.putIfAbsent(way.carrier().format().id(), way);
            }
        }
        return List.copyOf(byFormat.values());
    }

    private Way choose(Peer peer, Family family, List<Way> ways, Optional<String> installedLink) {
        Way present = ways.stream()
                .filter(way -> installedLink.equals(Optional.of(way.via().link())))
                .findFirst()
                .or(() ->
                        ways.stream().filter(way -> !way.carrier().needsTrial()).findFirst())
                .orElse(ways.get(0));
        // WireGuard and the relay are tried together. The relay may pass first, so it waits for WireGuard's result.
        boolean undecided = false;
        for (Way way : ways) {
            Trial trial = trial(peer, family, way);
            if (way.equals(present) ? trial != Trial.FAILS : trial.passes() && !(undecided && way.isRelayed())) {
                return way;
            }
            undecided |= trial == Trial.UNKNOWN && way.wireGuard().isPresent();
        }
        return present;
    }

    private Trial trial(Peer peer, Family family, Way way) {
        return facts.trial(peer.name(), family, way.carrier().format().id());
    }
}
