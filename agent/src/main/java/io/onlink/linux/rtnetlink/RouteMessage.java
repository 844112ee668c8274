package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Ipv6;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A route ({@code struct rtmsg}, rtnetlink(7)).
 *
 * @param dst RTA_DST and rtm_dst_len. Destination, tos, metric and table are the route's key
 * @param tos rtm_tos
 * @param table RTA_TABLE, or rtm_table if that is missing
 * @param protocol rtm_protocol
 * @param scope rtm_scope
 * @param type rtm_type
 * @param flags rtm_flags
 * @param gateway RTA_GATEWAY, null if missing
 * @param oif RTA_OIF, 0 if missing
 * @param paths links in RTA_MULTIPATH. A multipath route has no gateway and no oif
 * @param metric RTA_PRIORITY
 * @param nexthop RTA_NH_ID, 0 if the route uses no nexthop object
 * @param source RTA_PREFSRC, null if missing
 * @param mtu RTAX_MTU in bytes if RTA_METRICS has the values that the agent writes; otherwise 0
 * @param special whether the route has something that the agent never writes: several paths, other metrics, a realm, an
 *     IPv6 gateway or source, or another encapsulation
 * @param encap null if missing
 */
public record RouteMessage(
        Prefix dst,
        int tos,
        long table,
        int protocol,
        int scope,
        int type,
        int flags,
        @Nullable Ipv4 gateway,
        int oif,
        Set<Integer> paths,
        long metric,
        long nexthop,
        @Nullable Ipv4 source,
        int mtu,
        boolean special,
        @Nullable RouteEncap encap) {
    private static final int RTMSG_BYTES = 12;

    /** {@code offsetof(struct rtmsg, rtm_protocol)}. */
    static final int PROTOCOL_OFFSET = 5;

    /** {@code sizeof(struct rtnexthop)}. */
    private static final int RTNEXTHOP_BYTES = 8;

    /** In {@code RTAX_LOCK}: path MTU discovery does not change the route's MTU. */
    private static final int LOCK_MTU = 1 << Uapi.RTAX_MTU;

    private static final int OTHER_METRICS = -1;

    /** Without this flag, an IPv4 look-up always names the main table. */
    private static final int RTM_F_LOOKUP_TABLE = 0x1000;

    /** With this flag, a look-up answers with the entry of the table that has matched. */
    private static final int RTM_F_FIB_MATCH = 0x2000;

    // The protocols of routes are in linux/rtnetlink.h.
    private static final int RTPROT_STATIC = 4;
    private static final int RTPROT_DHCP = 16;

    /** {@code IP6_RT_PRIO_USER}: the metric of an IPv6 route that is added without one. */
    private static final int IPV6_METRIC = 1024;

    /** Whether the message is about an IPv4 default route of the main table. Reads only the fixed header. */
    static boolean isDefault(MessageReader message) throws NetlinkException {
        return isMain(message) && message.u8(0) == Uapi.AF_INET && message.u8(1) == 0;
    }

    /** Whether the message is about an IPv4 or IPv6 route of the main table. Reads only the fixed header. */
    static boolean isMain(MessageReader message) throws NetlinkException {
        message.requirePayload(RTMSG_BYTES);
        return (message.u8(0) == Uapi.AF_INET || message.u8(0) == Uapi.AF_INET6) && message.u8(4) == Uapi.RT_TABLE_MAIN;
    }

    /** Whether the message is about a route that forwards packets. Reads only the fixed header. */
    static boolean isUnicast(MessageReader message) throws NetlinkException {
        message.requirePayload(RTMSG_BYTES);
        return message.u8(7) == Uapi.RTN_UNICAST;
    }

    public static RouteMessage decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(RTMSG_BYTES);
        Family family = Uapi.family(message.u8(0));
        AttributeReader encapData = null;
        int encapType = 0;
        Ipv4 gateway = null;
        Ipv4 source = null;
        int oif = 0;
        Set<Integer> paths = Set.of();
        long metric = 0;
        long nexthop = 0;
        long table = message.u8(4);
        int mtu = 0;
        boolean special = false;
        while (attributes.next()) {
            if (family == Family.IPV6
                    && (attributes.type() == Uapi.RTA_GATEWAY || attributes.type() == Uapi.RTA_PREFSRC)) {
                special = true;
                continue;
            }
            switch (attributes.type()) {
                case Uapi.RTA_GATEWAY -> gateway = attributes.address();
                case Uapi.RTA_PREFSRC -> source = attributes.address();
                case Uapi.RTA_OIF -> oif = attributes.u32();
                case Uapi.RTA_PRIORITY -> metric = Integer.toUnsignedLong(attributes.u32());
                case Uapi.RTA_NH_ID -> nexthop = Integer.toUnsignedLong(attributes.u32());
                case Uapi.RTA_TABLE -> table = Integer.toUnsignedLong(attributes.u32());
                case Uapi.RTA_METRICS -> {
                    mtu = mtu(attributes.nest(), family);
                    special |= mtu == OTHER_METRICS;
                }
                case Uapi.RTA_MULTIPATH -> {
                    paths = paths(attributes);
                    special = true;
                }
                case Uapi.RTA_FLOW, Uapi.RTA_VIA -> special = true;
                case Uapi.RTA_ENCAP -> encapData = attributes.nest();
                case Uapi.RTA_ENCAP_TYPE -> encapType = attributes.u16At(0);
                default -> {
                    // Other attributes are neither part of the key nor written by the agent.
                }
            }
        }
        RouteEncap encap =
                encapData != null && encapType == RouteEncap.LWTUNNEL_ENCAP_IP ? RouteEncap.read(encapData) : null;
        return new RouteMessage(
                destination(message),
                message.u8(3),
                table,
                message.u8(PROTOCOL_OFFSET),
                message.u8(6),
                message.u8(7),
                message.u32(8),
                gateway,
                oif,
                paths,
                metric,
                nexthop,
                source,
                Math.max(0, mtu),
                special || (encapData != null && encap == null),
                encap);
    }

    /**
     * The links in RTA_MULTIPATH: an array of {@code struct rtnexthop} (length, flags, hops, link), each with
     * attributes and padded to 4 bytes.
     */
    static Set<Integer> paths(AttributeReader paths) throws NetlinkException {
        Set<Integer> links = new HashSet<>();
        int next = 0;
        while (next < paths.length()) {
            int size = paths.u16At(next);
            if (size < RTNEXTHOP_BYTES || size > paths.length() - next) {
                throw new NetlinkException(
                        "a path of " + size + " bytes where " + (paths.length() - next) + " are left");
            }
            links.add(paths.u32At(next + 4));
            next += size + 3 & ~3;
        }
        return links;
    }

    /** Whether the route or one of its paths uses the link. */
    boolean leavesBy(int link) {
        return oif == link || paths.contains(link);
    }

    /** Whether only the nexthop object tells which link the route uses. */
    boolean leavesByObject() {
        return nexthop != 0 && oif == 0 && paths.isEmpty();
    }

    /** Whether it is a route of IPv4 or IPv6 that forwards its packets, or delivers them to this host. */
    static boolean delivers(MessageReader message) throws NetlinkException {
        return (isUnicast(message) || message.u8(7) == Uapi.RTN_LOCAL)
                && (message.u8(0) == Uapi.AF_INET || message.u8(0) == Uapi.AF_INET6);
    }

    /** The destination, without decoding the other attributes. */
    static Prefix destination(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(RTMSG_BYTES);
        while (attributes.next()) {
            if (attributes.type() == Uapi.RTA_DST) {
                return prefix(attributes.address(Uapi.family(message.u8(0))), message.u8(1));
            }
        }
        return prefix(message.u8(0) == Uapi.AF_INET6 ? Ipv6.ANY : Ipv4.ANY, message.u8(1));
    }

    /** RTAX_MTU if the metrics are as the agent writes them, 0 if there are none, otherwise {@link #OTHER_METRICS}. */
    private static int mtu(AttributeReader metrics, Family family) throws NetlinkException {
        int mtu = 0;
        int advmss = 0;
        int lock = 0;
        boolean others = false;
        while (metrics.next()) {
            switch (metrics.type()) {
                case Uapi.RTAX_MTU -> mtu = metrics.u32();
                case Uapi.RTAX_ADVMSS -> advmss = metrics.u32();
                case Uapi.RTAX_LOCK -> lock = metrics.u32();
                default -> others = true;
            }
        }
        boolean ours = mtu > 0 && advmss == mtu - Route.segmentHeaders(family) && lock == LOCK_MTU && !others;
        boolean none = mtu == 0 && advmss == 0 && lock == 0 && !others;
        return ours || none ? mtu : OTHER_METRICS;
    }

    private static Prefix prefix(Ip dst, int length) throws NetlinkException {
        if (length > dst.family().bits() || !Prefix.of(dst, length).base().equals(dst)) {
            throw new NetlinkException("a route to " + dst + "/" + length + ", which is no prefix");
        }
        return Prefix.of(dst, length);
    }

    /** The route as the kernel returns it after the agent has written it. {@code oif} is the index of its link. */
    public static RouteMessage of(Route route, int oif) {
        boolean plain = route.nexthop() == 0;
        Via via = route.via();
        boolean neighbour = via.form() == Via.Form.GATEWAY;
        return new RouteMessage(
                route.dst(),
                0,
                Uapi.RT_TABLE_MAIN,
                Route.PROTOCOL,
                Uapi.RT_SCOPE_UNIVERSE,
                Uapi.RTN_UNICAST,
                plain && via.isTunnel() ? Uapi.RTNH_F_ONLINK : 0,
                plain && (via.isTunnel() || neighbour) ? route.gateway() : null,
                plain ? oif : 0,
                Set.of(),
                route.standby() ? Route.STANDBY_METRIC : defaultMetric(route.dst()),
                route.nexthop(),
                neighbour ? via.source() : null,
                route.mtu(),
                false,
                via.form() == Via.Form.ENCAP ? new RouteEncap(via.source(), route.gateway(), via.header()) : null);
    }

    private static int defaultMetric(Prefix dst) {
        return dst.family() == Family.IPV4 ? 0 : IPV6_METRIC;
    }

    /** Whether the route is as the agent writes it, apart from what {@link Via} describes. */
    boolean isPlain() {
        return (metric == defaultMetric(dst) || (metric == Route.STANDBY_METRIC && nexthop == 0))
                && tos == 0
                && scope == Uapi.RT_SCOPE_UNIVERSE
                && type == Uapi.RTN_UNICAST
                && !special;
    }

    /**
     * Requests the main table's routes with that protocol. Kernels before 4.20 ignore the filter and return all routes.
     */
    public static void requestDump(MessageWriter writer, int protocol, Family family) {
        writer.start(Uapi.RTM_GETROUTE, Uapi.NLM_F_DUMP)
                .bytes(Uapi.af(family), 0, 0, 0)
                .bytes(Uapi.RT_TABLE_MAIN, protocol, 0, 0)
                .u32(0);
    }

    /** Requests the routes of all tables through a link, or through any link if {@code oif} is 0. */
    static void requestDumpOfAll(MessageWriter writer, int oif) {
        writer.start(Uapi.RTM_GETROUTE, Uapi.NLM_F_DUMP)
                .bytes(Uapi.AF_INET, 0, 0, 0)
                .bytes(0, 0, 0, 0)
                .u32(0);
        if (oif != 0) {
            writer.u32(Uapi.RTA_OIF, oif);
        }
    }

    /** Requests all routes of all families. */
    static void requestDumpOfAllFamilies(MessageWriter writer) {
        writer.start(Uapi.RTM_GETROUTE, Uapi.NLM_F_DUMP).u32(0).u32(0).u32(0);
    }

    /** Requests the route that the kernel would use for a destination ({@code ip route get}). */
    static void requestLookup(MessageWriter writer, Ip dst) {
        startLookup(writer, dst, 0, 0);
    }

    /** Requests the entry of the table that the kernel would use for a destination ({@code ip route get fibmatch}). */
    static void requestMatch(MessageWriter writer, Ip dst) {
        startLookup(writer, dst, 0, RTM_F_FIB_MATCH);
    }

    /** Requests the entry of the table for a packet that this host sends from one of its own addresses. */
    static void requestMatch(MessageWriter writer, Ip dst, Ip source) {
        startLookup(writer, dst, source.family().bits(), RTM_F_FIB_MATCH).address(Uapi.RTA_SRC, source);
    }

    /** Requests the route of a packet that arrives from this source on the link with the index {@code iif}. */
    static void requestLookup(MessageWriter writer, Ip dst, Ip source, int iif) {
        startLookup(writer, dst, source.family().bits(), 0)
                .address(Uapi.RTA_SRC, source)
                .u32(Uapi.RTA_IIF, iif);
    }

    /** The same for a packet that this host sends from one of its own addresses. */
    static void requestLookup(MessageWriter writer, Ip dst, Ip source) {
        startLookup(writer, dst, source.family().bits(), 0).address(Uapi.RTA_SRC, source);
    }

    private static MessageWriter startLookup(MessageWriter writer, Ip dst, int sourceLength, int flags) {
        return writer.start(Uapi.RTM_GETROUTE, 0)
                .bytes(Uapi.af(dst.family()), dst.family().bits(), sourceLength, 0)
                .bytes(0, 0, 0, 0)
                .u32(flags | (dst.family() == Family.IPV4 ? RTM_F_LOOKUP_TABLE : 0))
                .address(Uapi.RTA_DST, dst);
    }

    /** Whether a look-up failed because there is no route, or one of type unreachable, blackhole or prohibit. */
    static boolean isUnreachable(NetlinkError error) {
        return switch (error.errno()) {
            case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EINVAL, Errno.EACCES -> true;
            default -> false;
        };
    }

    /** Returns whether the route comes from an address, a user or DHCP, and so from no routing daemon. */
    boolean isStatic() {
        return protocol <= RTPROT_STATIC || protocol == RTPROT_DHCP;
    }

    /** Whether it has the form of the unreachable routes. */
    boolean isUnreachableRoute() {
        return type == Uapi.RTN_UNREACHABLE
                && metric == Route.UNREACHABLE_METRIC
                && tos == 0
                && scope == Uapi.RT_SCOPE_UNIVERSE;
    }

    /** Whether it has the form of the first route of the {@code Sinks}. */
    boolean isThrowRoute() {
        return type == Uapi.RTN_THROW && metric == Route.THROW_METRIC && tos == 0 && dst.family() == Family.IPV4;
    }

    /** Requests the IPv4 routes of the table {@code default}, as {@link #requestDump} does. */
    static void requestDumpOfDefaultTable(MessageWriter writer) {
        writer.start(Uapi.RTM_GETROUTE, Uapi.NLM_F_DUMP)
                .bytes(Uapi.AF_INET, 0, 0, 0)
                .bytes(Uapi.RT_TABLE_DEFAULT, Route.PROTOCOL, 0, 0)
                .u32(0);
    }

    /** Whether the message is about one of our routes in that table. Reads only the fixed header. */
    static boolean isOursInDefaultTable(MessageReader message) throws NetlinkException {
        message.requirePayload(RTMSG_BYTES);
        return message.u8(4) == Uapi.RT_TABLE_DEFAULT && message.u8(PROTOCOL_OFFSET) == Route.PROTOCOL;
    }

    /** Writes the addition or deletion of an unreachable route. A foreign route may have the same metric. */
    static void writeUnreachable(MessageWriter writer, Change.SetUnreachable route, int tunnel) {
        boolean add = route.present();
        boolean end = route.form() == Change.SetUnreachable.Form.END;
        int type = switch (route.form()) {
            case UNREACHABLE -> Uapi.RTN_UNREACHABLE;
            case THROW -> Uapi.RTN_THROW;
            case END -> Uapi.RTN_UNICAST;
        };
        Prefix dst = route.dst();
        writer.start(add ? Uapi.RTM_NEWROUTE : Uapi.RTM_DELROUTE, add ? Uapi.NLM_F_CREATE | Uapi.NLM_F_APPEND : 0)
                .bytes(Uapi.af(dst.family()), dst.length(), 0, 0)
                .bytes(end ? Uapi.RT_TABLE_DEFAULT : Uapi.RT_TABLE_MAIN, Route.PROTOCOL, Uapi.RT_SCOPE_UNIVERSE, type)
                .u32(0)
                .address(Uapi.RTA_DST, dst.base())
                .u32(Uapi.RTA_PRIORITY, (int) (type == Uapi.RTN_THROW ? Route.THROW_METRIC : Route.UNREACHABLE_METRIC));
        if (end && add) {
            writer.u32(Uapi.RTA_OIF, tunnel);
        }
    }

    /** Writes a route without a nexthop object. */
    public static void writePlain(MessageWriter writer, int flags, Route route, int oif) {
        RouteMessage message = of(route, oif);
        start(writer, flags, route.dst(), message.flags);
        if (message.gateway != null) {
            writer.address(Uapi.RTA_GATEWAY, message.gateway);
        }
        writer.u32(Uapi.RTA_OIF, oif);
        if (message.source != null) {
            writer.address(Uapi.RTA_PREFSRC, message.source);
        }
        if (message.encap != null) {
            message.encap.write(writer);
        }
        if (message.metric != 0) {
            writer.u32(Uapi.RTA_PRIORITY, (int) message.metric);
        }
        writeMetrics(writer, route.dst(), route.mtu());
    }

    /** Writes a route through a nexthop object, which determines gateway, link and onlink flag. */
    public static void writeThrough(MessageWriter writer, int flags, Route route) {
        start(writer, flags, route.dst(), 0).u32(Uapi.RTA_NH_ID, (int) route.nexthop());
        writeMetrics(writer, route.dst(), route.mtu());
    }

    private static void writeMetrics(MessageWriter writer, Prefix dst, int mtu) {
        if (mtu != 0) {
            writer.nest(
                    Uapi.RTA_METRICS,
                    metrics -> metrics.u32(Uapi.RTAX_LOCK, LOCK_MTU)
                            .u32(Uapi.RTAX_MTU, mtu)
                            .u32(Uapi.RTAX_ADVMSS, mtu - Route.segmentHeaders(dst.family())));
        }
    }

    private static MessageWriter start(MessageWriter writer, int flags, Prefix dst, int routeFlags) {
        return writer.start(Uapi.RTM_NEWROUTE, flags)
                .bytes(Uapi.af(dst.family()), dst.length(), 0, 0)
                .bytes(Uapi.RT_TABLE_MAIN, Route.PROTOCOL, Uapi.RT_SCOPE_UNIVERSE, Uapi.RTN_UNICAST)
                .u32(routeFlags)
                .address(Uapi.RTA_DST, dst.base());
    }

    /** Writes the deletion of exactly this route. It matches no other route to the same destination. */
    public void writeDelete(MessageWriter writer) {
        writer.start(Uapi.RTM_DELROUTE, 0)
                .bytes(Uapi.af(dst.family()), dst.length(), 0, tos)
                .bytes(Uapi.RT_TABLE_MAIN, protocol, scope, type)
                .u32(0)
                .address(Uapi.RTA_DST, dst.base());
        if (metric != 0) {
            writer.u32(Uapi.RTA_PRIORITY, (int) metric);
        }
        writeMetrics(writer, dst, mtu);
        if (mtu == 0 && !special && dst.family() == Family.IPV4) {
            // A request without metrics would match a route with any MTU.
            writer.nest(Uapi.RTA_METRICS, metrics -> metrics.u32(Uapi.RTAX_MTU, 0));
        }
        if (nexthop != 0) {
            writer.u32(Uapi.RTA_NH_ID, (int) nexthop);
            return;
        }
        if (oif != 0) {
            writer.u32(Uapi.RTA_OIF, oif);
        }
        if (gateway != null) {
            writer.address(Uapi.RTA_GATEWAY, gateway);
        }
    }
}
