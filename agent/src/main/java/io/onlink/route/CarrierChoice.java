package io.onlink.route;

import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.route.Carrier.Way;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the carrier for each peer and family, in one pass.
 *
 * <p>A peer moves to a better carrier when probes pass through it. It moves to a worse one when probes fail through the
 * present one and pass through that one. In all other cases it stays where the installed routes have it.
 */
final class CarrierChoice {
    private final TunnelSettings settings;
    private final PathFacts facts;
    private final List<Candidates> candidates = new ArrayList<>();
    private final Map<Device, Carrier> devices = new LinkedHashMap<>();

    private record Candidates(Peer peer, Family family, List<Way> ways) {}

    /** Finds the candidates. A family that this node or the peer lacks has none. */
    CarrierChoice(Carriers carriers, TunnelSettings settings, PathFacts facts, PeerView view, Table installed) {
        this.settings = settings;
        this.facts = facts;
        carriers.list().forEach(carrier -> carrier.sharedDevice().ifPresent(device -> devices.put(device, carrier)));
        Set<String> routedLinks =
                installed.routes().stream().map(route -> route.via().link()).collect(Collectors.toSet());
        for (Prefix own : settings.firstSubnets()) {
            Family family = own.family();
            List<Carrier> able = carriers.list().stream()
                    .filter(carrier -> carrier.format().families().contains(family))
                    .toList();
            if (!able.isEmpty()) {
                view.peers().forEach(peer -> addCandidates(peer, family, able, routedLinks));
            }
        }
    }

    private void addCandidates(Peer peer, Family family, List<Carrier> able, Set<String> routedLinks) {
        List<Prefix> subnets = family.among(peer.subnets());
        if (subnets.isEmpty()) {
            return;
        }
        List<Way> ways = new ArrayList<>(able.size());
        for (Carrier carrier : able) {
            Way way = carrier.to(peer, facts, routedLinks).orElse(null);
            if (way != null) {
                ways.add(way);
                way.device().ifPresent(device -> devices.put(device, way.carrier()));
            }
        }
        candidates.add(new Candidates(peer.withSubnets(subnets), family, List.copyOf(ways)));
    }

    /** The links that the candidates need. */
    Map<Device, Carrier> devices() {
        return devices;
    }

    /** Chooses among the candidates whose links are ready. */
    List<Hop> hops(Dump dump, int tunnelMtu) {
        Map<String, Link> links = new HashMap<>();
        dump.links().forEach(link -> links.put(link.name(), link));
        Map<Prefix, Route> routes = new HashMap<>();
        dump.table().routes().stream().filter(Route::intact).forEach(route -> routes.put(route.dst(), route));
        return candidates.stream()
                .map(one -> hop(one, links, routes, tunnelMtu))
                .toList();
    }

    private Hop hop(Candidates one, Map<String, Link> links, Map<Prefix, Route> routes, int tunnelMtu) {
        Peer peer = one.peer;
        Optional<Route> installed = firstRoute(peer, routes);
        List<Way> ways = ready(one.ways, links);
        Way way = ways.size() == 1
                ? ways.get(0)
                : choose(one, ways, installed.map(route -> route.via().link()));
        String name = way.via().linkOr(settings.tunnel());
        Link link = links.get(name);
        boolean encrypted = way.carrier().format().overhead() > 0 && facts.encrypted(peer.nodeIp());
        int linkMtu = link == null ? 0 : link.mtu();
        int max = Math.min(linkMtu, Math.max(one.family.minMtu(), Carriers.mtu(way.carrier(), tunnelMtu, encrypted)));
        int measured = facts.mtu(peer, one.family, name)
                .orElseGet(() ->
                        installed.map(route -> inheritedMtu(route, way, ways)).orElse(0));
        int mtu = measured == 0 ? max : Math.min(max, Math.max(one.family.minMtu(), measured));
        return new Hop(peer.withMtu(mtu == linkMtu ? 0 : mtu), way, ways, encrypted, max);
    }

    private static Optional<Route> firstRoute(Peer peer, Map<Prefix, Route> routes) {
        for (Prefix subnet : peer.subnets()) {
            Route route = routes.get(subnet);
            if (route != null && route.gateway().equals(peer.nodeIp())) {
                return Optional.of(route);
            }
        }
        return Optional.empty();
    }

    /** Until it is measured again, a reduced MTU stays, corrected for the overhead of another carrier. */
    private static int inheritedMtu(Route installed, Way way, List<Way> ways) {
        int before = ways.stream()
                .filter(one -> one.via().link().equals(installed.via().link()))
                .mapToInt(one -> one.carrier().format().overhead())
                .findFirst()
                .orElse(0);
        return installed.mtu() == 0
                ? 0
                : installed.mtu() + before - way.carrier().format().overhead();
    }

    /** The ways whose links exist as desired, and only the first for each format. */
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

    private Way choose(Candidates to, List<Way> ways, Optional<String> installedLink) {
        Way present = ways.stream()
                .filter(way -> installedLink.equals(Optional.of(way.via().link())))
                .findFirst()
                .or(() ->
                        ways.stream().filter(way -> !way.carrier().needsTrial()).findFirst())
                .orElseThrow();
        for (Way way : ways) {
            Trial trial = facts.trial(
                    to.peer.name(), to.family, way.carrier().format().id());
            if (way.equals(present) ? trial != Trial.FAILS : trial.passes()) {
                return way;
            }
        }
        return present;
    }
}
