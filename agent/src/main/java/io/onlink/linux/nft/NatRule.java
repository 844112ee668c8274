package io.onlink.linux.nft;

import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.MessageWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Builds a rule of {@link NatTable}. Numbers are from {@code linux/netfilter/nf_tables.h}. */
final class NatRule {
    private static final int NFPROTO_IPV6 = 10;
    private static final int NFT_CMP_EQ = 0;
    private static final int NFT_CMP_NEQ = 1;
    private static final int NFT_NAT_SNAT = 0;
    private static final int NFTA_NAT_TYPE = 1;
    private static final int NFTA_NAT_FAMILY = 2;
    private static final int NFTA_NAT_REG_ADDR_MIN = 3;

    /** From {@code nf_conntrack_common.h}. */
    private static final int IPS_DST_NAT = 1 << 5;

    private final String chain;
    private final List<Consumer<MessageWriter>> expressions = new ArrayList<>();

    NatRule(String chain) {
        this.chain = chain;
    }

    /** {@code ip saddr PREFIX} */
    NatRule from(Prefix prefix) {
        return address(prefix.family(), 0).within(prefix);
    }

    /** {@code ip daddr PREFIX} */
    NatRule to(Prefix prefix) {
        return address(prefix.family(), 1).within(prefix);
    }

    /** {@code ct status dnat} */
    NatRule destinationTranslated() {
        byte[] bit = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(IPS_DST_NAT)
                .array();
        add(
                "ct",
                ct -> ct.be32(NftUapi.NFTA_CT_KEY, NftUapi.NFT_CT_STATUS)
                        .be32(NftUapi.NFTA_CT_DREG, NftUapi.NFT_REG_1));
        return mask(bit).compare(NFT_CMP_NEQ, new byte[Integer.BYTES]);
    }

    /** {@code snat ip to ip saddr} */
    NatRule keepSource(Family family) {
        return address(family, 0)
                .add(
                        "nat",
                        nat -> nat.be32(NFTA_NAT_TYPE, NFT_NAT_SNAT)
                                .be32(NFTA_NAT_FAMILY, protocol(family))
                                .be32(NFTA_NAT_REG_ADDR_MIN, NftUapi.NFT_REG_1));
    }

    NatRule masquerade() {
        return add("masq", none -> {});
    }

    NatRule accept() {
        return verdict(verdict -> verdict.be32(NftUapi.NFTA_VERDICT_CODE, NftUapi.NF_ACCEPT));
    }

    NatRule goTo(String target) {
        return verdict(verdict ->
                verdict.be32(NftUapi.NFTA_VERDICT_CODE, NftUapi.NFT_GOTO).text(NftUapi.NFTA_VERDICT_CHAIN, target));
    }

    void write(MessageWriter message) {
        message.text(NftUapi.NFTA_RULE_CHAIN, chain)
                .nest(
                        NftUapi.NFTA_RULE_EXPRESSIONS,
                        list -> expressions.forEach(one -> list.nest(NftUapi.NFTA_LIST_ELEM, one)));
    }

    private static int protocol(Family family) {
        return family == Family.IPV4 ? NftUapi.NFPROTO_IPV4 : NFPROTO_IPV6;
    }

    /** Requires the family, and loads the source (0) or destination (1). Both kinds of header end with these two. */
    private NatRule address(Family family, int position) {
        int bytes = family.bits() / Byte.SIZE;
        add(
                "meta",
                meta -> meta.be32(NftUapi.NFTA_META_KEY, NftUapi.NFT_META_NFPROTO)
                        .be32(NftUapi.NFTA_META_DREG, NftUapi.NFT_REG_1));
        compare(NFT_CMP_EQ, new byte[] {(byte) protocol(family)});
        return add(
                "payload",
                load -> load.be32(NftUapi.NFTA_PAYLOAD_DREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_PAYLOAD_BASE, NftUapi.NFT_PAYLOAD_NETWORK_HEADER)
                        .be32(NftUapi.NFTA_PAYLOAD_OFFSET, family.headerBytes() - (2 - position) * bytes)
                        .be32(NftUapi.NFTA_PAYLOAD_LEN, bytes));
    }

    private NatRule within(Prefix prefix) {
        byte[] netmask = prefix.base().highest(0).lowest(prefix.length()).bytes();
        return mask(netmask).compare(NFT_CMP_EQ, prefix.base().bytes());
    }

    private NatRule mask(byte[] bits) {
        return add(
                "bitwise",
                and -> and.be32(NftUapi.NFTA_BITWISE_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_BITWISE_DREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_BITWISE_LEN, bits.length)
                        .nest(NftUapi.NFTA_BITWISE_MASK, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, bits))
                        .nest(
                                NftUapi.NFTA_BITWISE_XOR,
                                data -> data.bytes(NftUapi.NFTA_DATA_VALUE, new byte[bits.length])));
    }

    private NatRule compare(int operator, byte[] value) {
        return add(
                "cmp",
                cmp -> cmp.be32(NftUapi.NFTA_CMP_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_CMP_OP, operator)
                        .nest(NftUapi.NFTA_CMP_DATA, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, value)));
    }

    private NatRule verdict(Consumer<MessageWriter> verdict) {
        return add(
                "immediate",
                set -> set.be32(NftUapi.NFTA_IMMEDIATE_DREG, NftUapi.NFT_REG_VERDICT)
                        .nest(NftUapi.NFTA_IMMEDIATE_DATA, data -> data.nest(NftUapi.NFTA_DATA_VERDICT, verdict)));
    }

    private NatRule add(String name, Consumer<MessageWriter> data) {
        expressions.add(element -> element.text(NftUapi.NFTA_EXPR_NAME, name).nest(NftUapi.NFTA_EXPR_DATA, data));
        return this;
    }
}
