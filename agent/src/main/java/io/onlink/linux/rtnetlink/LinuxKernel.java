package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Links;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkCounts;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes routes, nexthop objects, links and addresses of the network namespace in which it was opened. Not
 * thread-safe.
 */
public final class LinuxKernel implements Kernel, Links {
    private final String tunnel;
    private final NetlinkConnection connection;
    private final LinkChanges links;
    private final @Nullable UdpPorts udpPorts = UdpPorts.open();
    private final WireGuardLinks wireGuard = new WireGuardLinks();
    private KernelDump last = KernelDump.NONE;

    private LinuxKernel(String tunnel, NetlinkConnection connection) {
        this.tunnel = tunnel;
        this.connection = connection;
        this.links = new LinkChanges(connection);
    }

    /**
     * Connects to the kernel. The tunnel need not exist yet. Reading needs no privileges, changes need CAP_NET_ADMIN.
     *
     * @param tunnel name of the link that all our routes use, such as tunl0
     * @throws KernelException if no netlink socket can be opened
     */
    public static LinuxKernel open(String tunnel) throws KernelException {
        try {
            return new LinuxKernel(tunnel, NetlinkConnection.open());
        } catch (LinkageError e) {
            KernelException explained = new KernelException(
                    "cannot call the C library: " + e.getMessage()
                            + "; the directory in -Djffi.boot.library.path must contain libjffi for this processor",
                    "");
            explained.initCause(e);
            throw explained;
        }
    }

    @Override
    public Dump dump() throws KernelException {
        last = KernelDump.take(connection, tunnel, udpPorts == null ? Set.of() : udpPorts.ours(), wireGuard);
        return last.dump();
    }

    @Override
    public List<Failure> apply(List<Change> changes) throws KernelException {
        List<Failure> failures = new ArrayList<>();
        int next = 0;
        while (next < changes.size()) {
            int end = next;
            while (end < changes.size() && RouteChanges.handles(changes.get(end))) {
                end++;
            }
            if (end > next) {
                applyRoutes(changes.subList(next, end), failures);
                next = end;
            } else if (changes.get(next) instanceof Change.SetUdpPort set) {
                NetlinkError error = udpPorts == null
                        ? new NetlinkError(Errno.EOPNOTSUPP, "run 'modprobe fou' and restart the agent")
                        : udpPorts.set(set.port(), set.open());
                if (error != null) {
                    failures.add(error.toFailure(set));
                }
                next++;
            } else {
                Change change = changes.get(next);
                (WireGuardLinks.handles(change) ? wireGuard.apply(change) : links.apply(change))
                        .ifPresent(failures::add);
                next++;
            }
        }
        return failures;
    }

    private void applyRoutes(List<Change> changes, List<Failure> failures) throws KernelException {
        OptionalInt oif = links.index(tunnel);
        NetlinkError error = new NetlinkError(Errno.ENODEV, "there is no link " + tunnel);
        RouteChanges routeChanges = new RouteChanges(connection, last, oif.orElse(0), failures);
        routeChanges.prepare(changes);
        for (Change change : changes) {
            // Routes through another link, or through a tunnel that was renamed, can still be deleted.
            if (oif.isPresent() || change.operation().equals("delete") || change instanceof Change.SetUnreachable) {
                routeChanges.add(change);
            } else {
                failures.add(error.toFailure(change));
            }
        }
        routeChanges.finish();
    }

    /**
     * The source address that the kernel selects for packets to a destination.
     *
     * @return empty if the host has no route to the destination
     */
    public Optional<Ipv4> sourceFor(Ipv4 dst) throws KernelException {
        return KernelDump.lookUp(connection, dst).orThrow("look up the route to " + dst).stream()
                .flatMap(route -> Optional.ofNullable(route.source()).stream())
                .findFirst();
    }

    /**
     * Another program's route.
     *
     * @param metric {@code RTA_PRIORITY}; the lowest one wins
     * @param forwards false for a route that discards its packets, such as {@code blackhole}
     */
    public record ForeignRoute(Prefix dst, long metric, boolean forwards) {}

    /**
     * Other programs' routes in the main table, without default routes and those through these links.
     *
     * @param wanted selects by destination while the table is read. A router can have a million routes
     */
    public List<ForeignRoute> foreignRoutes(Collection<String> without, Predicate<Prefix> wanted)
            throws KernelException {
        Set<Integer> excluded = new HashSet<>();
        for (String link : without) {
            links.index(link).ifPresent(excluded::add);
        }
        last.dump().devices().forEach(device -> excluded.add(last.indexes().getOrDefault(device.name(), 0)));
        RouteMessage.requestDumpOfAllFamilies(connection.request());
        NetlinkConnection.Answer<RouteMessage> routes = connection.dump(
                Uapi.RTM_NEWROUTE,
                message -> RouteMessage.isMain(message)
                                && !OwnershipMark.isManaged(message)
                                && RouteMessage.destination(message).length() > 0
                                && wanted.test(RouteMessage.destination(message))
                        ? RouteMessage.decode(message)
                        : null);
        return routes.orThrow("list the routes").stream()
                .filter(route -> !excluded.contains(route.oif()))
                // A route of this type around the overlay keeps its packets off the default route.
                .filter(route -> route.type() != Uapi.RTN_UNREACHABLE)
                .map(route -> new ForeignRoute(route.dst(), route.metric(), route.type() == Uapi.RTN_UNICAST))
                .toList();
    }

    /**
     * Passes on this host's addresses, and the destinations of other programs' routes in all tables; some may come
     * twice. Keeps none, because a router can have a million routes.
     */
    public void eachForeignDestination(Consumer<Prefix> action) throws KernelException {
        RouteMessage.requestDumpOfAllFamilies(connection.request());
        NetlinkConnection.Answer<Prefix> none = connection.dump(Uapi.RTM_NEWROUTE, message -> {
            if (RouteMessage.delivers(message) && !OwnershipMark.isManaged(message)) {
                action.accept(RouteMessage.destination(message));
            }
            return null;
        });
        var unused = none.orThrow("list the routes");
    }

    /** Other programs' IPv4 routes in the main table that lead through the tunnel to a host, and lie within these prefixes. */
    public List<RouteMessage> foreignTunnelRoutes(List<Prefix> within) throws KernelException {
        OptionalInt oif = links.index(tunnel);
        if (oif.isEmpty()) {
            return List.of();
        }
        RouteMessage.requestDumpOfAll(connection.request(), oif.getAsInt());
        NetlinkConnection.Answer<RouteMessage> routes = connection.dump(Uapi.RTM_NEWROUTE, message -> {
            if (OwnershipMark.isManaged(message)) {
                return null;
            }
            RouteMessage route = RouteMessage.decode(message);
            boolean old = OwnershipMark.isForeign(route)
                    && route.table() == Uapi.RT_TABLE_MAIN
                    && route.oif() == oif.getAsInt()
                    && route.gateway() != null;
            return old && within.stream().anyMatch(prefix -> prefix.contains(route.dst())) ? route : null;
        });
        return routes.orThrow("list the routes", Errno.ENOENT);
    }

    @Override
    public OptionalInt index(String link) throws KernelException {
        return links.index(link);
    }

    @Override
    public Optional<String> realName(String link) throws KernelException {
        return links.find(link).map(LinkMessage::name);
    }

    @Override
    public Optional<String> foreignUse(String link, Set<Ip> ours) throws KernelException {
        return links.foreignUse(link, ours);
    }

    /** The name of the link that packets to a destination use. Empty if the host has no route to it. */
    public Optional<String> linkTo(Ip dst) throws KernelException {
        return linkTo(dst, new HashMap<>());
    }

    /** The same for a series of look-ups, which keeps the names of links by their index in {@code names}. */
    public Optional<String> linkTo(Ip dst, Map<Integer, String> names) throws KernelException {
        return exit(dst, names).map(Exit::link);
    }

    /**
     * Where a look-up has ended, and whether a rule of policy routing has chosen the table.
     *
     * @param gateway empty if the destination is on the link, or is no IPv4 address
     */
    public record Exit(String link, boolean byRule, Optional<Ipv4> gateway) {
        /** At a route or rule of the type unreachable, prohibit or blackhole. */
        public static final Exit REFUSED = new Exit("", false, Optional.empty());
    }

    /** The same with the kind of table. */
    public Optional<Exit> exit(Ip dst, Map<Integer, String> names) throws KernelException {
        return exitOf(route(dst).orElse(null), names);
    }

    /** The same for a packet that arrives from this source on the link with the index {@code iif}. Empty if it is dropped for another reason, such as its source. */
    public Optional<Exit> exit(Ip dst, Ip source, int iif, Map<Integer, String> names) throws KernelException {
        RouteMessage.requestLookup(connection.request(), dst, source, iif);
        NetlinkConnection.Answer<RouteMessage> answer = connection.ask(
                RouteMessage::decode, error -> error.errno() != Errno.EACCES && error.errno() != Errno.ENETUNREACH);
        if (answer.error() != null) {
            return Optional.of(Exit.REFUSED);
        }
        return exitOf(answer.values().stream().findFirst().orElse(null), names);
    }

    /** The same for a packet that this host sends from its own address {@code source}. Empty without a route. */
    public Optional<Exit> exit(Ip dst, Ip source, Map<Integer, String> names) throws KernelException {
        RouteMessage.requestLookup(connection.request(), dst, source);
        List<RouteMessage> found = connection
                .ask(RouteMessage::decode, RouteMessage::isUnreachable)
                .values();
        return exitOf(found.isEmpty() ? null : found.get(0), names);
    }

    /**
     * Returns whether a host route in the main table can stand in for the route from {@code source} to {@code dst}. It
     * cannot if a rule passes the main table by. It would lose the other paths, an IPv6 gateway or the metrics of the
     * present route, and would not follow a routing daemon.
     */
    public boolean hostRouteCanReplace(Ipv4 dst, Ipv4 source) throws KernelException {
        RouteMessage.requestMatch(connection.request(), dst, source);
        List<RouteMessage> match = connection
                .ask(RouteMessage::decode, RouteMessage::isUnreachable)
                .values();
        return match.stream()
                        .anyMatch(route ->
                                route.isStatic() && !route.special() && route.mtu() == 0 && route.nexthop() == 0)
                && route(dst)
                        .filter(route -> route.table() == Uapi.RT_TABLE_MAIN)
                        .isPresent();
    }

    private Optional<Exit> exitOf(@Nullable RouteMessage route, Map<Integer, String> names) throws KernelException {
        if (route == null) {
            return Optional.empty();
        }
        if (!names.containsKey(route.oif())) {
            links.name(route.oif()).ifPresent(name -> names.put(route.oif(), name));
        }
        return Optional.ofNullable(names.get(route.oif()))
                .map(link -> new Exit(
                        link,
                        route.type() == Uapi.RTN_UNICAST && route.table() != Uapi.RT_TABLE_MAIN,
                        Optional.ofNullable(route.gateway())));
    }

    /** The name of the link on which an address is connected. Empty if it is behind a router, or there is no route. */
    public Optional<String> connectedLink(Ipv4 address) throws KernelException {
        Optional<RouteMessage> route = route(address).filter(found -> found.gateway() == null && !found.special());
        return route.isEmpty() ? Optional.empty() : links.name(route.get().oif());
    }

    private Optional<RouteMessage> route(Ip dst) throws KernelException {
        return KernelDump.lookUp(connection, dst).values().stream().findFirst();
    }

    /** Whether the kernel could decapsulate IPIP in UDP when this connection was opened. */
    public boolean hasUdpPorts() {
        return udpPorts != null;
    }

    /** Whether the kernel has WireGuard. Loads its module, and creates no link. */
    public boolean hasWireGuard() {
        return wireGuard.isAvailable();
    }

    /** Whether a new connection would have them, because the module fou is loaded. Any thread. */
    public static boolean hasUdpPortsNow() {
        // The question alone would make the kernel run modprobe.
        try (UdpPorts ports = Files.exists(Path.of("/sys/module/fou")) ? UdpPorts.open() : null) {
            return ports != null;
        }
    }

    /** Counters of requests and errors. Can be read from any thread. */
    public NetlinkCounts counts() {
        return connection.counts();
    }

    /** The port ID in notifications about our own changes. Can be called from any thread. */
    int port() {
        return connection.port();
    }

    @Override
    public void close() {
        connection.close();
        wireGuard.close();
        if (udpPorts != null) {
            udpPorts.close();
        }
    }

    /** Asks the kernel's routes. A host counts as distant if that fails, because a tunnel reaches it wherever it is. */
    public Neighbours neighbours() {
        return nodeIp -> {
            try {
                return connectedLink(nodeIp);
            } catch (KernelException e) {
                return Optional.empty();
            }
        };
    }
}
