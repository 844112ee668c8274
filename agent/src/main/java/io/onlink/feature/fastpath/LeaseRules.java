package io.onlink.feature.fastpath;

import static io.onlink.linux.nft.NftExpression.compareU32;
import static io.onlink.linux.nft.NftExpression.compareU8;
import static io.onlink.linux.nft.NftExpression.goTo;
import static io.onlink.linux.nft.NftExpression.jump;
import static io.onlink.linux.nft.NftExpression.loadMeta;
import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * These rules of nftables choose the connections that may get leases. They are part of the table {@code inet
 * onlink-nat}, whose forward hook each packet passes anyway. Two labels of connection tracking hold the state:
 *
 * <ol>
 *   <li>The rules look at one packet in {@value #SAMPLING}. Such a sample gives its connection the label {@link
 *       #WAITS}.
 *   <li>A second sample puts the connection into the set {@link #BUSY}. Short connections rarely get that far.
 *   <li>{@link Handover} prepares the connection, and replaces the label with {@link #HANDED_OVER}.
 *   <li>From then on, the rules tag each packet that takes the normal path, so that it can earn a lease. Such a packet
 *       also keeps a TCP connection in the set {@link #WATCHED}.
 * </ol>
 */
final class LeaseRules {
    // These are the numbers of the two labels, from 0 to 127.
    static final int HANDED_OVER = 114;
    static final int WAITS = 115;

    static final NftSet BUSY = new NftSet("fast_busy", NftSet.Kind.ACTIVE, NftSet.Key.CONNECTION4, 16384);
    static final NftSet WATCHED = new NftSet("fast_watched", NftSet.Kind.LATELY, NftSet.Key.CONNECTION4, 32768);

    /**
     * The tag is this tc class, added to the packet's priority. The constant TAG in {@code fast-path.c} is the same.
     */
    private static final int TAG = 0x5114_0100;

    /** The kernel derives these priorities from the TOS (ip_tos2prio). A packet with a user's class gets no tag. */
    private static final List<Integer> PLAIN_PRIORITIES = List.of(0, 2, 4, 6);

    private static final int SAMPLING = 128;

    /** Only the offloads of a fast stream make packets of this size. It must be a power of two. */
    private static final int BULK_BYTES = 16384;

    private static final String SAMPLED = "fast_sampled";
    private static final String CANDIDATE = "fast_candidate";
    private static final String KNOWN = "fast_known";
    private static final String TAGGED = "fast_tagged";

    // These values are from nf_tables.h and nf_conntrack_common.h in linux/netfilter.
    private static final int NFT_META_LEN = 0;
    private static final int NFTA_CT_DIRECTION = 3;
    private static final int NFTA_CT_SREG = 4;
    private static final int NFT_CT_PROTO_SRC = 11;
    private static final int NFT_CT_PROTO_DST = 12;
    private static final int NFT_CT_LABELS = 13;
    private static final int NFT_CT_SRC_IP = 19;
    private static final int NFT_CT_DST_IP = 20;
    private static final int NFTA_NG_DREG = 1;
    private static final int NFTA_NG_MODULUS = 2;
    private static final int NFTA_NG_TYPE = 3;
    private static final int NFT_NG_RANDOM = 1;
    private static final int IPS_ASSURED = 1 << 2;
    private static final int IPS_SEQ_ADJUST = 1 << 6;
    private static final int IPS_HELPER = 1 << 13;
    private static final int LABEL_BYTES = 16;

    // These values are from RFC 9293 section 3.1.
    static final int TCP = 6;
    private static final int UDP = 17;
    private static final int TCP_FLAGS_AT = 13;
    private static final String FIN_SYN_OR_RST = "07";

    private static final NftExpression RETURN = NftExpression.verdict(NftUapi.NFT_RETURN, "");

    private LeaseRules() {}

    /** Returns the rules as a table of their own. Those of its base chain must come first in the real chain. */
    static NftTable of(String tunnel, String bridge) {
        List<NftRule> rules = new ArrayList<>();
        BiConsumer<String, NftMatch> add = (chain, match) -> rules.add(new NftRule(chain, match.steps()));
        add.accept(NatTable.FORWARDED.name(), has(HANDED_OVER).then(jump(KNOWN)));
        add.accept(NatTable.FORWARDED.name(), isSample().then(jump(SAMPLED)));

        add.accept(SAMPLED, forwarded(tunnel, bridge).then(goTo(CANDIDATE)));
        add.accept(SAMPLED, forwarded(bridge, tunnel).then(goTo(CANDIDATE)));

        // A helper, such as that for FTP, and SYNPROXY must see each packet.
        add.accept(
                CANDIDATE,
                ANY.tracked(NftUapi.NFT_CT_STATUS, IPS_HELPER | IPS_SEQ_ADJUST).then(RETURN));
        // A connection that the user keeps on the normal path must keep the check of its window.
        add.accept(
                CANDIDATE,
                ANY.then(
                        loadMeta(NftUapi.NFT_META_PRIORITY),
                        NftExpression.maskU32(~Collections.max(PLAIN_PRIORITIES)),
                        compareU32(Comparison.NEQ, 0),
                        RETURN));
        NftMatch answered = ANY.tracked(NftUapi.NFT_CT_STATUS, IPS_ASSURED);
        for (int protocol : List.of(TCP, UDP)) {
            add.accept(CANDIDATE, is(protocol).and(has(WAITS)).and(addTo(BUSY)));
        }
        add.accept(CANDIDATE, has(HANDED_OVER).then(RETURN));
        for (int protocol : List.of(TCP, UDP)) {
            add.accept(CANDIDATE, is(protocol).and(answered).and(setWaits()));
        }

        // The kernel can reuse an entry for a new connection, which needs a handover of its own. A rule cannot remove a
        // label, so both labels together mean that the connection has ended.
        NftMatch ends = is(TCP).then(
                        NftExpression.loadTransport(TCP_FLAGS_AT, 1),
                        NftExpression.mask(FIN_SYN_OR_RST),
                        compareU8(Comparison.NEQ, 0));
        add.accept(KNOWN, ends.and(setWaits()));
        add.accept(KNOWN, has(WAITS).then(RETURN));
        // Within seconds, a bulk transfer can pass the 2 GiB after which uncorrected flags make a reset invalid.
        NftMatch bulk =
                ANY.then(loadMeta(NFT_META_LEN), NftExpression.maskU32(-BULK_BYTES), compareU32(Comparison.NEQ, 0));
        add.accept(KNOWN, bulk.and(is(TCP)).and(addTo(BUSY)));
        for (NftMatch way : List.of(forwarded(tunnel, bridge), forwarded(bridge, tunnel))) {
            // The agent must keep watching a fast TCP connection. If the set is full, the packet gets no tag.
            add.accept(KNOWN, way.and(is(TCP)).and(addTo(WATCHED)).then(goTo(TAGGED)));
            add.accept(KNOWN, way.and(is(UDP)).then(goTo(TAGGED)));
        }

        for (int priority : PLAIN_PRIORITIES) {
            add.accept(
                    TAGGED,
                    ANY.then(
                            loadMeta(NftUapi.NFT_META_PRIORITY),
                            compareU32(Comparison.EQ, priority),
                            NftExpression.constant(TAG | priority),
                            NftExpression.setMeta(NftUapi.NFT_META_PRIORITY)));
        }
        return new NftTable(
                List.of(NatTable.FORWARDED),
                List.of(SAMPLED, CANDIDATE, KNOWN, TAGGED),
                Map.of(BUSY, List.of(), WATCHED, List.of()),
                rules,
                Map.of());
    }

    /** Fails if the kernel would refuse the rules, and with them the masquerading. Changes nothing. */
    static void probe(NftTable rules) throws KernelException {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            OwnedTable.transact(connection, NatTable.NAME + "-trial", "write", NftBatch.estimateBytes(rules), batch -> {
                batch.rewrite(rules);
                batch.delete();
            });
        }
    }

    /** Returns the kernel's bitmap with these labels. Both supported processors are little-endian. */
    static byte[] labels(int... numbers) {
        BitSet bits = new BitSet();
        IntStream.of(numbers).forEach(bits::set);
        return Arrays.copyOf(bits.toByteArray(), LABEL_BYTES);
    }

    private static NftMatch has(int label) {
        HexFormat hex = HexFormat.of();
        return ANY.then(
                NftExpression.loadTracking(NFT_CT_LABELS),
                NftExpression.mask(hex.formatHex(labels(label))),
                NftExpression.compare(Comparison.NEQ, hex.formatHex(labels())));
    }

    private static NftMatch setWaits() {
        return ANY.then(
                NftExpression.constant(labels(WAITS)),
                new NftExpression(
                        "ct", to -> to.be32(NftUapi.NFTA_CT_KEY, NFT_CT_LABELS).be32(NFTA_CT_SREG, NftUapi.NFT_REG_1)));
    }

    private static NftMatch isSample() {
        NftExpression random = new NftExpression(
                "numgen",
                to -> to.be32(NFTA_NG_DREG, NftUapi.NFT_REG_1)
                        .be32(NFTA_NG_MODULUS, SAMPLING)
                        .be32(NFTA_NG_TYPE, NFT_NG_RANDOM));
        return ANY.then(random, compareU32(Comparison.EQ, 0));
    }

    private static NftMatch is(int protocol) {
        return ANY.then(loadMeta(NftUapi.NFT_META_L4PROTO), compareU8(Comparison.EQ, protocol));
    }

    private static NftMatch forwarded(String from, String to) {
        return ANY.named(NftUapi.NFT_META_IIFNAME, from).named(NftUapi.NFT_META_OIFNAME, to);
    }

    /** The key has the addresses and ports of the connection's first packet, before any translation. */
    private static NftMatch addTo(NftSet set) {
        return ANY.then(
                original(NFT_CT_SRC_IP, 0),
                original(NFT_CT_DST_IP, 4),
                loadMeta(NftUapi.NFT_META_L4PROTO, NftExpression.register(8)),
                original(NFT_CT_PROTO_SRC, 12),
                original(NFT_CT_PROTO_DST, 16),
                NftExpression.addToSet(set.name()));
    }

    private static NftExpression original(int field, int offsetInKey) {
        return new NftExpression(
                "ct",
                to -> to.be32(NftUapi.NFTA_CT_KEY, field)
                        .be32(NftUapi.NFTA_CT_DREG, NftExpression.register(offsetInKey))
                        .u8(NFTA_CT_DIRECTION, 0));
    }
}
