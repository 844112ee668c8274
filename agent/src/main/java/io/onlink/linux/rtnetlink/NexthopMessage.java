package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A nexthop object ({@code struct nhmsg}, {@code linux/nexthop.h}).
 *
 * @param id NHA_ID, 1 to 2^32-1
 * @param protocol nh_protocol
 * @param flags nh_flags
 * @param gateway NHA_GATEWAY; null if it is missing or an IPv6 address
 * @param oif NHA_OIF, 0 if missing
 * @param special whether it is a group, a blackhole, an FDB nexthop or has an encapsulation
 * @param members IDs of the nexthop objects in NHA_GROUP; empty if it is no group
 */
public record NexthopMessage(
        long id, int protocol, int flags, @Nullable Ipv4 gateway, int oif, boolean special, List<Long> members) {
    private static final int NHMSG_BYTES = 8;

    /** {@code sizeof(struct nexthop_grp)}. The ID is its first field. */
    private static final int NEXTHOP_GRP_BYTES = 8;

    public NexthopMessage {
        members = List.copyOf(members);
    }

    public static NexthopMessage decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(NHMSG_BYTES);
        long id = 0;
        Ipv4 gateway = null;
        int oif = 0;
        boolean special = false;
        List<Long> members = new ArrayList<>();
        while (attributes.next()) {
            switch (attributes.type()) {
                case Uapi.NHA_ID -> id = Integer.toUnsignedLong(attributes.u32());
                case Uapi.NHA_OIF -> oif = attributes.u32();
                case Uapi.NHA_GATEWAY -> gateway = attributes.isIpv4() ? attributes.address() : null;
                case Uapi.NHA_GROUP -> {
                    special = true;
                    for (int at = 0; at < attributes.length(); at += NEXTHOP_GRP_BYTES) {
                        members.add(Integer.toUnsignedLong(attributes.u32At(at)));
                    }
                }
                case Uapi.NHA_BLACKHOLE, Uapi.NHA_ENCAP_TYPE, Uapi.NHA_FDB -> special = true;
                default -> {
                    // The agent writes no other attributes.
                }
            }
        }
        if (id == 0) {
            throw new NetlinkException("a nexthop object without an id");
        }
        return new NexthopMessage(id, message.u8(2), message.u32(4), gateway, oif, special, members);
    }

    /** Converts to the agent's model. {@code tunnel} is the index of the tunnel link. */
    Nexthop toNexthop(int tunnel) {
        boolean intact = gateway != null && !special && oif == tunnel && (flags & Uapi.RTNH_F_ONLINK) != 0;
        return new Nexthop(id, gateway == null ? Ipv4.ANY : gateway, intact);
    }

    public static void requestDump(MessageWriter writer) {
        writer.start(Uapi.RTM_GETNEXTHOP, Uapi.NLM_F_DUMP).u32(0).u32(0);
    }

    public static void write(MessageWriter writer, int flags, Nexthop nexthop, int oif) {
        writer.start(Uapi.RTM_NEWNEXTHOP, flags)
                .bytes(Uapi.AF_INET, 0, Route.PROTOCOL, 0)
                .u32(Uapi.RTNH_F_ONLINK)
                .u32(Uapi.NHA_ID, (int) nexthop.id())
                .u32(Uapi.NHA_OIF, oif)
                .address(Uapi.NHA_GATEWAY, nexthop.gateway());
    }

    public static void writeDelete(MessageWriter writer, long id) {
        writer.start(Uapi.RTM_DELNEXTHOP, 0).u32(0).u32(0).u32(Uapi.NHA_ID, (int) id);
    }
}
