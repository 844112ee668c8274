package io.onlink.linux.rtnetlink;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import io.onlink.route.Route;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 route ({@code struct rtmsg}, rtnetlink(7)).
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
 * @param special whether the route has something that the agent never writes: several paths, other metrics, a realm or
 *     an encapsulation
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
        boolean special) {
    private static final int RTMSG_BYTES = 12;

    /** {@code offsetof(struct rtmsg, rtm_protocol)}. */
    static final int PROTOCOL_OFFSET = 5;

    /** {@code sizeof(struct rtnexthop)}. */
    private static final int RTNEXTHOP_BYTES = 8;

    /** In {@code RTAX_LOCK}: path MTU discovery does not change the route's MTU. */
    private static final int LOCK_MTU = 1 << Uapi.RTAX_MTU;

    private static final int OTHER_METRICS = -1;

    /** Whether the message is about an IPv4 default route of the main table. Reads only the fixed header. */
    static boolean isDefault(MessageReader message) throws NetlinkException {
        return isMain(message) && message.u8(1) == 0;
    }

    /** Whether the message is about an IPv4 route of the main table. Reads only the fixed header. */
    static boolean isMain(MessageReader message) throws NetlinkException {
        message.requirePayload(RTMSG_BYTES);
        return message.u8(0) == Uapi.AF_INET && message.u8(4) == Uapi.RT_TABLE_MAIN;
    }

    public static RouteMessage decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(RTMSG_BYTES);
        Ipv4 dst = Ipv4.ANY;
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
            switch (attributes.type()) {
                case Uapi.RTA_DST -> dst = attributes.address();
                case Uapi.RTA_GATEWAY -> gateway = attributes.address();
                case Uapi.RTA_PREFSRC -> source = attributes.address();
                case Uapi.RTA_OIF -> oif = attributes.u32();
                case Uapi.RTA_PRIORITY -> metric = Integer.toUnsignedLong(attributes.u32());
                case Uapi.RTA_NH_ID -> nexthop = Integer.toUnsignedLong(attributes.u32());
                case Uapi.RTA_TABLE -> table = Integer.toUnsignedLong(attributes.u32());
                case Uapi.RTA_METRICS -> {
                    mtu = mtu(attributes.nest());
                    special |= mtu == OTHER_METRICS;
                }
                case Uapi.RTA_MULTIPATH -> {
                    paths = paths(attributes);
                    special = true;
                }
                case Uapi.RTA_FLOW, Uapi.RTA_VIA, Uapi.RTA_ENCAP, Uapi.RTA_ENCAP_TYPE -> special = true;
                default -> {
                    // Other attributes are neither part of the key nor written by the agent.
                }
            }
        }
        return new RouteMessage(
                prefix(dst, message.u8(1)),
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
                special);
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

    /** The destination, without decoding the other attributes. */
    static Prefix destination(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(RTMSG_BYTES);
        while (attributes.next()) {
            if (attributes.type() == Uapi.RTA_DST) {
                return prefix(attributes.address(), message.u8(1));
            }
        }
        return prefix(Ipv4.ANY, message.u8(1));
    }

    /** RTAX_MTU if the metrics are as the agent writes them, 0 if there are none, otherwise {@link #OTHER_METRICS}. */
    private static int mtu(AttributeReader metrics) throws NetlinkException {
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
        boolean ours = mtu > 0 && advmss == mtu - Route.SEGMENT_HEADERS && lock == LOCK_MTU && !others;
        boolean none = mtu == 0 && advmss == 0 && lock == 0 && !others;
        return ours || none ? mtu : OTHER_METRICS;
    }

    private static Prefix prefix(Ipv4 dst, int length) throws NetlinkException {
        if (length > 32 || !Prefix.of(dst, length).base().equals(dst)) {
            throw new NetlinkException("a route to " + dst + "/" + length + ", which is no prefix");
        }
        return Prefix.of(dst, length);
    }

    /** The route as the kernel returns it after the agent has written it. {@code oif} is the tunnel's index. */
    public static RouteMessage of(Route route, int oif) {
        boolean plain = route.nexthop() == 0;
        return new RouteMessage(
                route.dst(),
                0,
                Uapi.RT_TABLE_MAIN,
                Route.PROTOCOL,
                Uapi.RT_SCOPE_UNIVERSE,
                Uapi.RTN_UNICAST,
                plain ? Uapi.RTNH_F_ONLINK : 0,
                plain ? route.gateway() : null,
                plain ? oif : 0,
                Set.of(),
                0,
                route.nexthop(),
                null,
                route.mtu(),
                false);
    }

    /** Whether the route is as the agent writes it, apart from gateway, link and onlink flag. */
    boolean isPlain() {
        return metric == 0
                && tos == 0
                && scope == Uapi.RT_SCOPE_UNIVERSE
                && type == Uapi.RTN_UNICAST
                && source == null
                && !special;
    }

    /**
     * Requests the main table's routes with that protocol. Kernels before 4.20 ignore the filter and return all routes.
     */
    public static void requestDump(MessageWriter writer, int protocol) {
        writer.start(Uapi.RTM_GETROUTE, Uapi.NLM_F_DUMP)
                .bytes(Uapi.AF_INET, 0, 0, 0)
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

    /** Requests the route that the kernel would use for a destination ({@code ip route get}). */
    static void requestLookup(MessageWriter writer, Ipv4 dst) {
        writer.start(Uapi.RTM_GETROUTE, 0)
                .bytes(Uapi.AF_INET, 32, 0, 0)
                .bytes(0, 0, 0, 0)
                .u32(0)
                .address(Uapi.RTA_DST, dst);
    }

    /** Whether a look-up failed because there is no route, or one of type unreachable, blackhole or prohibit. */
    static boolean isUnreachable(NetlinkError error) {
        return switch (error.errno()) {
            case Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.EINVAL, Errno.EACCES -> true;
            default -> false;
        };
    }

    /** Writes a route with a gateway and the onlink flag. */
    public static void writePlain(MessageWriter writer, int flags, Route route, int oif) {
        start(writer, flags, route.dst(), Uapi.RTNH_F_ONLINK)
                .address(Uapi.RTA_GATEWAY, route.gateway())
                .u32(Uapi.RTA_OIF, oif);
        writeMetrics(writer, route.mtu());
    }

    /** Writes a route through a nexthop object, which determines gateway, link and onlink flag. */
    public static void writeThrough(MessageWriter writer, int flags, Route route) {
        start(writer, flags, route.dst(), 0).u32(Uapi.RTA_NH_ID, (int) route.nexthop());
        writeMetrics(writer, route.mtu());
    }

    private static void writeMetrics(MessageWriter writer, int mtu) {
        if (mtu != 0) {
            writer.nest(
                    Uapi.RTA_METRICS,
                    metrics -> metrics.u32(Uapi.RTAX_LOCK, LOCK_MTU)
                            .u32(Uapi.RTAX_MTU, mtu)
                            .u32(Uapi.RTAX_ADVMSS, mtu - Route.SEGMENT_HEADERS));
        }
    }

    private static MessageWriter start(MessageWriter writer, int flags, Prefix dst, int routeFlags) {
        return writer.start(Uapi.RTM_NEWROUTE, flags)
                .bytes(Uapi.AF_INET, dst.length(), 0, 0)
                .bytes(Uapi.RT_TABLE_MAIN, Route.PROTOCOL, Uapi.RT_SCOPE_UNIVERSE, Uapi.RTN_UNICAST)
                .u32(routeFlags)
                .address(Uapi.RTA_DST, dst.base().v4());
    }

    /** Writes the deletion of exactly this route. It matches no other route to the same destination. */
    public void writeDelete(MessageWriter writer) {
        writer.start(Uapi.RTM_DELROUTE, 0)
                .bytes(Uapi.AF_INET, dst.length(), 0, tos)
                .bytes(Uapi.RT_TABLE_MAIN, protocol, scope, type)
                .u32(0)
                .address(Uapi.RTA_DST, dst.base().v4());
        if (metric != 0) {
            writer.u32(Uapi.RTA_PRIORITY, (int) metric);
        }
        writeMetrics(writer, mtu);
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
