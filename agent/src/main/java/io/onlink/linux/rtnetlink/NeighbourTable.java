package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This record describes the kernel's table for ARP or for neighbour discovery. All network namespaces share these
 * tables. The constants are from {@code linux/rtnetlink.h} and {@code linux/neighbour.h}.
 *
 * @param limit the largest number of entries, which is the sysctl {@code gc_thresh3}
 * @param overflows how often the kernel has refused an entry since the boot, because the table was full
 */
public record NeighbourTable(Family family, int limit, long overflows) {
    private static final int RTM_NEWNEIGHTBL = 64;
    private static final int RTM_GETNEIGHTBL = 66;
    private static final int NDTMSG_BYTES = 4;
    private static final int NDTA_THRESH3 = 4;
    private static final int NDTA_STATS = 7;

    /** This is the offset of {@code ndts_table_fulls} in {@code struct ndt_stats}. */
    private static final int TABLE_FULLS_AT = 10 * Long.BYTES;

    /** Reads the tables of both families. */
    public static List<NeighbourTable> read() throws KernelException {
        try (NetlinkConnection connection = NetlinkConnection.open()) {
            connection.request().start(RTM_GETNEIGHTBL, Uapi.NLM_F_DUMP).u32(0);
            return connection.dump(RTM_NEWNEIGHTBL, NeighbourTable::decode).orThrow("read the neighbour tables");
        }
    }

    /** Returns null for the messages that have only the parameters of one link. */
    private static @Nullable NeighbourTable decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(NDTMSG_BYTES);
        int limit = 0;
        long overflows = -1;
        while (attributes.next()) {
            if (attributes.type() == NDTA_THRESH3) {
                limit = attributes.u32();
            } else if (attributes.type() == NDTA_STATS) {
                overflows = attributes.u64At(TABLE_FULLS_AT);
            }
        }
        if (overflows < 0 || (message.u8(0) != Uapi.AF_INET && message.u8(0) != Uapi.AF_INET6)) {
            return null;
        }
        return new NeighbourTable(message.u8(0) == Uapi.AF_INET ? Family.IPV4 : Family.IPV6, limit, overflows);
    }
}
