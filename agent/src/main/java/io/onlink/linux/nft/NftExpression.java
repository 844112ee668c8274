package io.onlink.linux.nft;

import io.onlink.base.inet.Ip;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;

/**
 * An expression of a rule ({@code linux/netfilter/nf_tables.h}). Compare rules by {@link NftRule#canonical}.
 *
 * @param name the kernel's name for this type of expression (NFTA_EXPR_NAME)
 * @param attributes writes the content of NFTA_EXPR_DATA
 */
public record NftExpression(String name, Consumer<MessageWriter> attributes) {
    // Two fields of the IPv4 header, and the two final verdicts.
    public static final NftExpression PROTOCOL = load(9, 1);
    public static final NftExpression SOURCE = load(12, 4);
    public static final NftExpression ACCEPT = verdict(NftUapi.NF_ACCEPT, "");
    public static final NftExpression DROP = verdict(NftUapi.NF_DROP, "");

    private static final int IPV4_CHECKSUM_AT = 10;
    public static final int UDP_CHECKSUM_AT = 6;

    private static byte[] inHostOrder(int value) {
        return ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array();
    }

    /** Properties of a link that a rule can compare. */
    public enum LinkProperty {
        NAME(NftUapi.NFT_META_IIFNAME),
        /** The hardware type ({@code ARPHRD_*}), 16 bits in host byte order. */
        TYPE(NftUapi.NFT_META_IIFTYPE),
        /**
         * The kind that {@code ip -d link} shows. Hardware has none, so a rule that loads the kind never matches it.
         */
        KIND(NftUapi.NFT_META_IIFKIND);

        private final int key;

        LinkProperty(int key) {
            this.key = key;
        }
    }

    /** Loads a property of the link on which the packet arrived. */
    public static NftExpression inputLink(LinkProperty property) {
        return loadMeta(property.key);
    }

    /** Loads bytes into the first register. The offset counts from the start of the IP header and can point behind it. */
    public static NftExpression load(int offset, int length) {
        return payload(NftUapi.NFT_PAYLOAD_NETWORK_HEADER, offset, length);
    }

    /** Loads the destination port into the first register. */
    public static NftExpression loadPort() {
        return loadTransport(Short.BYTES, Short.BYTES);
    }

    /** Loads bytes of the TCP or UDP header into the first register. */
    public static NftExpression loadTransport(int offset, int length) {
        return payload(NftUapi.NFT_PAYLOAD_TRANSPORT_HEADER, offset, length);
    }

    /** The register for the field that starts {@code at} bytes into a key, a multiple of 4. The kernel reports it with this number. */
    public static int register(int at) {
        return at % 16 == 0 ? NftUapi.NFT_REG_1 + at / 16 : NftUapi.NFT_REG32_00 + at / 4;
    }

    private static NftExpression payload(int base, int offset, int length) {
        return payload(base, offset, length, NftUapi.NFT_REG_1);
    }

    /** Loads bytes of a header ({@code NFT_PAYLOAD_*}) into any register. */
    public static NftExpression payload(int base, int offset, int length, int register) {
        return new NftExpression(
                "payload",
                message -> message.be32(NftUapi.NFTA_PAYLOAD_DREG, register)
                        .be32(NftUapi.NFTA_PAYLOAD_BASE, base)
                        .be32(NftUapi.NFTA_PAYLOAD_OFFSET, offset)
                        .be32(NftUapi.NFTA_PAYLOAD_LEN, length));
    }

    /** Writes the first register to an address of the IPv4 header, and corrects the checksums of IPv4 and UDP. */
    public static NftExpression storeAddress(int offset) {
        return store(
                NftUapi.NFT_PAYLOAD_NETWORK_HEADER,
                offset,
                Integer.BYTES,
                IPV4_CHECKSUM_AT,
                NftUapi.NFT_PAYLOAD_L4CSUM_PSEUDOHDR);
    }

    /** Writes the first register to a port of the UDP header, and corrects its checksum. */
    public static NftExpression storePort(int offset) {
        return store(NftUapi.NFT_PAYLOAD_TRANSPORT_HEADER, offset, Short.BYTES, UDP_CHECKSUM_AT, 0);
    }

    /** Writes the first register to two bytes of the UDP header, and corrects no checksum. */
    public static NftExpression storeUnchecked(int offset) {
        return store(NftUapi.NFT_PAYLOAD_TRANSPORT_HEADER, offset, Short.BYTES, 0, 0);
    }

    /** {@code checksumAt} is 0 for none. */
    private static NftExpression store(int base, int offset, int length, int checksumAt, int flags) {
        return new NftExpression(
                "payload",
                message -> message.be32(NftUapi.NFTA_PAYLOAD_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_PAYLOAD_BASE, base)
                        .be32(NftUapi.NFTA_PAYLOAD_OFFSET, offset)
                        .be32(NftUapi.NFTA_PAYLOAD_LEN, length)
                        .be32(NftUapi.NFTA_PAYLOAD_CSUM_TYPE, checksumAt == 0 ? 0 : NftUapi.NFT_PAYLOAD_CSUM_INET)
                        .be32(NftUapi.NFTA_PAYLOAD_CSUM_OFFSET, checksumAt)
                        .be32(NftUapi.NFTA_PAYLOAD_CSUM_FLAGS, flags));
    }

    /** Exempts the packet from connection tracking. */
    public static NftExpression noTrack() {
        return new NftExpression("notrack", message -> {});
    }

    /** Loads a number into the first register, in host byte order. */
    public static NftExpression constant(int value) {
        return constant(inHostOrder(value));
    }

    public static NftExpression constant(byte[] value) {
        return new NftExpression(
                "immediate",
                message -> message.be32(NftUapi.NFTA_IMMEDIATE_DREG, NftUapi.NFT_REG_1)
                        .nest(NftUapi.NFTA_IMMEDIATE_DATA, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, value)));
    }

    /** Loads the type of the packet's source address ({@code RTN_*}) into the first register. */
    public static NftExpression loadSourceType() {
        return fib(NftUapi.NFT_FIB_RESULT_ADDRTYPE, NftUapi.NFTA_FIB_F_SADDR);
    }

    /** Loads the index of the link on which the packet arrived if the route to its source leads there, and else 0. */
    public static NftExpression loadReversePath() {
        return fib(NftUapi.NFT_FIB_RESULT_OIF, NftUapi.NFTA_FIB_F_SADDR | NftUapi.NFTA_FIB_F_IIF);
    }

    /** Loads the name of the link through which the route to the packet's destination leads. */
    public static NftExpression loadRouteLink() {
        return fib(NftUapi.NFT_FIB_RESULT_OIFNAME, NftUapi.NFTA_FIB_F_DADDR);
    }

    private static NftExpression fib(int result, int flags) {
        return new NftExpression(
                "fib",
                message -> message.be32(NftUapi.NFTA_FIB_DREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_FIB_RESULT, result)
                        .be32(NftUapi.NFTA_FIB_FLAGS, flags));
    }

    /** Applies a mask, given in hexadecimal, to the first register. */
    public static NftExpression mask(String bytes) {
        return mask(bytes, "00".repeat(bytes.length() / 2));
    }

    /** The same, and then inverts the bits of {@code xor}, which has the same length. */
    public static NftExpression mask(String bytes, String xor) {
        byte[] bits = HexFormat.of().parseHex(bytes);
        byte[] inverted = HexFormat.of().parseHex(xor);
        return new NftExpression(
                "bitwise",
                message -> message.be32(NftUapi.NFTA_BITWISE_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_BITWISE_DREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_BITWISE_LEN, bits.length)
                        .nest(NftUapi.NFTA_BITWISE_MASK, mask -> mask.bytes(NftUapi.NFTA_DATA_VALUE, bits))
                        .nest(NftUapi.NFTA_BITWISE_XOR, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, inverted)));
    }

    /** A mask for a number in host byte order. */
    public static NftExpression maskU32(int bits) {
        return mask(HexFormat.of().formatHex(inHostOrder(bits)));
    }

    /** Comparison operators ({@code enum nft_cmp_ops}). */
    public enum Comparison {
        EQ(0),
        NEQ(1),
        LTE(3),
        GTE(5);

        private final int code;

        Comparison(int code) {
            this.code = code;
        }
    }

    /** Continues with the rule only if the first register matches the bytes, given in hexadecimal. */
    public static NftExpression compare(Comparison how, String bytes) {
        byte[] value = HexFormat.of().parseHex(bytes);
        return new NftExpression(
                "cmp",
                message -> message.be32(NftUapi.NFTA_CMP_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_CMP_OP, how.code)
                        .nest(NftUapi.NFTA_CMP_DATA, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, value)));
    }

    public static NftExpression compareU8(Comparison how, int value) {
        return compare(how, HexFormat.of().toHexDigits((byte) value));
    }

    /** Compares a number in host byte order. */
    public static NftExpression compareU32(Comparison how, int value) {
        return compare(how, HexFormat.of().formatHex(inHostOrder(value)));
    }

    public static NftExpression compareAddress(Comparison how, Ip address) {
        return compare(how, HexFormat.of().formatHex(address.bytes()));
    }

    /** Compares the hardware type of a link. */
    public static NftExpression compareType(Comparison how, int type) {
        byte[] bytes = ByteBuffer.allocate(Short.BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort((short) type)
                .array();
        return compare(how, HexFormat.of().formatHex(bytes));
    }

    /** Compares the name or kind of a link, padded with zeros to IFNAMSIZ. */
    public static NftExpression compareLink(Comparison how, String name) {
        byte[] padded = Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), Uapi.IFNAMSIZ);
        return compare(how, HexFormat.of().formatHex(padded));
    }

    /** Continues with the rule only if the set contains the key in the first registers. */
    public static NftExpression lookup(String set) {
        return new NftExpression(
                "lookup",
                message ->
                        message.text(NftUapi.NFTA_LOOKUP_SET, set).be32(NftUapi.NFTA_LOOKUP_SREG, NftUapi.NFT_REG_1));
    }

    /** Continues with the rule only if an anonymous set of the same transaction contains the key in the first register. */
    public static NftExpression lookupAnonymous(int setId) {
        return new NftExpression(
                "lookup",
                message -> message.text(NftUapi.NFTA_LOOKUP_SET, NftSet.ANONYMOUS)
                        .be32(NftUapi.NFTA_LOOKUP_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_LOOKUP_SET_ID, setId));
    }

    public static NftExpression jump(String chain) {
        return verdict(NftUapi.NFT_JUMP, chain);
    }

    /** A jump without return. */
    public static NftExpression goTo(String chain) {
        return verdict(NftUapi.NFT_GOTO, chain);
    }

    /** Jumps to the chain that the map has for the key in the first register, if any. */
    public static NftExpression jumpByMap(String map) {
        return new NftExpression(
                "lookup",
                message -> message.text(NftUapi.NFTA_LOOKUP_SET, map)
                        .be32(NftUapi.NFTA_LOOKUP_SREG, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_LOOKUP_DREG, NftUapi.NFT_REG_VERDICT));
    }

    /** Sets a property of the packet ({@code NFT_META_*}) to the first register. */
    public static NftExpression setMeta(int key) {
        return new NftExpression(
                "meta",
                message -> message.be32(NftUapi.NFTA_META_KEY, key).be32(NftUapi.NFTA_META_SREG, NftUapi.NFT_REG_1));
    }

    /** Loads a property of the packet ({@code NFT_META_*}) into the first register. */
    public static NftExpression loadMeta(int key) {
        return loadMeta(key, NftUapi.NFT_REG_1);
    }

    /** The same, into any register. */
    public static NftExpression loadMeta(int key, int register) {
        return new NftExpression(
                "meta", message -> message.be32(NftUapi.NFTA_META_KEY, key).be32(NftUapi.NFTA_META_DREG, register));
    }

    /** Adds the key in the first registers to a set, or renews its timeout. If the set is full, the rule ends here. */
    public static NftExpression addToSet(String set) {
        return new NftExpression(
                "dynset",
                message -> message.text(NftUapi.NFTA_DYNSET_SET_NAME, set)
                        .be32(NftUapi.NFTA_DYNSET_OP, NftUapi.NFT_DYNSET_OP_UPDATE)
                        .be32(NftUapi.NFTA_DYNSET_SREG_KEY, NftUapi.NFT_REG_1));
    }

    /** Increments a named counter. */
    public static NftExpression count(String counter) {
        return new NftExpression(
                "objref",
                message -> message.be32(NftUapi.NFTA_OBJREF_IMM_TYPE, NftUapi.NFT_OBJECT_COUNTER)
                        .text(NftUapi.NFTA_OBJREF_IMM_NAME, counter));
    }

    /** Loads a property of the packet's connection ({@code NFT_CT_*}) into the first register. */
    public static NftExpression loadTracking(int key) {
        return new NftExpression(
                "ct", message -> message.be32(NftUapi.NFTA_CT_KEY, key).be32(NftUapi.NFTA_CT_DREG, NftUapi.NFT_REG_1));
    }

    /** Translates the source to the address in the first register. {@code family} is its {@code NFPROTO_*}. */
    public static NftExpression sourceNat(int family) {
        // The kernel would add the last two attributes, and its rule would then differ from this one.
        return new NftExpression(
                "nat",
                message -> message.be32(NftUapi.NFTA_NAT_TYPE, NftUapi.NFT_NAT_SNAT)
                        .be32(NftUapi.NFTA_NAT_FAMILY, family)
                        .be32(NftUapi.NFTA_NAT_REG_ADDR_MIN, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_NAT_REG_ADDR_MAX, NftUapi.NFT_REG_1)
                        .be32(NftUapi.NFTA_NAT_FLAGS, NftUapi.NF_NAT_RANGE_MAP_IPS));
    }

    /** Translates the source to an address of the outgoing link. */
    public static NftExpression masquerade() {
        return new NftExpression("masq", message -> {});
    }

    /** Ends the rule. {@code code} is {@code NF_*} or {@code NFT_*}; {@code chain} is empty unless it is a jump. */
    public static NftExpression verdict(int code, String chain) {
        return new NftExpression(
                "immediate",
                message -> message.be32(NftUapi.NFTA_IMMEDIATE_DREG, NftUapi.NFT_REG_VERDICT)
                        .nest(NftUapi.NFTA_IMMEDIATE_DATA, data -> writeVerdict(data, code, chain)));
    }

    static void writeVerdict(MessageWriter data, int code, String chain) {
        data.nest(NftUapi.NFTA_DATA_VERDICT, verdict -> {
            verdict.be32(NftUapi.NFTA_VERDICT_CODE, code);
            if (!chain.isEmpty()) {
                verdict.text(NftUapi.NFTA_VERDICT_CHAIN, chain);
            }
        });
    }
}
