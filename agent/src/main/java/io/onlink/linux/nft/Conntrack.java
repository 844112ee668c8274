package io.onlink.linux.nft;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and deletes tracked connections ({@code include/uapi/linux/netfilter/nfnetlink_conntrack.h}). */
public final class Conntrack {
    // With NFNL_SUBSYS_CTNETLINK in the upper byte.
    private static final int IPCTNL_MSG_CT_NEW = 0x100;
    private static final int IPCTNL_MSG_CT_GET = 0x101;
    private static final int IPCTNL_MSG_CT_DELETE = 0x102;

    private static final int CTA_TUPLE_ORIG = 1;
    private static final int CTA_TUPLE_REPLY = 2;
    private static final int CTA_STATUS = 3;
    private static final int CTA_ZONE = 18;
    private static final int CTA_TUPLE_IP = 1;
    private static final int CTA_IP_V4_SRC = 1;
    private static final int CTA_IP_V6_SRC = 3;
    /** The maximum number of entries that one call deletes. A port scan can leave more than the heap holds. */
    private static final int MAX_ENTRIES = 20_000;

    private Conntrack() {}

    /** Writes the request that deletes one entry. */
    private interface Deletion {
        void write(MessageWriter message);
    }

    /**
     * Deletes entries that have seen no reply, so that no working connection is interrupted. Returns their number.
     *
     * @param which gets the source, and the destination after DNAT
     */
    public static int deleteUnanswered(NetlinkConnection connection, BiPredicate<Ip, Ip> which) throws KernelException {
        AtomicInteger found = new AtomicInteger();
        connection.request().start(IPCTNL_MSG_CT_GET, Uapi.NLM_F_DUMP).bytes(0, 0, 0, 0);
        NetlinkConnection.Decoder<Deletion> decoder = message -> {
            Deletion deletion = deletion(message, which);
            found.addAndGet(deletion == null ? 0 : 1);
            return deletion;
        };
        List<Deletion> deletions = connection
                .dumpUntil(IPCTNL_MSG_CT_NEW, decoder, () -> found.get() >= MAX_ENTRIES)
                .orThrow("list the tracked connections");
        int deleted = 0;
        for (Deletion deletion : deletions) {
            deletion.write(connection.request().start(IPCTNL_MSG_CT_DELETE, 0));
            // An entry may have expired meanwhile.
            deleted += connection.execute(message -> null).isEmpty() ? 1 : 0;
        }
        return deleted;
    }

    /**
     * Returns the wanted addresses among the ends of the connections that have seen a reply. These include the
     * connections of workloads. The result is empty if the kernel tracks none, or if this process may not list them.
     */
    public static Set<Ip> answered(Predicate<Ip> wanted) throws KernelException {
        Set<Ip> found = new TreeSet<>();
        try (NetlinkConnection connection =
                new NetlinkConnection(() -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER))) {
            connection.request().start(IPCTNL_MSG_CT_GET, Uapi.NLM_F_DUMP).bytes(0, 0, 0, 0);
            NetlinkConnection.Decoder<Void> decoder = message -> {
                AttributeReader entry = message.attributes(NftUapi.NFGENMSG_BYTES);
                if ((entry.findBe32(CTA_STATUS, 0) & NftUapi.IPS_SEEN_REPLY) != 0) {
                    Stream.of(source(entry.findNest(CTA_TUPLE_ORIG)), source(entry.findNest(CTA_TUPLE_REPLY)))
                            .filter(end -> end != null && wanted.test(end))
                            .forEach(found::add);
                }
                return null;
            };
            var unused = connection
                    .dumpUntil(IPCTNL_MSG_CT_NEW, decoder, () -> found.size() >= MAX_ENTRIES)
                    .orThrow("list the tracked connections", Errno.EPERM, Errno.EINVAL, Errno.EOPNOTSUPP);
        }
        return found;
    }

    private static @Nullable Deletion deletion(MessageReader message, BiPredicate<Ip, Ip> which)
            throws NetlinkException {
        AttributeReader entry = message.attributes(NftUapi.NFGENMSG_BYTES);
        if ((entry.findBe32(CTA_STATUS, NftUapi.IPS_SEEN_REPLY) & NftUapi.IPS_SEEN_REPLY) != 0) {
            return null;
        }
        int family = message.u8(0);
        Ip source = source(entry.findNest(CTA_TUPLE_ORIG));
        Ip destination = source(entry.findNest(CTA_TUPLE_REPLY));
        // A request without a tuple would delete all entries.
        if (source == null || destination == null || !which.test(source, destination) || !entry.find(CTA_TUPLE_ORIG)) {
            return null;
        }
        byte[] tuple = entry.bytes();
        int zone = entry.find(CTA_ZONE) ? entry.be16() : 0;
        return request -> {
            request.bytes(family, 0, 0, 0).bytes(CTA_TUPLE_ORIG | Uapi.NLA_F_NESTED, tuple);
            if (zone != 0) {
                request.be16(CTA_ZONE, zone);
            }
        };
    }

    private static @Nullable Ip source(AttributeReader tuple) throws NetlinkException {
        AttributeReader addresses = tuple.findNest(CTA_TUPLE_IP);
        if (addresses.find(CTA_IP_V4_SRC)) {
            return addresses.address();
        }
        return addresses.find(CTA_IP_V6_SRC) ? addresses.address(Family.IPV6) : null;
    }
}
