package io.onlink.linux.bpf;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.TcUapi;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.rtnetlink.LinkMessage;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.linux.rtnetlink.QdiscMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * This class attaches eBPF programs to links, as {@code tc filter replace ... bpf direct-action} does. It changes no
 * filter of another program. One thread at a time may use it.
 */
public final class BpfFilters implements AutoCloseable {
    /**
     * The preference, the kind and this handle identify a filter of Onlink. Later releases find the filters by them.
     */
    private static final int HANDLE = 0x5114;

    private static final String KIND = "bpf";
    private static final String CLSACT = "clsact";

    // These values are from linux/pkt_cls.h and linux/if_arp.h.
    private static final int TCA_BPF_FD = 6;
    private static final int TCA_BPF_NAME = 7;
    private static final int TCA_BPF_FLAGS = 8;
    private static final int TCA_BPF_FLAG_ACT_DIRECT = 1;
    private static final int ARPHRD_ETHER = 1;

    private static final int IFINFOMSG_BYTES = 16;

    private final NetlinkConnection connection;

    /** Onlink's filter comes late on ingress and early on egress, so that other filters see all packets of the link. */
    private enum Hook {
        INGRESS(TcUapi.TC_H_INGRESS, 65114),
        EGRESS(TcUapi.TC_H_EGRESS, 114);

        private final int parent;
        private final int preference;

        Hook(int parent, int preference) {
            this.parent = parent;
            this.preference = preference;
        }
    }

    /**
     * This record describes a link.
     *
     * @param kind such as veth; empty for hardware
     * @param master the index of its bridge, or 0
     * @param ethernet whether its packets have Ethernet headers
     * @param peerElsewhere whether its other end is in another network namespace
     */
    public record Port(int index, String name, String kind, int master, boolean ethernet, boolean peerElsewhere) {}

    /**
     * This record says how tc is configured on a link.
     *
     * @param qdiscs the kinds of the qdiscs that a program has added, apart from clsact
     * @param ownFilters the number of Onlink's filters, from 0 to 2
     */
    public record TcUse(Set<String> qdiscs, boolean clsact, int ownFilters, boolean otherFilters) {
        public static final TcUse NONE = new TcUse(Set.of(), false, 0, false);
        public static final String TCX = "tcx";

        /** Returns whether another program queues or filters the link's packets. */
        public boolean byOthers() {
            return otherFilters || !qdiscs.isEmpty();
        }

        /** Returns the same for a link on which another program uses tcx, which counts like a qdisc of that name. */
        public TcUse withTcx() {
            Set<String> kinds = new TreeSet<>(qdiscs);
            kinds.add(TCX);
            return new TcUse(kinds, clsact, ownFilters, otherFilters);
        }

        public boolean hasBothPrograms() {
            return ownFilters == Hook.values().length;
        }
    }

    /** Connects to the kernel in the calling thread's network namespace. */
    public BpfFilters() throws KernelException {
        connection = NetlinkConnection.open();
    }

    /** Returns all links. */
    public List<Port> ports() throws KernelException {
        LinkMessage.requestDump(connection.request());
        return connection.dump(Uapi.RTM_NEWLINK, BpfFilters::port).orThrow("list the links");
    }

    private static Port port(MessageReader message) throws NetlinkException {
        LinkMessage link = LinkMessage.decode(message);
        // The hardware type is the second 16-bit field of struct ifinfomsg.
        int type = message.isLittleEndian() ? message.u32(0) >>> 16 : message.u32(0) & 0xffff;
        return new Port(
                link.index(),
                link.name(),
                link.kind(),
                LinkMessage.master(message),
                type == ARPHRD_ETHER,
                message.attributes(IFINFOMSG_BYTES).find(Uapi.IFLA_LINK_NETNSID));
    }

    /** Returns the configuration of tc by the index of the link. A link with only the kernel's defaults is missing. */
    public Map<Integer, TcUse> uses() throws KernelException {
        QdiscMessage.requestDump(connection.request());
        Map<Integer, Set<String>> kinds = new HashMap<>();
        for (QdiscMessage qdisc : connection
                .dump(TcUapi.RTM_NEWQDISC, QdiscMessage::decode)
                .orThrow("list the qdiscs", Errno.EOPNOTSUPP)) {
            // The default qdiscs have no handle.
            if (qdisc.handle() != 0) {
                kinds.computeIfAbsent(qdisc.device(), link -> new TreeSet<>()).add(qdisc.kind());
            }
        }
        Map<Integer, TcUse> uses = new HashMap<>();
        for (Map.Entry<Integer, Set<String>> link : kinds.entrySet()) {
            boolean clsact = link.getValue().remove(CLSACT);
            List<Boolean> filters = clsact ? filters(link.getKey()) : List.of();
            uses.put(
                    link.getKey(),
                    new TcUse(link.getValue(), clsact, Collections.frequency(filters, true), filters.contains(false)));
        }
        return uses;
    }

    /** Returns for each filter of the link whether it is Onlink's. */
    private List<Boolean> filters(int link) throws KernelException {
        List<Boolean> all = new ArrayList<>();
        for (Hook hook : Hook.values()) {
            QdiscMessage.start(connection.request(), TcUapi.RTM_GETTFILTER, Uapi.NLM_F_DUMP, link, 0)
                    .u32(hook.parent)
                    .u32(0);
            all.addAll(connection
                    .dump(TcUapi.RTM_NEWTFILTER, message -> isOwn(message, hook))
                    .orThrow("list the filters of a link", Errno.ENODEV, Errno.EINVAL));
        }
        return all;
    }

    /** Returns null for the message without a handle that precedes the filters of each preference. */
    private static @Nullable Boolean isOwn(MessageReader message, Hook hook) throws NetlinkException {
        QdiscMessage filter = QdiscMessage.decode(message);
        if (filter.handle() == 0) {
            return null;
        }
        return filter.handle() == HANDLE && filter.kind().equals(KIND) && message.u32(16) >>> 16 == hook.preference;
    }

    /**
     * Attaches two programs for the link's IPv4 packets. Programs of an earlier call are replaced without a gap.
     *
     * @param use what {@link #uses} has said about the link
     * @param ingress the file descriptor of the program for arriving packets
     * @param egress that of the program for leaving packets
     * @throws KernelException with ENODEV or EEXIST if another program has changed the link meanwhile
     */
    public void attach(Port link, TcUse use, int ingress, int egress) throws KernelException {
        if (!use.clsact) {
            QdiscMessage.writeClsact(connection.request(), link.index());
            execute("add the qdisc clsact to " + link.name());
        }
        try {
            attach(link, Hook.EGRESS, egress);
            attach(link, Hook.INGRESS, ingress);
        } catch (KernelException e) {
            if (!use.clsact) {
                detach(link.index());
            }
            throw e;
        }
    }

    private void attach(Port link, Hook hook, int program) throws KernelException {
        request(TcUapi.RTM_NEWTFILTER, Uapi.NLM_F_CREATE | Uapi.NLM_F_REPLACE, link.index(), hook)
                .nest(
                        TcUapi.TCA_OPTIONS,
                        options -> options.u32(TCA_BPF_FD, program)
                                .text(TCA_BPF_NAME, "onlink")
                                .u32(TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT));
        execute("add a filter with the preference " + hook.preference + " to " + link.name());
    }

    /**
     * Deletes Onlink's filters of a link, and then the qdisc clsact unless it has other filters. Since Linux 6.6,
     * Onlink uses tcx and adds no such qdisc, so the qdisc belongs to another program and stays.
     */
    public void detach(int link) throws KernelException {
        for (Hook hook : Hook.values()) {
            delete(link, hook);
        }
        if (!ProcFiles.isSince(System.getProperty("os.version", ""), 6, 6)
                && filters(link).isEmpty()) {
            QdiscMessage.writeDelete(connection.request(), link);
            execute("delete the qdisc of the fast path", Errno.ENOENT, Errno.ENODEV, Errno.EINVAL);
        }
    }

    /** Deletes Onlink's filters from all links, and returns whether there were any. */
    public boolean detachAll() throws KernelException {
        boolean found = false;
        for (Map.Entry<Integer, TcUse> link : uses().entrySet()) {
            if (link.getValue().ownFilters() > 0) {
                detach(link.getKey());
                found = true;
            }
        }
        return found;
    }

    /**
     * Deletes only Onlink's filters for arriving packets, from all links. A link would drop packets for a moment if it
     * lost its qdisc. The other filters stay, so that {@link #detachAll} can find the qdiscs later.
     */
    public void detachIngress() throws KernelException {
        for (Map.Entry<Integer, TcUse> link : uses().entrySet()) {
            if (link.getValue().ownFilters() > 0) {
                delete(link.getKey(), Hook.INGRESS);
            }
        }
    }

    private void delete(int link, Hook hook) throws KernelException {
        request(TcUapi.RTM_DELTFILTER, 0, link, hook);
        execute("delete a filter of the fast path", Errno.ENOENT, Errno.ENODEV, Errno.EINVAL);
    }

    private MessageWriter request(int type, int flags, int link, Hook hook) {
        return QdiscMessage.start(connection.request(), type, flags, link, HANDLE)
                .u32(hook.parent)
                .tcmInfo(hook.preference, TcUapi.ETH_P_IP)
                .text(TcUapi.TCA_KIND, KIND);
    }

    private void execute(String what, int... harmless) throws KernelException {
        var unused = connection.ask(answer -> null).orThrow(what, harmless);
    }

    @Override
    public void close() {
        connection.close();
    }
}
