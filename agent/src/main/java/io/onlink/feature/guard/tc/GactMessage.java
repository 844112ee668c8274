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
 * A generic action ({@code tc actions}, {@code struct tc_gact}). Filters refer to it by its index and share its
 * counter. It remains when they are deleted.
 *
 * @param index index among the gact actions of the network namespace
 * @param verdict TC_ACT_SHOT drops the packet
 * @param packets number of packets that reached the action
 */
record GactMessage(int index, int verdict, long packets) {
    static final String KIND = "gact";

    /** {@code sizeof(struct tcamsg)}. */
    private static final int TCAMSG_BYTES = 4;

    /** {@code sizeof(struct tc_gact)}. */
    private static final int TC_GACT_BYTES = 20;

    /** Decodes the answer to a request for one action. Null if it is no generic action. */
    static @Nullable GactMessage decode(MessageReader message) throws NetlinkException {
        return first(message.attributes(TCAMSG_BYTES).findNest(TcUapi.TCA_ACT_TAB));
    }

    /** The first action of a list, or null if that is no generic action. */
    static @Nullable GactMessage first(AttributeReader list) throws NetlinkException {
        return list.next() ? one(list.nest()) : null;
    }

    private static @Nullable GactMessage one(AttributeReader action) throws NetlinkException {
        if (!action.find(TcUapi.TCA_ACT_KIND)
                || !action.text(QdiscMessage.MAX_KIND_BYTES).equals(KIND)) {
            return null;
        }
        long packets = packets(action.findNest(TcUapi.TCA_ACT_STATS));
        AttributeReader options = action.findNest(TcUapi.TCA_ACT_OPTIONS);
        return options.find(TcUapi.TCA_GACT_PARMS)
                ? new GactMessage(options.u32At(0), options.u32At(8), packets)
                : new GactMessage(0, -1, packets);
    }

    /** The kernel sends the 64-bit counter only after the 32-bit one has overflowed. */
    private static long packets(AttributeReader stats) throws NetlinkException {
        long packets = 0;
        while (stats.next()) {
            if (stats.type() == TcUapi.TCA_STATS_BASIC) {
                packets = Integer.toUnsignedLong(stats.u32At(Long.BYTES));
            } else if (stats.type() == TcUapi.TCA_STATS_PKT64) {
                packets = stats.u64At(0);
            }
        }
        return packets;
    }

    /** Like {@code tc actions replace action drop index INDEX}. */
    static void writeDrop(MessageWriter writer, int index) {
        writer.start(TcUapi.RTM_NEWACTION, Uapi.NLM_F_CREATE | Uapi.NLM_F_REPLACE)
                .bytes(0, 0, 0, 0)
                .nest(TcUapi.TCA_ACT_TAB, list -> writeTo(list, index));
    }

    /**
     * Writes an entry of a filter's action list: the action with that index. The kernel creates it if it is missing.
     */
    static void writeTo(MessageWriter list, int index) {
        list.nest(
                1,
                action -> action.text(TcUapi.TCA_ACT_KIND, KIND)
                        .nest(
                                TcUapi.TCA_ACT_OPTIONS,
                                options -> options.header(TcUapi.TCA_GACT_PARMS, TC_GACT_BYTES)
                                        .u32(index)
                                        .u32(0)
                                        .u32(TcUapi.TC_ACT_SHOT)
                                        .u32(0)
                                        .u32(0)));
    }

    static void request(MessageWriter writer, int index) {
        byIndex(writer, TcUapi.RTM_GETACTION, index);
    }

    /** Deletes the action. Fails while a filter uses it. */
    static void writeDelete(MessageWriter writer, int index) {
        byIndex(writer, TcUapi.RTM_DELACTION, index);
    }

    private static void byIndex(MessageWriter writer, int type, int index) {
        writer.start(type, 0)
                .bytes(0, 0, 0, 0)
                .nest(
                        TcUapi.TCA_ACT_TAB,
                        list -> list.nest(
                                1,
                                action -> action.text(TcUapi.TCA_ACT_KIND, KIND).u32(TcUapi.TCA_ACT_INDEX, index)));
    }
}
