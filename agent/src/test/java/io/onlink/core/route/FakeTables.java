package io.onlink.core.route;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import io.onlink.linux.model.Via;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The main routing table and the nexthop objects of a {@link FakeKernel}, with the rules of {@code net/ipv4/fib_trie.c}
 * and {@code nexthop.c}. {@code FakeKernelTest} compares them with a real kernel.
 */
final class FakeTables {
    private static final Comparator<Fib> ORDER = Comparator.comparing(Fib::dst).thenComparingInt(Fib::metric);

    private final List<Fib> routes = new ArrayList<>();
    private final Map<Long, Hop> hops = new TreeMap<>();

    /** A route. Its key is destination and metric. With a nexthop object it has no device and gateway of its own. */
    record Fib(
            Prefix dst,
            int metric,
            String protocol,
            long nhid,
            Ipv4 gateway,
            String device,
            boolean onlink,
            Ipv4 source,
            int mtu) {
        Fib(Prefix dst, int metric, String protocol, long nhid, Ipv4 gateway, String device, boolean onlink) {
            this(dst, metric, protocol, nhid, gateway, device, onlink, Ipv4.ANY, 0);
        }

        boolean sameKey(Fib other) {
            return dst.equals(other.dst) && metric == other.metric;
        }
    }

    /** A nexthop object, or a group with one member. */
    record Hop(long id, String protocol, Ipv4 gateway, String device, long member) {
        Hop(long id, String protocol, Ipv4 gateway, String device) {
            this(id, protocol, gateway, device, 0);
        }
    }

    /** {@code NLM_F_CREATE|NLM_F_EXCL}. */
    String add(Fib route) {
        return routes.stream().anyMatch(route::sameKey) ? "EEXIST" : insert(route);
    }

    /** {@code NLM_F_CREATE|NLM_F_APPEND}: several routes may have the same key if they differ otherwise. */
    String append(Fib route) {
        return routes.contains(route) ? "EEXIST" : insert(route);
    }

    /** {@code NLM_F_CREATE} alone: the same, but before other routes with the same key. */
    String prepend(Fib route) {
        if (routes.contains(route)) {
            return "EEXIST";
        }
        if (resolvable(route)) {
            routes.add(0, route);
            routes.sort(ORDER);
            return "";
        }
        return "EINVAL";
    }

    /** {@code NLM_F_CREATE|NLM_F_REPLACE}: replaces the first route with that key, even a foreign one. */
    String replace(Fib route) {
        for (int i = 0; i < routes.size(); i++) {
            if (routes.get(i).sameKey(route)) {
                if (routes.contains(route)) {
                    return routes.get(i).equals(route) ? "" : "EEXIST";
                }
                routes.set(i, resolvable(route) ? route : routes.get(i));
                return resolvable(route) ? "" : "EINVAL";
            }
        }
        return insert(route);
    }

    private String insert(Fib route) {
        if (!resolvable(route)) {
            return "EINVAL";
        }
        routes.add(route);
        routes.sort(ORDER);
        return "";
    }

    private boolean resolvable(Fib route) {
        return route.nhid() == 0 || hops.containsKey(route.nhid());
    }

    /** Whether the first route to the destination has this gateway and device. */
    boolean leadsTo(Prefix dst, Ipv4 gateway, String device) {
        return routes.stream()
                .filter(route -> route.dst().equals(dst))
                .limit(1)
                .map(route -> hops.getOrDefault(route.nhid(), new Hop(0, "", route.gateway(), route.device())))
                .map(hop -> hops.getOrDefault(hop.member(), hop))
                .anyMatch(hop -> hop.gateway().equals(gateway) && hop.device().equals(device));
    }

    /** Deletes the first match. */
    String delete(Predicate<Fib> match) {
        return routes.stream().filter(match).findFirst().map(routes::remove).orElse(false) ? "" : "ESRCH";
    }

    String addHop(Hop hop) {
        return hops.putIfAbsent(hop.id(), hop) == null ? "" : "EEXIST";
    }

    /** Also replaces the protocol. */
    void replaceHop(Hop hop) {
        hops.put(hop.id(), hop);
    }

    /** Also deletes its routes and its groups, without a notification. */
    String deleteHop(long id) {
        routes.removeIf(route -> route.nhid() == id);
        String no = hops.remove(id) == null ? "ENOENT" : "";
        groups(id).forEach(group -> deleteHop(group.id()));
        return no;
    }

    private List<Hop> groups(long member) {
        return hops.values().stream().filter(hop -> hop.member() == member).toList();
    }

    /** Whether a foreign route or a foreign group uses it. */
    boolean hasForeignUser(long id) {
        return groups(id).stream().anyMatch(group -> !group.protocol().equals("onlink"))
                || routes.stream()
                        .anyMatch(
                                route -> route.nhid() == id && !route.protocol().equals("onlink"));
    }

    /** The nexthop object of a route, or the member of its group; null for a plain route. */
    private @Nullable Hop nexthop(Fib route) {
        Hop hop = hops.get(route.nhid());
        return hop == null || hop.member() == 0 ? hop : hops.get(hop.member());
    }

    /** Whether a foreign plain route leads through the link. */
    boolean hasForeignRoute(String device) {
        return foreign().stream()
                .anyMatch(route -> route.nhid() == 0 && route.device().equals(device));
    }

    /** A foreign route or nexthop object that needs the link. */
    Optional<String> foreignUse(String device) {
        Optional<String> route = foreign().stream()
                .filter(fib -> {
                    Hop hop = nexthop(fib);
                    return (hop == null ? fib.device() : hop.device()).equals(device);
                })
                .map(fib -> "route " + fib.dst())
                .findFirst();
        return route.or(() -> hops.values().stream()
                .filter(hop -> hop.device().equals(device) && !hop.protocol().equals("onlink"))
                .map(hop -> "nexthop object " + hop.id())
                .findFirst());
    }

    void rename(String device, String to) {
        routes.replaceAll(fib -> fib.device().equals(device)
                ? new Fib(
                        fib.dst(),
                        fib.metric(),
                        fib.protocol(),
                        fib.nhid(),
                        fib.gateway(),
                        to,
                        fib.onlink(),
                        fib.source(),
                        fib.mtu())
                : fib);
        hops.replaceAll((id, hop) ->
                hop.device().equals(device) ? new Hop(id, hop.protocol(), hop.gateway(), to, hop.member()) : hop);
    }

    /** Foreign routes. */
    List<Fib> foreign() {
        return routes.stream()
                .filter(route -> !route.protocol().equals("onlink"))
                .toList();
    }

    /** The link is down: deletes all its routes and nexthop objects. */
    void down(String device) {
        noAddress(device);
        hops.values().stream()
                .filter(hop -> hop.device().equals(device))
                .map(Hop::id)
                .toList()
                .forEach(this::deleteHop);
    }

    /** The link has no address left: deletes its plain routes. Nexthop objects and their routes stay. */
    void noAddress(String device) {
        routes.removeIf(route -> route.nhid() == 0 && route.device().equals(device));
    }

    /** The agent's dump. */
    Table table(String tunnel, Map<String, Link> links) {
        List<Nexthop> nexthops = new ArrayList<>();
        for (Hop hop : hops.values()) {
            if (hop.protocol().equals("onlink")) {
                nexthops.add(new Nexthop(hop.id(), hop.gateway(), hop.device().equals(tunnel)));
            }
        }
        List<Route> ours = new ArrayList<>();
        for (Fib route : routes) {
            if (route.protocol().equals("onlink")) {
                ours.add(value(route, tunnel, links));
            }
        }
        return Table.of(ours, nexthops);
    }

    /** One of our routes as a dump returns it. */
    Route value(Fib route, String tunnel, Map<String, Link> links) {
        if (route.nhid() == 0) {
            return plain(route, tunnel, links.get(route.device()));
        }
        Hop hop = hops.get(route.nhid());
        boolean ours = hop.protocol().equals("onlink") && hop.device().equals(tunnel);
        return new Route(
                route.dst(), hop.gateway(), route.nhid(), route.mtu(), ours && route.metric() == 0, Via.TUNNEL, false);
    }

    private static Route plain(Fib route, String tunnel, @Nullable Link link) {
        boolean standby = route.metric() == Route.STANDBY_METRIC;
        if (!route.source().equals(Ipv4.ANY)) {
            Via via = link != null && link.kind().equals(Device.WIREGUARD)
                    ? new Via(route.device(), Via.Form.ENCAP, route.source(), OuterHeader.DEFAULT)
                    : Via.gateway(route.device(), route.source());
            return new Route(route.dst(), route.gateway(), 0, route.mtu(), true, via, standby);
        }
        if (link != null
                && link.tunnel().device().isPresent()
                && route.gateway().equals(Ipv4.ANY)) {
            return new Route(route.dst(), link.remote(), 0, route.mtu(), true, Via.peerLink(link.name()), standby);
        }
        boolean intact = route.onlink() && route.device().equals(tunnel) && (route.metric() == 0 || standby);
        return new Route(route.dst(), route.gateway(), 0, route.mtu(), intact, Via.TUNNEL, intact && standby);
    }

    Set<Long> foreignHops() {
        Set<Long> foreign = new HashSet<>(hops.keySet());
        hops.values().stream().filter(hop -> hop.protocol().equals("onlink")).forEach(hop -> foreign.remove(hop.id()));
        return foreign;
    }

    /** As {@code ip route} prints it. */
    String routes() {
        return routes.stream().map(this::line).collect(Collectors.joining());
    }

    private String line(Fib route) {
        Hop hop = nexthop(route);
        Ipv4 gateway = hop == null ? route.gateway() : hop.gateway();
        boolean scopeLink = gateway.equals(Ipv4.ANY);
        return route.dst()
                + (route.nhid() == 0 ? "" : " nhid " + route.nhid())
                + (scopeLink ? "" : " via " + gateway)
                + " dev " + (hop == null ? route.device() : hop.device())
                + " proto " + route.protocol()
                + (scopeLink ? " scope link" : "")
                + (route.source().equals(Ipv4.ANY) ? "" : " src " + route.source())
                + (route.metric() == 0 ? "" : " metric " + route.metric())
                + (route.onlink() || hop != null ? " onlink" : "")
                + (route.mtu() == 0 ? "" : " mtu lock " + route.mtu())
                + "\n";
    }

    /** As {@code ip nexthop} prints it. */
    String hops() {
        return hops.values().stream()
                .map(hop -> "id " + hop.id()
                        + (hop.member() == 0
                                ? " via " + hop.gateway() + " dev " + hop.device() + " scope link proto "
                                        + hop.protocol() + " onlink\n"
                                : " group " + hop.member() + " proto " + hop.protocol() + "\n"))
                .collect(Collectors.joining());
    }
}
