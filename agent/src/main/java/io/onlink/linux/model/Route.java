package io.onlink.linux.model;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;

/**
 * One of our routes: in the main table, with the default metric and tos 0.
 *
 * @param dst the destination. It is the route's key, because table, tos and metric are fixed
 * @param gateway the peer's node IP
 * @param nexthop id of the nexthop object that has the gateway, 0 for a plain route
 * @param mtu of the path in bytes, written as a locked MTU with the matching advmss ({@code RTAX_MTU},
 *     {@code RTAX_LOCK}, {@code RTAX_ADVMSS}); 0 for the tunnel's own
 * @param intact whether all other attributes are as we write them; always true for a desired route
 * @param via its link and form
 * @param standby whether it has the metric {@value #STANDBY_METRIC}, so that only probes that ask for its link use it
 */
public record Route(Prefix dst, Ipv4 gateway, long nexthop, int mtu, boolean intact, Via via, boolean standby)
        implements Comparable<Route> {
    /**
     * Marks our routes, nexthop objects and addresses ({@code rtm_protocol}); named "onlink" in {@code rt_protos.d}.
     */
    public static final int PROTOCOL = 114;

    /** The worst metric: {@code RTA_PRIORITY} has 32 bits (rtnetlink(7)). */
    public static final long UNREACHABLE_METRIC = 0xffff_ffffL;

    /** Of a route of the type {@code throw}, which has priority over an unreachable one; see {@link Sinks}. */
    public static final long THROW_METRIC = UNREACHABLE_METRIC - 1;

    /** Above the default metric of both families: 0 and 1024. */
    public static final int STANDBY_METRIC = 2000;

    /** Bytes of an IP and a TCP header without options: MTU minus maximum segment size (RFC 9293 section 3.7.1). */
    public static int segmentHeaders(Family family) {
        return family.headerBytes() + 20;
    }

    /** A desired route without a nexthop object. */
    public static Route plain(Prefix dst, Ipv4 gateway) {
        return new Route(dst, gateway, 0, 0, true, Via.TUNNEL, false);
    }

    /** A desired route with a nexthop object. */
    public static Route through(Prefix dst, Nexthop nexthop) {
        return new Route(dst, nexthop.gateway(), nexthop.id(), 0, true, Via.TUNNEL, false);
    }

    public Route withMtu(int bytes) {
        return bytes == mtu ? this : new Route(dst, gateway, nexthop, bytes, intact, via, standby);
    }

    @Override
    public int compareTo(Route other) {
        return dst.compareTo(other.dst);
    }

    /** As {@code ip route} prints it, without the tunnel's name. */
    @Override
    public String toString() {
        return dst + (nexthop == 0 ? "" : " nhid " + nexthop) + " " + via.text(gateway)
                + (standby ? " metric " + STANDBY_METRIC : "") + metrics() + (intact ? "" : " (altered)");
    }

    private String metrics() {
        return mtu == 0 ? "" : " mtu lock " + mtu + " advmss " + (mtu - segmentHeaders(dst.family()));
    }
}
