package io.onlink.feature.fastpath;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * This class reads the busy connections that {@link LeaseRules} has found, and makes the changes that {@link
 * TrackedFlow} asks for. The messages are those of {@code linux/netfilter/nfnetlink_conntrack.h}. One thread at a time
 * may use it.
 */
final class Handover implements AutoCloseable {
    private static final int IPCTNL_MSG_CT_NEW = 0x100;
    private static final int IPCTNL_MSG_CT_GET = 0x101;
    private static final int CTA_TUPLE_ORIG = 1;
    private static final int CTA_PROTOINFO = 4;
    private static final int CTA_TIMEOUT = 7;
    private static final int CTA_LABELS = 22;
    private static final int CTA_LABELS_MASK = 23;
    private static final int CTA_TUPLE_IP = 1;
    private static final int CTA_TUPLE_PROTO = 2;
    private static final int CTA_IP_V4_SRC = 1;
    private static final int CTA_IP_V4_DST = 2;
    private static final int CTA_PROTO_NUM = 1;
    private static final int CTA_PROTO_SRC_PORT = 2;
    private static final int CTA_PROTO_DST_PORT = 3;
    private static final int CTA_PROTOINFO_TCP = 1;
    private static final int CTA_PROTOINFO_TCP_STATE = 1;
    private static final int CTA_PROTOINFO_TCP_FLAGS_ORIGINAL = 4;
    private static final int CTA_PROTOINFO_TCP_FLAGS_REPLY = 5;

    /** Two reads of the watched connections fit into {@link NftSet#LATELY_TIMEOUT} after a connection's last packet. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private static final int KEY_BYTES = 20;
    private static final int BATCH_BYTES = NetlinkConnection.BATCH * 256;

    /** This is a {@code struct nf_ct_tcp_flags}: the new flags, and the mask of those that change. */
    private static final byte[] CLEAN_FLAGS = {
        TrackedFlow.BE_LIBERAL, TrackedFlow.BE_LIBERAL | TrackedFlow.DATA_UNACKNOWLEDGED | TrackedFlow.MAXACK_SET
    };

    private final NetlinkConnection connection = OwnedTable.connect();
    private final NftReader table = new NftReader(connection, NftUapi.NFPROTO_INET, TableNames.NAT, false);

    // These are the time between two reads of the watched connections, and the time of the last read.
    private Duration pause = LONGEST_PAUSE;
    private long watchedAt = System.nanoTime() - LONGEST_PAUSE.toNanos();

    /** Connects to the kernel in the calling thread's network namespace. */
    Handover() throws KernelException {}

    /**
     * Corrects the busy connections, and from time to time all that were handed over. Call it once a second.
     *
     * @param takesNew whether to hand new connections over
     * @param now a time of {@link System#nanoTime}
     */
    void pass(boolean takesNew, long now) throws KernelException {
        correct(LeaseRules.BUSY, takesNew);
        if (now - watchedAt >= pause.toNanos()) {
            correct(LeaseRules.WATCHED, takesNew);
            watchedAt = now;
        }
    }

    /** Corrects all connections that were handed over. Call it after the last lease has ended. */
    void finish() throws KernelException {
        correct(LeaseRules.WATCHED, false);
    }

    private void correct(NftSet set, boolean takesNew) throws KernelException {
        List<NftElement> all = table.elements(set.name());
        if (all.isEmpty()) {
            return;
        }
        int unacknowledged = timeout("unacknowledged", 300);
        int retransmitted = timeout("max_retrans", 300);
        // The kernel must not forget a connection before its correction, also on a host with short timeouts.
        pause = Duration.ofSeconds(Math.min(LONGEST_PAUSE.toSeconds(), Math.min(unacknowledged, retransmitted) / 4));
        TrackedFlow.Timeouts timeouts =
                new TrackedFlow.Timeouts(timeout("established", 432_000), Math.max(unacknowledged, retransmitted));
        for (int from = 0; from < all.size(); from += NetlinkConnection.BATCH) {
            var flows = read(all.subList(from, Math.min(all.size(), from + NetlinkConnection.BATCH)));
            flows.removeIf(flow -> !takesNew && !flow.getValue().handedOver());
            update(flows, timeouts);
        }
    }

    private static int timeout(String state, int kernelDefault) {
        return ProcFiles.read("../netfilter/nf_conntrack_tcp_timeout_" + state).orElse(kernelDefault);
    }

    /** Returns the connections that still exist, each with its encoded tuple. */
    private List<Map.Entry<byte[], TrackedFlow>> read(List<NftElement> busy) throws KernelException {
        MessageWriter batch = connection.request(BATCH_BYTES);
        for (NftElement element : busy) {
            ByteBuffer key = ByteBuffer.wrap(Arrays.copyOf(HexFormat.of().parseHex(element.key()), KEY_BYTES));
            start(batch, IPCTNL_MSG_CT_GET)
                    .nest(
                            CTA_TUPLE_ORIG,
                            tuple -> tuple.nest(
                                            CTA_TUPLE_IP,
                                            ip -> ip.be32(CTA_IP_V4_SRC, key.getInt(0))
                                                    .be32(CTA_IP_V4_DST, key.getInt(4)))
                                    .nest(
                                            CTA_TUPLE_PROTO,
                                            ports -> ports.u8(CTA_PROTO_NUM, key.get(8))
                                                    .be16(CTA_PROTO_SRC_PORT, key.getShort(12))
                                                    .be16(CTA_PROTO_DST_PORT, key.getShort(16))));
        }
        List<Map.Entry<byte[], TrackedFlow>> found = new ArrayList<>();
        execute(message -> {
            AttributeReader entry = message.attributes(NftUapi.NFGENMSG_BYTES);
            return entry.find(CTA_TUPLE_ORIG) && found.add(Map.entry(entry.bytes(), decode(entry)));
        });
        return found;
    }

    private static TrackedFlow decode(AttributeReader entry) throws NetlinkException {
        BitSet labels = entry.find(CTA_LABELS) ? BitSet.valueOf(entry.bytes()) : new BitSet();
        AttributeReader tcp = entry.findNest(CTA_PROTOINFO).findNest(CTA_PROTOINFO_TCP);
        return new TrackedFlow(
                labels.get(LeaseRules.HANDED_OVER),
                labels.get(LeaseRules.WAITS),
                tcp.find(CTA_PROTOINFO_TCP_STATE) ? tcp.u8() : TrackedFlow.NOT_TCP,
                tcp.find(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL) ? tcp.u8At(0) : 0,
                tcp.find(CTA_PROTOINFO_TCP_FLAGS_REPLY) ? tcp.u8At(0) : 0,
                entry.findBe32(CTA_TIMEOUT, 0));
    }

    private void update(List<Map.Entry<byte[], TrackedFlow>> flows, TrackedFlow.Timeouts timeouts)
            throws KernelException {
        MessageWriter batch = connection.request(BATCH_BYTES);
        for (Map.Entry<byte[], TrackedFlow> flow : flows) {
            flow.getValue().update(timeouts).ifPresent(update -> write(batch, flow.getKey(), update));
        }
        if (batch.count() > 0) {
            execute(message -> null);
        }
    }

    /** The kernel changes the labels last, so no packet gets a tag before the flags are set. */
    private static void write(MessageWriter batch, byte[] tuple, TrackedFlow.Update update) {
        start(batch, IPCTNL_MSG_CT_NEW)
                .bytes(CTA_TUPLE_ORIG | Uapi.NLA_F_NESTED, tuple)
                .bytes(
                        CTA_LABELS,
                        update.handedOver() ? LeaseRules.labels(LeaseRules.HANDED_OVER) : LeaseRules.labels())
                .bytes(CTA_LABELS_MASK, LeaseRules.labels(LeaseRules.HANDED_OVER, LeaseRules.WAITS));
        update.timeout().ifPresent(seconds -> batch.be32(CTA_TIMEOUT, seconds));
        if (update.setsFlags()) {
            batch.nest(
                    CTA_PROTOINFO,
                    info -> info.nest(
                            CTA_PROTOINFO_TCP,
                            tcp -> tcp.bytes(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, CLEAN_FLAGS)
                                    .bytes(CTA_PROTOINFO_TCP_FLAGS_REPLY, CLEAN_FLAGS)));
        }
    }

    private static MessageWriter start(MessageWriter batch, int type) {
        return batch.start(type, 0).bytes(NftUapi.NFPROTO_IPV4, 0, 0, 0);
    }

    private void execute(NetlinkConnection.Decoder<?> answers) throws KernelException {
        for (NetlinkError error : connection.execute(answers).values()) {
            // A connection can end at any time.
            if (error.errno() != Errno.ENOENT && error.errno() != Errno.ETIME) {
                throw error.toException("prepare connection tracking, which needs the module nf_conntrack_netlink");
            }
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
