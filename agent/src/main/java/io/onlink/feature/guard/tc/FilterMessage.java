package io.onlink.feature.guard.tc;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.TcUapi;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.rtnetlink.QdiscMessage;
import org.jspecify.annotations.Nullable;

/**
 * A filter of a network device ({@code struct tcmsg}). The kernel sends one message for each u32 filter, one for each
 * of its hash tables and one for each node.
 *
 * @param pref preference, the order among the filters of a device, lowest first
 * @param protocol EtherType of the packets it sees, such as ETH_P_IP
 * @param chain filter chain; packets start in chain 0
 * @param kind such as u32 or bpf
 * @param handle for u32: 12 bits hash table, 8 bits bucket, 12 bits node; 0 for the filter itself
 * @param divisor number of buckets of a hash table, otherwise 0
 * @param node contents of a node, otherwise null
 */
record FilterMessage(
        int pref,
        int protocol,
        int chain,
        String kind,
        int handle,
        int divisor,
        @Nullable U32 node) {
    static final String U32_KIND = "u32";

    /** Stands for the root hash table of a u32 filter. The kernel assigns its number, from 0x800 on. */
    static final int ROOT = 0x80000000;

    static FilterMessage decode(MessageReader message) throws NetlinkException {
        message.requirePayload(QdiscMessage.TCMSG_BYTES);
        AttributeReader attributes = message.attributes(QdiscMessage.TCMSG_BYTES);
        String kind = "";
        int chain = 0;
        int divisor = 0;
        U32 node = null;
        while (attributes.next()) {
            switch (attributes.type()) {
                case TcUapi.TCA_KIND -> kind = attributes.text(QdiscMessage.MAX_KIND_BYTES);
                case TcUapi.TCA_CHAIN -> chain = attributes.u32();
                case TcUapi.TCA_OPTIONS -> {
                    if (kind.equals(U32_KIND)) {
                        node = U32.read(attributes.nest());
                        divisor = divisor(attributes.nest());
                    }
                }
                default -> {
                    // Hardware offload and statistics.
                }
            }
        }
        int info = message.u32(16);
        return new FilterMessage(info >>> 16, protocolOf(info, message), chain, kind, message.u32(8), divisor, node);
    }

    /** The lower half of {@code tcm_info} is in network byte order. */
    private static int protocolOf(int info, MessageReader message) {
        return message.isLittleEndian() ? Short.toUnsignedInt(Short.reverseBytes((short) info)) : info & 0xffff;
    }

    private static int divisor(AttributeReader options) throws NetlinkException {
        int divisor = 0;
        while (options.next()) {
            divisor = options.type() == TcUapi.TCA_U32_DIVISOR ? options.u32() : divisor;
        }
        return divisor;
    }

    /** The hash table that this is, or that contains this node. {@link #ROOT} for the root table. */
    int table() {
        return handle < 0 ? ROOT : handle & 0xfff00000;
    }

    int bucket() {
        return handle >>> 12 & 0xff;
    }

    /** Position in the bucket. The kernel evaluates the lowest first. */
    int place() {
        return handle & 0xfff;
    }

    /** Requests the filters of a device's hook, such as TC_H_INGRESS. */
    static void requestDump(MessageWriter writer, int device, int parent) {
        QdiscMessage.start(writer, TcUapi.RTM_GETTFILTER, Uapi.NLM_F_DUMP, device, 0)
                .u32(parent)
                .u32(0);
    }

    /** Writes a hash table with {@code divisor} buckets. */
    static void writeTable(MessageWriter writer, int device, Slot slot, int divisor) {
        start(writer, TcUapi.RTM_NEWTFILTER, device, slot, slot.table)
                .nest(TcUapi.TCA_OPTIONS, options -> options.u32(TcUapi.TCA_U32_DIVISOR, divisor));
    }

    /** Writes a node at a position of its bucket. */
    static void writeNode(MessageWriter writer, int device, Slot slot, int place, U32 node) {
        start(writer, TcUapi.RTM_NEWTFILTER, device, slot, place).nest(TcUapi.TCA_OPTIONS, options -> {
            node.write(options);
            options.u32(TcUapi.TCA_U32_HASH, slot.table == ROOT ? TcUapi.TC_U32_ROOT : slot.table | slot.bucket << 12);
        });
    }

    /** Deletes a hash table or a node; the whole filter if {@code handle} is 0. */
    static void writeDelete(MessageWriter writer, int device, Slot slot, int handle) {
        start(writer, TcUapi.RTM_DELTFILTER, device, slot, handle);
    }

    private static MessageWriter start(MessageWriter writer, int type, int device, Slot slot, int handle) {
        int flags = type == TcUapi.RTM_NEWTFILTER ? Uapi.NLM_F_CREATE | Uapi.NLM_F_EXCL : 0;
        return QdiscMessage.start(writer, type, flags, device, handle)
                .u32(TcUapi.TC_H_INGRESS)
                .tcmInfo(slot.pref, slot.protocol)
                .text(TcUapi.TCA_KIND, U32_KIND);
    }

    /**
     * A bucket of a hash table of a filter.
     *
     * @param table handle of the hash table, or {@link #ROOT}
     */
    record Slot(int pref, int protocol, int table, int bucket) {
        @Override
        public String toString() {
            return String.format("pref %d protocol %04x ht %x: bkt %x", pref, protocol, table >>> 20, bucket);
        }
    }
}
