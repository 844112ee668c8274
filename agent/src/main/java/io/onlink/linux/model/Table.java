package io.onlink.linux.model;

import io.onlink.base.inet.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Our part of the kernel's tables: the routes and nexthop objects of protocol {@value Route#PROTOCOL}.
 *
 * @param routes sorted by destination
 * @param nexthops sorted by id
 * @param standby routes for probes of carriers that are not in use
 * @param unreachable destinations of the {@code UnreachableRoutes}
 */
public record Table(
        List<Route> routes, List<Nexthop> nexthops, List<Route> standby, Set<Prefix> unreachable, Sinks sinks) {
    public static final Table EMPTY = of(List.of(), List.of());

    public Table {
        routes = List.copyOf(routes);
        nexthops = List.copyOf(nexthops);
        standby = List.copyOf(standby);
        unreachable = Set.copyOf(unreachable);
    }

    /** Sorts both collections, and sets the standby routes apart. */
    public static Table of(Collection<Route> routes, Collection<Nexthop> nexthops) {
        List<Route> active = new ArrayList<>(routes.size());
        List<Route> standby = new ArrayList<>();
        routes.forEach(route -> (route.standby() ? standby : active).add(route));
        List<Nexthop> byId = new ArrayList<>(nexthops);
        Collections.sort(active);
        Collections.sort(standby);
        Collections.sort(byId);
        return new Table(active, byId, standby, Set.of(), Sinks.NONE);
    }

    public Table withUnreachable(Set<Prefix> destinations) {
        return new Table(routes, nexthops, standby, destinations, sinks);
    }

    public Table with(Sinks others) {
        return new Table(routes, nexthops, standby, unreachable, others);
    }

    /** The routes in use, and then the standby routes. */
    public List<Route> all() {
        return standby.isEmpty()
                ? routes
                : Stream.concat(routes.stream(), standby.stream()).toList();
    }

    /** Those of the sorted routes whose destination has no route in use here. */
    public List<Route> besides(List<Route> sorted) {
        List<Route> others = new ArrayList<>();
        int next = 0;
        for (Route route : sorted) {
            while (next < routes.size() && routes.get(next).compareTo(route) < 0) {
                next++;
            }
            if (next == routes.size() || routes.get(next).compareTo(route) != 0) {
                others.add(route);
            }
        }
        return others;
    }
}
