package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Sinks;
import io.onlink.linux.model.Table;
import io.onlink.linux.model.Via;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's state as the agent's model ({@link Dump}), plus the details needed to delete altered routes.
 *
 * @param dump the model
 * @param altered the kernel's routes for each altered route of the model. There can be several, for example with
 *     different metrics
 * @param groups for each nexthop object that is in a foreign nexthop group: the ID of that group
 * @param indexes the index of each link, by name
 */
record KernelDump(
        Dump dump, Map<Route, Deque<RouteMessage>> altered, Map<Long, Long> groups, Map<String, Integer> indexes) {
    /** An address that is never assigned (TEST-NET-2, RFC 5737), so only a default route leads to it. */
    private static final Ipv4 UNASSIGNED = Ipv4.parse("198.51.100.1");

    /** Whether the kernel stores IFA_PROTO (Linux 5.18), by its release. */
    private static final boolean KERNEL_HAS_IFA_PROTO = ProcFiles.isSince(System.getProperty("os.version", ""), 5, 18);

    /** The state before the first dump. */
    static final KernelDump NONE =
            new KernelDump(new Dump(List.of(), Table.EMPTY, Set.of(), false, false), Map.of(), Map.of(), Map.of());

    /**
     * Dumps links and addresses, then nexthop objects, then routes. In this order every nexthop object that our routes
     * refer to is in the dump.
     */
    static KernelDump take(NetlinkConnection connection, String tunnel, Set<Integer> udpPorts, WireGuardLinks wireGuard)
            throws KernelException {
        List<LinkMessage> links = links(connection);
        Map<String, Integer> indexes = new HashMap<>();
        Map<Integer, LinkMessage> byIndex = new HashMap<>();
        for (LinkMessage link : links) {
            indexes.put(link.name(), link.index());
            byIndex.put(link.index(), link);
        }
        int oif = indexes.getOrDefault(tunnel, 0);
        List<AddressMessage> addresses = new ArrayList<>(addresses(connection));
        addresses.addAll(ipv6Addresses(connection));
        List<Link> withAddresses = new ArrayList<>();
        for (Link link : withAddresses(links, addresses)) {
            withAddresses.add(
                    link.tunnel().device().filter(Device::isWireGuard).isPresent()
                            ? link.with(wireGuard.read(link.name()))
                            : link);
        }

        NexthopMessage.requestDump(connection.request());
        NetlinkConnection.Answer<NexthopMessage> nexthops =
                connection.dump(Uapi.RTM_NEWNEXTHOP, NexthopMessage::decode);
        boolean nexthopObjects = hasNexthopObjects(nexthops);
        Map<Long, Nexthop> ours = new HashMap<>();
        Set<Long> foreignNexthops = new HashSet<>();
        Map<Long, Long> groups = new HashMap<>();
        for (NexthopMessage message : nexthops.values()) {
            if (OwnershipMark.isOurs(message)) {
                ours.put(message.id(), message.toNexthop(oif));
            } else {
                foreignNexthops.add(message.id());
                message.members().forEach(member -> groups.put(member, message.id()));
            }
        }

        List<Route> routes = new ArrayList<>();
        Map<Route, Deque<RouteMessage>> altered = new HashMap<>();
        List<RouteMessage> messages = new ArrayList<>(routes(connection, Family.IPV4));
        messages.addAll(routes(connection, Family.IPV6));
        Set<Prefix> unreachable = new HashSet<>();
        Set<Prefix> thrown = new HashSet<>();
        for (RouteMessage message : messages) {
            if (message.isThrowRoute()) {
                thrown.add(message.dst());
                continue;
            }
            if (message.isUnreachableRoute()) {
                unreachable.add(message.dst());
                continue;
            }
            LinkMessage link = message.oif() == oif ? null : byIndex.get(message.oif());
            Route other = link == null ? null : besideTunnel(message, link);
            Route route = other == null ? toRoute(message, ours, oif) : other;
            routes.add(route);
            if (!route.intact()) {
                altered.computeIfAbsent(route, any -> new ArrayDeque<>()).add(message);
            }
        }
        Table table =
                Table.of(routes, ours.values()).withUnreachable(unreachable).with(sinks(connection, thrown));
        return new KernelDump(
                new Dump(
                        withAddresses,
                        table,
                        foreignNexthops,
                        nexthopObjects,
                        gateways(connection, oif),
                        ProcFiles.forwarding(),
                        ForwardingSwitch.read(Family.IPV6) != 0,
                        byIndex.values().stream()
                                .filter(link -> !link.forwards())
                                .map(LinkMessage::name)
                                .collect(Collectors.toSet()),
                        links.stream()
                                .filter(link -> !link.carrier())
                                .map(LinkMessage::name)
                                .collect(Collectors.toSet()),
                        udpPorts),
                altered,
                groups,
                indexes);
    }

    /** The second route of a sink is added after the first and deleted before it. So most passes need no further request. */
    private static Sinks sinks(NetlinkConnection connection, Set<Prefix> thrown) throws KernelException {
        if (thrown.isEmpty()) {
            return Sinks.NONE;
        }
        RouteMessage.requestDumpOfDefaultTable(connection.request());
        List<Prefix> ended = connection
                .dump(
                        Uapi.RTM_NEWROUTE,
                        message ->
                                RouteMessage.isOursInDefaultTable(message) ? RouteMessage.destination(message) : null)
                .orThrow("list the routes", Errno.ENOENT);
        return new Sinks(thrown, Set.copyOf(ended));
    }

    /**
     * The gateways of the default route. Uses a route look-up instead of a dump: a router can have a million routes.
     */
    private static Set<Ipv4> gateways(NetlinkConnection connection, int tunnel) throws KernelException {
        return lookUp(connection, UNASSIGNED).orThrow("look up the default route").stream()
                .filter(route -> route.oif() != tunnel)
                .flatMap(route -> Optional.ofNullable(route.gateway()).stream())
                .collect(Collectors.toSet());
    }

    /** The route that packets to a destination take. No value and no error if the host has none. */
    static NetlinkConnection.Answer<RouteMessage> lookUp(NetlinkConnection connection, Ip dst) throws KernelException {
        RouteMessage.requestLookup(connection.request(), dst);
        return connection.ask(RouteMessage::decode, RouteMessage::isUnreachable);
    }

    private static List<LinkMessage> links(NetlinkConnection connection) throws KernelException {
        LinkMessage.requestDump(connection.request());
        return connection.dump(Uapi.RTM_NEWLINK, LinkMessage::decode).orThrow("list the links");
    }

    static List<AddressMessage> addresses(NetlinkConnection connection) throws KernelException {
        AddressMessage.requestDump(connection.request(), Family.IPV4);
        return connection.dump(Uapi.RTM_NEWADDR, AddressMessage::decode).orThrow("list the addresses");
    }

    private static List<AddressMessage> ipv6Addresses(NetlinkConnection connection) throws KernelException {
        AddressMessage.requestDump(connection.request(), Family.IPV6);
        return Ipv6Use.values(
                        connection.dump(
                                Uapi.RTM_NEWADDR,
                                message -> is(Family.IPV6, message) ? AddressMessage.decode(message) : null),
                        "addresses")
                .stream()
                .filter(address -> address.local().isUnicast())
                .toList();
    }

    /** A kernel without IPv6 answers a request for it with the entries of all other families. */
    private static boolean is(Family family, MessageReader message) throws NetlinkException {
        message.requirePayload(1);
        return message.u8(0) == Uapi.af(family);
    }

    private static List<Link> withAddresses(List<LinkMessage> links, List<AddressMessage> addresses) {
        // Older kernels with a backport of IFA_PROTO are recognized by an address that has it.
        boolean hasIfaProto = KERNEL_HAS_IFA_PROTO || addresses.stream().anyMatch(address -> address.protocol() != 0);
        Map<Integer, List<Link.Address>> byIndex = new HashMap<>();
        for (AddressMessage address : addresses) {
            byIndex.computeIfAbsent(address.index(), any -> new ArrayList<>()).add(address.address(hasIfaProto));
        }
        return links.stream()
                .map(link -> new Link(
                                link.name(),
                                link.kind(),
                                link.mtu(),
                                link.up(),
                                List.of(),
                                link.local(),
                                link.remote(),
                                List.of(),
                                link.tunnel())
                        .withAddresses(byIndex.getOrDefault(link.index(), List.of())))
                .toList();
    }

    /** Whether the kernel supports nexthop objects (Linux 5.3). Older kernels reject the request. */
    static boolean hasNexthopObjects(NetlinkConnection.Answer<NexthopMessage> nexthops) throws KernelException {
        nexthops.orThrow("list the nexthop objects", Errno.EOPNOTSUPP, Errno.EINVAL);
        return nexthops.error() == null;
    }

    private static List<RouteMessage> routes(NetlinkConnection connection, Family family) throws KernelException {
        RouteMessage.requestDump(connection.request(), Route.PROTOCOL, family);
        NetlinkConnection.Answer<RouteMessage> routes = connection.dump(
                Uapi.RTM_NEWROUTE,
                message ->
                        OwnershipMark.isManaged(message) && is(family, message) ? RouteMessage.decode(message) : null);
        // ENOENT: a new network namespace has no main table until a route is added.
        return family == Family.IPV4
                ? routes.orThrow("list the routes", Errno.ENOENT)
                : routes.orThrow("list the routes", Errno.ENOENT, Errno.EOPNOTSUPP);
    }

    /**
     * Takes gateway and link of a route with a nexthop object from that object: the kernel may omit them in the route
     * ({@code net.ipv4.nexthop_compat_mode}).
     */
    private static Route toRoute(RouteMessage message, Map<Long, Nexthop> nexthops, int oif) {
        Ipv4 gateway = message.gateway();
        boolean intact = gateway != null && message.oif() == oif && (message.flags() & Uapi.RTNH_F_ONLINK) != 0;
        if (message.nexthop() != 0) {
            Nexthop nexthop = nexthops.get(message.nexthop());
            intact = nexthop != null && nexthop.intact();
            gateway = nexthop == null ? gateway : nexthop.gateway();
        }
        intact &= message.isPlain() && message.source() == null && message.encap() == null;
        return new Route(
                message.dst(),
                gateway == null ? Ipv4.ANY : gateway,
                message.nexthop(),
                message.mtu(),
                intact,
                Via.TUNNEL,
                intact && message.metric() == Route.STANDBY_METRIC);
    }

    /** The route through another link than the tunnel; null unless it has a form that the agent writes. */
    private static @Nullable Route besideTunnel(RouteMessage message, LinkMessage link) {
        RouteEncap encap = message.encap();
        Ipv4 source = message.source();
        Ipv4 nodeIp = message.gateway();
        Via via;
        if (!message.isPlain() || message.nexthop() != 0 || (message.flags() & Uapi.RTNH_F_ONLINK) != 0) {
            return null;
        } else if (nodeIp != null && source != null && encap == null) {
            via = Via.gateway(link.name(), source);
        } else if (nodeIp != null || source != null || link.tunnel().device().isEmpty()) {
            return null;
        } else if (encap != null) {
            via = new Via(link.name(), Via.Form.ENCAP, encap.source(), encap.header());
            nodeIp = encap.destination();
        } else {
            via = Via.peerLink(link.name());
            nodeIp = link.remote();
        }
        return new Route(message.dst(), nodeIp, 0, message.mtu(), true, via, message.metric() == Route.STANDBY_METRIC);
    }
}
