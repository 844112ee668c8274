package io.onlink.linux.nft;

import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import io.onlink.route.KernelException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code inet onlink-nat}: packets from this node's subnets keep their source address inside the overlay, and
 * are masqueraded outside it. Needs Linux 5.2. The table stays when the agent ends. Not thread-safe.
 *
 * <p>The destination decides, not the outgoing link. The kernel translates a whole connection as it did the first packet,
 * and that one takes the default route while a peer is away.
 */
public final class NatTable implements AutoCloseable {
    public static final String NAME = "onlink-nat";

    /** Before {@code srcnat} (100), which runtimes and firewalls use: only the first translation counts. */
    private static final int PRIORITY = 90;

    private static final String BASE = "postrouting";
    private static final String FROM_SUBNET = "from_subnet";
    private static final String TO_OVERLAY = "to_overlay";
    private static final List<String> CHAINS = List.of(BASE, FROM_SUBNET, TO_OVERLAY);

    /** With br_netfilter, packets between two ports of the bridge pass this table too. */
    private static final List<Prefix> NOT_ROUTED = List.of(
            Prefix.parse("224.0.0.0/4"),
            Prefix.parse("255.255.255.255/32"),
            Prefix.parse("fe80::/10"),
            Prefix.parse("ff00::/8"));

    /** Upper limit for one message, in bytes. */
    private static final int MESSAGE_BYTES = 1024;

    /** Messages of a transaction that are no rules. */
    private static final int OTHER_MESSAGES = 10;

    private final NetlinkConnection connection;
    private final List<NatRule> rules = new ArrayList<>();

    /** The table as the kernel showed it after it was written. */
    private List<String> written = List.of();

    /**
     * Connects to nf_tables in the calling thread's network namespace. Changes nothing.
     *
     * @param subnets this node's subnets, at most 64
     * @param overlay the prefixes of the mesh, at most 64
     */
    public NatTable(List<Prefix> subnets, List<Prefix> overlay) throws KernelException {
        connection = new NetlinkConnection(() -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER));
        // A pod that reaches itself through IPVS needs the masquerading of kube-proxy, but has no DNAT status.
        subnets.forEach(
                subnet -> rules.add(new NatRule(BASE).from(subnet).to(subnet).accept()));
        subnets.forEach(subnet -> rules.add(new NatRule(BASE).from(subnet).goTo(FROM_SUBNET)));
        overlay.forEach(prefix -> rules.add(new NatRule(FROM_SUBNET).to(prefix).goTo(TO_OVERLAY)));
        NOT_ROUTED.forEach(
                prefix -> rules.add(new NatRule(FROM_SUBNET).to(prefix).accept()));
        rules.add(new NatRule(FROM_SUBNET).masquerade());
        // Published ports and Kubernetes services need their own masquerading when a container connects to itself.
        rules.add(new NatRule(TO_OVERLAY).destinationTranslated().accept());
        for (Family family : Family.values()) {
            rules.add(new NatRule(TO_OVERLAY).keepSource(family));
        }
    }

    /**
     * Writes the table at the first call, and again if another program has changed it. Connections are not interrupted.
     *
     * @return whether it was written
     */
    public boolean ensure() throws KernelException {
        boolean complete = written.size() == 1 + CHAINS.size() + rules.size();
        if (complete && written.equals(read())) {
            return false;
        }
        transact("write", NAME, writer -> write(writer, NAME));
        written = read();
        return true;
    }

    /** Fails if the kernel would refuse the table. Changes nothing. */
    public void probe() throws KernelException {
        String trial = NAME + "-trial";
        transact("write", trial, writer -> {
            write(writer, trial);
            start(writer, NftUapi.NFT_MSG_DELTABLE, 0, trial);
        });
    }

    /** Removes the table; returns whether there was one. A kernel without nf_tables has none. */
    public static boolean remove() throws KernelException {
        NatTable table;
        try {
            table = new NatTable(List.of(), List.of());
        } catch (KernelException e) {
            if (e.errno().equals("EPROTONOSUPPORT")) {
                return false;
            }
            throw e;
        }
        try (table) {
            boolean exists = !table.dump(NftUapi.NFT_MSG_GETTABLE, NftUapi.NFT_MSG_NEWTABLE)
                    .isEmpty();
            if (exists) {
                table.transact("remove", NAME, writer -> {});
            }
            return exists;
        }
    }

    private void write(MessageWriter writer, String table) {
        start(writer, NftUapi.NFT_MSG_NEWTABLE, Uapi.NLM_F_CREATE, table);
        for (String chain : CHAINS) {
            start(writer, NftUapi.NFT_MSG_NEWCHAIN, Uapi.NLM_F_CREATE, table).text(NftUapi.NFTA_CHAIN_NAME, chain);
            if (chain.equals(BASE)) {
                writer.text(NftUapi.NFTA_CHAIN_TYPE, "nat")
                        .nest(
                                NftUapi.NFTA_CHAIN_HOOK,
                                hook -> hook.be32(NftUapi.NFTA_HOOK_HOOKNUM, NftUapi.NF_INET_POST_ROUTING)
                                        .be32(NftUapi.NFTA_HOOK_PRIORITY, PRIORITY));
            }
        }
        for (NatRule rule : rules) {
            rule.write(start(writer, NftUapi.NFT_MSG_NEWRULE, Uapi.NLM_F_CREATE | Uapi.NLM_F_APPEND, table));
        }
    }

    /** One transaction that deletes the table, if it exists, and continues with {@code content}. */
    private void transact(String verb, String table, Consumer<MessageWriter> content) throws KernelException {
        MessageWriter writer = connection.request((rules.size() + OTHER_MESSAGES) * MESSAGE_BYTES);
        writer.start(NftUapi.NFNL_MSG_BATCH_BEGIN, 0).bytes(0, 0, 0, NftUapi.NFNL_SUBSYS_NFTABLES);
        start(writer, NftUapi.NFT_MSG_NEWTABLE, Uapi.NLM_F_CREATE, table);
        start(writer, NftUapi.NFT_MSG_DELTABLE, 0, table);
        content.accept(writer);
        int fence = writer.sequence();
        writer.acknowledge();
        writer.start(NftUapi.NFNL_MSG_BATCH_END, 0).bytes(0, 0, 0, NftUapi.NFNL_SUBSYS_NFTABLES);
        for (NetlinkError error : connection.execute(fence, message -> null).values()) {
            if (error.errno() == Errno.ENOENT || error.errno() == Errno.EOPNOTSUPP) {
                throw new KernelException(
                        "this kernel has no NAT for nftables; run 'modprobe -a nft_chain_nat nft_nat nft_masq nft_ct',"
                                + " or install the kernel's extra modules",
                        Errno.name(error.errno()));
            }
            throw error.toException(verb + " the nftables table inet " + NAME);
        }
    }

    private static MessageWriter start(MessageWriter writer, int type, int flags, String table) {
        return writer.start(type, flags).bytes(NftUapi.NFPROTO_INET, 0, 0, 0).text(NftUapi.NFTA_TABLE, table);
    }

    /** The table, its chains and its rules. They have no counters, so they stay equal until a program changes them. */
    private List<String> read() throws KernelException {
        List<String> parts = new ArrayList<>(dump(NftUapi.NFT_MSG_GETTABLE, NftUapi.NFT_MSG_NEWTABLE));
        parts.addAll(dump(NftUapi.NFT_MSG_GETCHAIN, NftUapi.NFT_MSG_NEWCHAIN));
        parts.addAll(dump(NftUapi.NFT_MSG_GETRULE, NftUapi.NFT_MSG_NEWRULE));
        return parts;
    }

    private List<String> dump(int request, int answer) throws KernelException {
        start(connection.request(), request, Uapi.NLM_F_DUMP, NAME);
        return connection.dump(answer, NatTable::attributesIfOurs).values();
    }

    private static @Nullable String attributesIfOurs(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
        if (!attributes.next() || !attributes.text(NftUapi.MAX_NAME_BYTES).equals(NAME)) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        while (attributes.next()) {
            HexFormat.of().formatHex(text, attributes.bytes());
        }
        return text.toString();
    }

    @Override
    public void close() {
        connection.close();
    }
}
