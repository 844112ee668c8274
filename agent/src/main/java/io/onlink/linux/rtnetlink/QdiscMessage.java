package io.onlink.linux.rtnetlink;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.TcUapi;
import io.onlink.linux.netlink.Uapi;

/**
 * A queueing discipline ({@code struct tcmsg}).
 *
 * @param device index of its link
 * @param kind such as clsact or fq_codel
 * @param handle always ffff: for clsact and ingress
 */
public record QdiscMessage(int device, String kind, int handle) {
    /** {@code sizeof(struct tcmsg)}. */
    public static final int TCMSG_BYTES = 20;

    /** Longest kind accepted, in bytes ({@code IFNAMSIZ}). */
    public static final int MAX_KIND_BYTES = Uapi.IFNAMSIZ;

    public static QdiscMessage decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(TCMSG_BYTES);
        String kind = "";
        while (attributes.next()) {
            kind = attributes.type() == TcUapi.TCA_KIND ? attributes.text(MAX_KIND_BYTES) : kind;
        }
        return new QdiscMessage(message.u32(4), kind, message.u32(8));
    }

    /** Whether it can have filters for arriving packets. */
    public boolean takesIngressFilters() {
        return handle == TcUapi.CLSACT_HANDLE && (kind.equals("clsact") || kind.equals("ingress"));
    }

    /** Requests the qdiscs of all devices. */
    public static void requestDump(MessageWriter writer) {
        start(writer, TcUapi.RTM_GETQDISC, Uapi.NLM_F_DUMP, 0, 0).u32(0).u32(0);
    }

    /** Like {@code tc qdisc add dev DEVICE clsact}. */
    public static void writeClsact(MessageWriter writer, int device) {
        clsact(writer, TcUapi.RTM_NEWQDISC, Uapi.NLM_F_CREATE | Uapi.NLM_F_EXCL, device);
    }

    /** Like {@code tc qdisc del dev DEVICE clsact}. Also deletes all its filters. */
    public static void writeDelete(MessageWriter writer, int device) {
        clsact(writer, TcUapi.RTM_DELQDISC, 0, device);
    }

    private static void clsact(MessageWriter writer, int type, int flags, int device) {
        start(writer, type, flags, device, TcUapi.CLSACT_HANDLE)
                .u32(TcUapi.TC_H_CLSACT)
                .u32(0)
                .text(TcUapi.TCA_KIND, "clsact");
    }

    /** Writes the fields of {@code struct tcmsg} that precede {@code tcm_parent}. */
    public static MessageWriter start(MessageWriter writer, int type, int flags, int device, int handle) {
        return writer.start(type, flags).u32(0).u32(device).u32(handle);
    }
}
