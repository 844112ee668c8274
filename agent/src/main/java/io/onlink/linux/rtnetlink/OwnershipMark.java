package io.onlink.linux.rtnetlink;

import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;

/**
 * Tells the agent's routes, nexthop objects and addresses from those of other programs.
 *
 * <p>The agent marks everything it adds with protocol 114 ({@link Route#PROTOCOL}), so a later run recognizes it. {@code
 * Device} has the mark of the carriers' links. For tunnel and bridge, {@code host.restore} records which ones an agent has created.
 */
public final class OwnershipMark {
    private OwnershipMark() {}

    /**
     * Whether the agent manages the route that the message is about: a route of the main table with the mark. Marked
     * routes in other tables are not managed, except for the {@code Sinks}. Reads only the fixed header.
     */
    public static boolean isManaged(MessageReader route) throws NetlinkException {
        return RouteMessage.isMain(route) && route.u8(RouteMessage.PROTOCOL_OFFSET) == Route.PROTOCOL;
    }

    /** Whether another program added the route, in any table. False for the kernel's own routes ({@code proto kernel}). */
    static boolean isForeign(RouteMessage route) {
        return route.protocol() != Route.PROTOCOL && route.protocol() != Uapi.RTPROT_KERNEL;
    }

    static boolean isOurs(NexthopMessage nexthop) {
        return nexthop.protocol() == Route.PROTOCOL;
    }

    static boolean isOurs(AddressMessage address) {
        return address.protocol() == Route.PROTOCOL;
    }

    /** Who added the address. Without the mark that is unknown on kernels that lack IFA_PROTO (before Linux 5.18). */
    static Link.Maker maker(AddressMessage address, boolean hasIfaProto) {
        if (isOurs(address)) {
            return Link.Maker.US;
        }
        return hasIfaProto ? Link.Maker.OTHER : Link.Maker.UNKNOWN;
    }
}
