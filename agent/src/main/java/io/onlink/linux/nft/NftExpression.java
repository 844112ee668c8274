package io.onlink.linux.nft;

import io.onlink.inet.Ip;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An expression of a rule ({@code linux/netfilter/nf_tables.h}). {@code toString} has the format of {@code nft
 * --debug=netlink}.
 */
sealed interface NftExpression {
    /** The kernel's name for this type of expression (NFTA_EXPR_NAME). */
    String name();

    /** Writes the expression's attributes (NFTA_EXPR_DATA). */
    void write(MessageWriter message);

    private static byte[] inHostOrder(int value) {
        return ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array();
    }

    /** Properties of a link that a rule can compare. */
    enum LinkProperty {
        NAME("iifname", NftUapi.NFT_META_IIFNAME),
        /** The hardware type ({@code ARPHRD_*}), 16 bits in host byte order. */
        TYPE("iiftype", NftUapi.NFT_META_IIFTYPE),
        /**
         * The kind that {@code ip -d link} shows. Hardware has none, so a rule that loads the kind never matches it.
         */
        KIND("iifkind", NftUapi.NFT_META_IIFKIND);

        private final String text;
        private final int key;

        LinkProperty(String text, int key) {
            this.text = text;
            this.key = key;
        }
    }

    /** Loads a property of the link on which the packet arrived. */
    record InputLink(LinkProperty property) implements NftExpression {
        @Override
        public String name() {
            return "meta";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_META_KEY, property.key).be32(NftUapi.NFTA_META_DREG, NftUapi.NFT_REG_1);
        }

        @Override
        public String toString() {
            return "meta load " + property.text + " => reg 1";
        }
    }

    /** Loads bytes into a register. The offset counts from the start of the IP header and can point behind it. */
    record Load(int offset, int length, int register) implements NftExpression {
        @Override
        public String name() {
            return "payload";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_PAYLOAD_DREG, register)
                    .be32(NftUapi.NFTA_PAYLOAD_BASE, NftUapi.NFT_PAYLOAD_NETWORK_HEADER)
                    .be32(NftUapi.NFTA_PAYLOAD_OFFSET, offset)
                    .be32(NftUapi.NFTA_PAYLOAD_LEN, length);
        }

        @Override
        public String toString() {
            return "payload load " + length + "b @ network header + " + offset + " => reg " + register;
        }
    }

    /** Loads the destination port into the first register. */
    record LoadPort() implements NftExpression {
        @Override
        public String name() {
            return "payload";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_PAYLOAD_DREG, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_PAYLOAD_BASE, NftUapi.NFT_PAYLOAD_TRANSPORT_HEADER)
                    .be32(NftUapi.NFTA_PAYLOAD_OFFSET, Short.BYTES)
                    .be32(NftUapi.NFTA_PAYLOAD_LEN, Short.BYTES);
        }
    }

    /** Loads a number into the first register, in host byte order. */
    record Constant(int value) implements NftExpression {
        @Override
        public String name() {
            return "immediate";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_IMMEDIATE_DREG, NftUapi.NFT_REG_1)
                    .nest(NftUapi.NFTA_IMMEDIATE_DATA, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, inHostOrder(value)));
        }
    }

    /** Applies a mask, given in hexadecimal, to the first register. */
    record Mask(String bytes) implements NftExpression {
        /** A mask for a number in host byte order. */
        static Mask u32(int bits) {
            return new Mask(HexFormat.of().formatHex(inHostOrder(bits)));
        }

        @Override
        public String name() {
            return "bitwise";
        }

        @Override
        public void write(MessageWriter message) {
            byte[] bits = HexFormat.of().parseHex(bytes);
            message.be32(NftUapi.NFTA_BITWISE_SREG, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_BITWISE_DREG, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_BITWISE_LEN, bits.length)
                    .nest(NftUapi.NFTA_BITWISE_MASK, mask -> mask.bytes(NftUapi.NFTA_DATA_VALUE, bits))
                    .nest(NftUapi.NFTA_BITWISE_XOR, xor -> xor.bytes(NftUapi.NFTA_DATA_VALUE, new byte[bits.length]));
        }

        @Override
        public String toString() {
            return "bitwise reg 1 = ( reg 1 & 0x" + bytes + " ) ^ 0";
        }
    }

    /** Comparison operators ({@code enum nft_cmp_ops}). */
    enum Comparison {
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
    record Compare(Comparison how, String bytes) implements NftExpression {
        static Compare u8(Comparison how, int value) {
            return new Compare(how, HexFormat.of().toHexDigits((byte) value));
        }

        /** Compares a number in host byte order. */
        static Compare u32(Comparison how, int value) {
            return new Compare(how, HexFormat.of().formatHex(inHostOrder(value)));
        }

        static Compare address(Comparison how, Ip address) {
            return new Compare(how, HexFormat.of().formatHex(address.bytes()));
        }

        /** Compares the hardware type of a link. */
        static Compare type(Comparison how, int type) {
            byte[] bytes = ByteBuffer.allocate(Short.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .putShort((short) type)
                    .array();
            return new Compare(how, HexFormat.of().formatHex(bytes));
        }

        /** Compares the name or kind of a link, padded with zeros to IFNAMSIZ. */
        static Compare link(Comparison how, String name) {
            byte[] padded = Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), Uapi.IFNAMSIZ);
            return new Compare(how, HexFormat.of().formatHex(padded));
        }

        @Override
        public String name() {
            return "cmp";
        }

        @Override
        public void write(MessageWriter message) {
            byte[] value = HexFormat.of().parseHex(bytes);
            message.be32(NftUapi.NFTA_CMP_SREG, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_CMP_OP, how.code)
                    .nest(NftUapi.NFTA_CMP_DATA, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, value));
        }

        @Override
        public String toString() {
            return "cmp " + how + " reg 1 0x" + bytes;
        }
    }

    /** Continues with the rule only if the set contains the key in the first registers. */
    record Lookup(String set) implements NftExpression {
        @Override
        public String name() {
            return "lookup";
        }

        @Override
        public void write(MessageWriter message) {
            message.text(NftUapi.NFTA_LOOKUP_SET, set).be32(NftUapi.NFTA_LOOKUP_SREG, NftUapi.NFT_REG_1);
        }

        @Override
        public String toString() {
            return "lookup reg 1 set " + set;
        }
    }

    /** Continues with the rule only if an anonymous set of the same transaction contains the key in the first register. */
    record LookupAnonymous(int setId) implements NftExpression {
        @Override
        public String name() {
            return "lookup";
        }

        @Override
        public void write(MessageWriter message) {
            message.text(NftUapi.NFTA_LOOKUP_SET, NftSet.ANONYMOUS)
                    .be32(NftUapi.NFTA_LOOKUP_SREG, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_LOOKUP_SET_ID, setId);
        }
    }

    /** Jumps to a chain. {@code code} is {@code NFT_JUMP}, or {@code NFT_GOTO} for a jump without return. */
    record Jump(String chain, int code) implements NftExpression {
        Jump(String chain) {
            this(chain, NftUapi.NFT_JUMP);
        }

        @Override
        public String name() {
            return "immediate";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_IMMEDIATE_DREG, NftUapi.NFT_REG_VERDICT)
                    .nest(NftUapi.NFTA_IMMEDIATE_DATA, this::writeVerdict);
        }

        void writeVerdict(MessageWriter data) {
            data.nest(
                    NftUapi.NFTA_DATA_VERDICT,
                    v -> v.be32(NftUapi.NFTA_VERDICT_CODE, code).text(NftUapi.NFTA_VERDICT_CHAIN, chain));
        }
    }

    /** Jumps to the chain that the map has for the key in the first register, if any. */
    record JumpByMap(String map) implements NftExpression {
        @Override
        public String name() {
            return "lookup";
        }

        @Override
        public void write(MessageWriter message) {
            message.text(NftUapi.NFTA_LOOKUP_SET, map)
                    .be32(NftUapi.NFTA_LOOKUP_SREG, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_LOOKUP_DREG, NftUapi.NFT_REG_VERDICT);
        }
    }

    /** Sets a property of the packet ({@code NFT_META_*}) to the first register. */
    record SetMeta(int key) implements NftExpression {
        @Override
        public String name() {
            return "meta";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_META_KEY, key).be32(NftUapi.NFTA_META_SREG, NftUapi.NFT_REG_1);
        }
    }

    /** Loads a property of the packet ({@code NFT_META_*}) into a register. */
    record LoadMeta(int key, int register) implements NftExpression {
        LoadMeta(int key) {
            this(key, NftUapi.NFT_REG_1);
        }

        @Override
        public String name() {
            return "meta";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_META_KEY, key).be32(NftUapi.NFTA_META_DREG, register);
        }
    }

    /** Adds the key in the first registers to a set, or renews its timeout. If the set is full, the rule ends here. */
    record AddToSet(String set) implements NftExpression {
        @Override
        public String name() {
            return "dynset";
        }

        @Override
        public void write(MessageWriter message) {
            message.text(NftUapi.NFTA_DYNSET_SET_NAME, set)
                    .be32(NftUapi.NFTA_DYNSET_OP, NftUapi.NFT_DYNSET_OP_UPDATE)
                    .be32(NftUapi.NFTA_DYNSET_SREG_KEY, NftUapi.NFT_REG_1);
        }

        @Override
        public String toString() {
            return "dynset update reg_key 1 set " + set;
        }
    }

    /** Increments a named counter. */
    record Count(String counter) implements NftExpression {
        @Override
        public String name() {
            return "objref";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_OBJREF_IMM_TYPE, NftUapi.NFT_OBJECT_COUNTER)
                    .text(NftUapi.NFTA_OBJREF_IMM_NAME, counter);
        }

        @Override
        public String toString() {
            return "objref type 1 name " + counter;
        }
    }

    /** Loads the status bits of the packet's connection into the first register. */
    record LoadStatus() implements NftExpression {
        @Override
        public String name() {
            return "ct";
        }

        @Override
        public void write(MessageWriter message) {
            message.be32(NftUapi.NFTA_CT_KEY, NftUapi.NFT_CT_STATUS).be32(NftUapi.NFTA_CT_DREG, NftUapi.NFT_REG_1);
        }
    }

    /** Translates the source to the address in the first register. {@code family} is its {@code NFPROTO_*}. */
    record SourceNat(int family) implements NftExpression {
        @Override
        public String name() {
            return "nat";
        }

        @Override
        public void write(MessageWriter message) {
            // The kernel would add the last two attributes, and its rule would then differ from this one.
            message.be32(NftUapi.NFTA_NAT_TYPE, NftUapi.NFT_NAT_SNAT)
                    .be32(NftUapi.NFTA_NAT_FAMILY, family)
                    .be32(NftUapi.NFTA_NAT_REG_ADDR_MIN, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_NAT_REG_ADDR_MAX, NftUapi.NFT_REG_1)
                    .be32(NftUapi.NFTA_NAT_FLAGS, NftUapi.NF_NAT_RANGE_MAP_IPS);
        }
    }

    /** Translates the source to an address of the outgoing link. */
    record Masquerade() implements NftExpression {
        @Override
        public String name() {
            return "masq";
        }

        @Override
        public void write(MessageWriter message) {}
    }

    /** Accepts or drops the packet. */
    record Verdict(boolean accept) implements NftExpression {
        @Override
        public String name() {
            return "immediate";
        }

        @Override
        public void write(MessageWriter message) {
            int code = accept ? NftUapi.NF_ACCEPT : NftUapi.NF_DROP;
            message.be32(NftUapi.NFTA_IMMEDIATE_DREG, NftUapi.NFT_REG_VERDICT)
                    .nest(
                            NftUapi.NFTA_IMMEDIATE_DATA,
                            data -> data.nest(NftUapi.NFTA_DATA_VERDICT, v -> v.be32(NftUapi.NFTA_VERDICT_CODE, code)));
        }

        @Override
        public String toString() {
            return "immediate reg 0 " + (accept ? "accept" : "drop");
        }
    }
}
