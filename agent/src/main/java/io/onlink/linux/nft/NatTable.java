package io.onlink.linux.nft;

import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.guard.GuardCounts;
import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftExpression.Compare;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.Jump;
import io.onlink.linux.nft.NftExpression.LoadStatus;
import io.onlink.linux.nft.NftExpression.Mask;
import io.onlink.linux.nft.NftExpression.Masquerade;
import io.onlink.linux.nft.NftExpression.SourceNat;
import io.onlink.route.KernelException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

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

    /** With br_netfilter, packets between two ports of the bridge pass this table too. */
    private static final List<Prefix> NOT_ROUTED = List.of(
            Prefix.parse("224.0.0.0/4"),
            Prefix.parse("255.255.255.255/32"),
            Prefix.parse("fe80::/10"),
            Prefix.parse("ff00::/8"));

    private final NetlinkConnection connection;
    private final NftReader reader;
    private final NftTable content;

    /**
     * Connects to nf_tables in the calling thread's network namespace. Changes nothing.
     *
     * @param subnets this node's subnets, at most 64
     * @param overlay the prefixes of the mesh, at most 64
     */
    public NatTable(List<Prefix> subnets, List<Prefix> overlay) throws KernelException {
        connection = new NetlinkConnection(() -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER));
        reader = new NftReader(connection, NftUapi.NFPROTO_INET, NAME, true);
        content = new NftTable(
                List.of(new NftLayout.Chain(BASE, "nat", NftUapi.NF_INET_POST_ROUTING, PRIORITY)),
                List.of(FROM_SUBNET, TO_OVERLAY),
                Map.of(),
                rules(subnets, overlay),
                List.of());
    }

    private static List<NftRule> rules(List<Prefix> subnets, List<Prefix> overlay) {
        List<NftRule> rules = new ArrayList<>();
        BiConsumer<String, NftMatch> add = (chain, match) -> rules.add(new NftRule(chain, match.steps()));
        // A pod that reaches itself through IPVS needs the masquerading of kube-proxy, but has no DNAT status.
        subnets.forEach(subnet -> add.accept(BASE, to(from(subnet), subnet).accept()));
        subnets.forEach(subnet -> add.accept(BASE, from(subnet).then(new Jump(FROM_SUBNET, NftUapi.NFT_GOTO))));
        overlay.forEach(prefix ->
                add.accept(FROM_SUBNET, to(ANY, prefix).then(new Jump(TO_OVERLAY, NftUapi.NFT_GOTO))));
        NOT_ROUTED.forEach(prefix -> add.accept(FROM_SUBNET, to(ANY, prefix).accept()));
        add.accept(FROM_SUBNET, ANY.then(new Masquerade()));
        // Published ports and Kubernetes services need their own masquerading when a container connects to itself.
        NftMatch translated = ANY.then(new LoadStatus(), Mask.u32(NftUapi.IPS_DST_NAT), Compare.u32(Comparison.NEQ, 0));
        add.accept(TO_OVERLAY, translated.accept());
        for (Family family : Family.values()) {
            SourceNat keep = new SourceNat(NftMatch.protocol(family));
            add.accept(TO_OVERLAY, ANY.of(family).then(NftMatch.source(family, 0), keep));
        }
        return rules;
    }

    private static NftMatch from(Prefix prefix) {
        return within(ANY, NftMatch.source(prefix.family(), 0), prefix);
    }

    private static NftMatch to(NftMatch match, Prefix prefix) {
        return within(match, NftMatch.destination(prefix.family()), prefix);
    }

    /** Compares with a netmask, which nft prints as a prefix. It would print {@link NftMatch#in} as a range. */
    private static NftMatch within(NftMatch match, NftExpression address, Prefix prefix) {
        byte[] netmask = prefix.base().highest(0).lowest(prefix.length()).bytes();
        return match.of(prefix.family())
                .then(
                        address,
                        new Mask(HexFormat.of().formatHex(netmask)),
                        Compare.address(Comparison.EQ, prefix.base()));
    }

    /**
     * Writes the table unless the kernel has exactly this one. Connections are not interrupted.
     *
     * @return whether it was written
     */
    public boolean ensure() throws KernelException {
        if (exists() && reader.has(content)) {
            return false;
        }
        transact("write", NAME, batch -> batch.rewrite(content, GuardCounts.NONE));
        return true;
    }

    /** Fails if the kernel would refuse the table. Changes nothing. */
    public void probe() throws KernelException {
        transact("write", NAME + "-trial", batch -> {
            batch.rewrite(content, GuardCounts.NONE);
            batch.delete();
        });
    }

    /** Removes the table; returns whether there was one. A kernel without nf_tables has none. */
    public static boolean remove() throws KernelException {
        try (NatTable table = new NatTable(List.of(), List.of())) {
            boolean exists = table.exists();
            if (exists) {
                table.transact("remove", NAME, NftBatch::delete);
            }
            return exists;
        } catch (KernelException e) {
            if (e.errno().equals("EPROTONOSUPPORT")) {
                return false;
            }
            throw e;
        }
    }

    /** False also if the kernel refuses to tell. The write that may follow has the better error. */
    private boolean exists() throws KernelException {
        try {
            return reader.exists();
        } catch (KernelException e) {
            if (Set.of("EINVAL", "EOPNOTSUPP", "EPERM").contains(e.errno())) {
                return false;
            }
            throw e;
        }
    }

    private void transact(String verb, String table, Consumer<NftBatch> change) throws KernelException {
        Optional<NftBatch.Refusal> refusal =
                NftBatch.transact(connection, NftBatch.estimateBytes(content), NftUapi.NFPROTO_INET, table, change);
        if (refusal.isPresent()) {
            NetlinkError error = refusal.get().error();
            if (error.errno() == Errno.ENOENT || error.errno() == Errno.EOPNOTSUPP) {
                throw new KernelException(
                        "this kernel has no NAT for nftables; run 'modprobe -a nft_chain_nat nft_nat nft_masq nft_ct',"
                                + " or install the kernel's extra modules",
                        Errno.name(error.errno()));
            }
            throw error.toException(verb + " the nftables table inet " + NAME);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
