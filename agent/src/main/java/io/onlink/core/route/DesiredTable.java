package io.onlink.core.route;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.TrialSource;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes the routes and nexthop objects that the kernel should have, from the ways that were chosen to the peers. */
final class DesiredTable {
    /** The lowest id that Onlink gives to a nexthop object in the kernel. Other programs usually count up from 1. */
    static final long FIRST_NEXTHOP = 114_000_001L;

    /** The nexthop id of a peer that has no nexthop object yet. The kernel never uses this id. */
    private static final long NO_ID = 0;

    private DesiredTable() {}

    /**
     * Returns the desired routes to the peers. Ways that are not in use get routes too, which only trials take.
     *
     * @param nexthops whether routes through the IPIP tunnel use nexthop objects
     */
    static Table of(List<Hop> hops, Dump dump, boolean nexthops) {
        List<Hop> tunnelled = new ArrayList<>();
        List<Route> routes = new ArrayList<>();
        for (Hop hop : hops) {
            Peer peer = hop.peer();
            for (Way way : hop.ways()) {
                boolean standby = !way.via().link().equals(hop.way().via().link());
                if (nexthops && !standby && way.via().isTunnel() && !hasLowerMtu(hop)) {
                    tunnelled.add(hop);
                    continue;
                }
                for (Prefix subnet : peer.destinations()) {
                    routes.add(
                            new Route(subnet, way.endpoint(), 0, standby ? 0 : peer.mtu(), true, way.via(), standby));
                }
                for (Prefix subnet : standby ? peer.subnets() : List.<Prefix>of()) {
                    TrialSource.of(subnet, way.carrier().format().id(), peer)
                            .ifPresent(source ->
                                    routes.add(new Route(source, way.endpoint(), 0, 0, true, way.via(), true)));
                }
            }
        }
        List<Nexthop> objects = nexthops ? throughNexthops(tunnelled, dump, routes) : List.of();
        return Table.of(routes, objects);
    }

    /**
     * Returns whether the peer's path MTU is below its carrier's MTU. Such a peer gets no nexthop object. The kernel
     * caches each destination's MTU in that object for ten minutes, and would ignore the route's lower MTU ({@code
     * ip_dst_mtu_maybe_forward} in include/net/ip.h).
     */
    private static boolean hasLowerMtu(Hop hop) {
        return hop.peer().mtu() != 0 && hop.peer().mtu() < hop.maxMtu();
    }

    /**
     * Returns a nexthop object for each peer, and adds the peer's routes through that object to {@code routes}.
     *
     * <p>A peer keeps its installed object: the one with its node IP, or else the one that its routes use. So a new
     * node IP needs only one change for all routes. An object that another program has altered is not kept: it may be a
     * group, which the kernel cannot turn into a single nexthop. New objects get unused ids.
     */
    private static List<Nexthop> throughNexthops(List<Hop> peers, Dump dump, List<Route> routes) {
        long[] ids = new long[peers.size()];
        Set<Long> used = new HashSet<>(dump.foreignNexthops());
        List<Nexthop> intact =
                dump.table().nexthops().stream().filter(Nexthop::intact).toList();
        if (!intact.isEmpty()) {
            reuseByGateway(peers, intact, ids, used);
            reuseByRoute(peers, intact, dump.table().routes(), ids, used);
        }
        long next = FIRST_NEXTHOP;
        List<Nexthop> nexthops = new ArrayList<>();
        dump.table().nexthops().forEach(nexthop -> used.add(nexthop.id()));
        for (int i = 0; i < ids.length; i++) {
            Peer peer = peers.get(i).peer();
            if (ids[i] == NO_ID) {
                while (used.contains(next)) {
                    next++;
                }
                ids[i] = next++;
            }
            Nexthop nexthop = new Nexthop(ids[i], peers.get(i).way().endpoint(), true);
            nexthops.add(nexthop);
            peer.destinations()
                    .forEach(subnet -> routes.add(Route.through(subnet, nexthop).withMtu(peer.mtu())));
        }
        return nexthops;
    }

    private static void reuseByGateway(List<Hop> peers, List<Nexthop> nexthops, long[] ids, Set<Long> used) {
        Map<Ipv4, Long> byGateway = new HashMap<>();
        nexthops.forEach(nexthop -> byGateway.putIfAbsent(nexthop.gateway(), nexthop.id()));
        for (int i = 0; i < ids.length; i++) {
            Long id = byGateway.get(peers.get(i).way().endpoint());
            if (id != null && used.add(id)) {
                ids[i] = id;
            }
        }
    }

    private static void reuseByRoute(
            List<Hop> peers, List<Nexthop> nexthops, List<Route> routes, long[] ids, Set<Long> used) {
        if (Arrays.stream(ids).noneMatch(id -> id == NO_ID)) {
            return;
        }
        Map<Prefix, Long> byDst = new HashMap<>();
        Map<Long, List<Prefix>> dstsById = new HashMap<>();
        nexthops.forEach(nexthop -> dstsById.put(nexthop.id(), new ArrayList<>(1)));
        for (Route route : routes) {
            byDst.put(route.dst(), route.nexthop());
            List<Prefix> dsts = dstsById.get(route.nexthop());
            if (dsts != null) {
                dsts.add(route.dst());
            }
        }
        for (int i = 0; i < ids.length; i++) {
            Peer peer = peers.get(i).peer();
            Long id = byDst.get(peer.subnets().get(0));
            if (id == null || ids[i] != NO_ID) {
                continue;
            }
            List<Prefix> dsts = dstsById.get(id);
            // If other peers' subnets use the object too, changing it would send their packets to this peer.
            if (dsts != null && peer.destinations().containsAll(dsts) && used.add(id)) {
                ids[i] = id;
            }
        }
    }
}
