package io.onlink.linux.nft;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An element of a set in the guard's table.
 *
 * @param key an address, or two: the outer source in the upper 32 bits, the inner source in the lower
 * @param jump the chain that a map has for the key, otherwise empty
 * @param end NFT_SET_ELEM_INTERVAL_END: the first address after an interval, not a member of the set
 * @param packets packets counted by the element, 0 if the set does not count
 * @param bytes bytes counted by the element, 0 if the set does not count
 */
record NftElement(long key, String jump, boolean end, long packets, long bytes) {
    /** Longest encoding of a prefix, in bytes. */
    static final int PREFIX_BYTES = 40;

    /** The outer source of a pair. */
    Ipv4 outer() {
        return new Ipv4((int) (key >>> 32));
    }

    /** The inner source of a pair. */
    Ipv4 inner() {
        return new Ipv4((int) key);
    }

    /** The address, in a set of single addresses. */
    Ipv4 address() {
        return new Ipv4((int) key);
    }

    /**
     * The prefix that covers exactly the addresses from {@code lowest} to {@code highest}, or null if there is none.
     */
    static @Nullable Prefix prefix(Ipv4 lowest, Ipv4 highest) {
        int differ = lowest.bits() ^ highest.bits();
        int length = Integer.numberOfLeadingZeros(differ);
        Prefix prefix = Prefix.of(lowest, length);
        return prefix.base().equals(lowest) && prefix.last().equals(highest) ? prefix : null;
    }

    static void writeAddress(MessageWriter list, Ipv4 address) {
        element(list, e -> key(e, NftUapi.NFTA_SET_ELEM_KEY, address.bits()));
    }

    /** Writes a map's element: a jump to the chain of that peer. */
    static void writeJump(MessageWriter list, Ipv4 peer) {
        element(list, e -> {
            key(e, NftUapi.NFTA_SET_ELEM_KEY, peer.bits());
            e.nest(
                    NftUapi.NFTA_SET_ELEM_DATA,
                    data -> data.nest(
                            NftUapi.NFTA_DATA_VERDICT,
                            v -> v.be32(NftUapi.NFTA_VERDICT_CODE, NftUapi.NFT_JUMP)
                                    .text(NftUapi.NFTA_VERDICT_CHAIN, NftLayout.chainOf(peer))));
        });
    }

    /**
     * Writes an interval as two elements: its first address and the first address after it. The second one is omitted
     * if the interval ends at 255.255.255.255.
     */
    static void writePrefix(MessageWriter list, Prefix prefix) {
        writeAddress(list, prefix.base().v4());
        int after = prefix.last().v4().bits() + 1;
        if (after != 0) {
            element(list, e -> {
                e.be32(NftUapi.NFTA_SET_ELEM_FLAGS, NftUapi.NFT_SET_ELEM_INTERVAL_END);
                key(e, NftUapi.NFTA_SET_ELEM_KEY, after);
            });
        }
    }

    private static void element(MessageWriter list, Consumer<MessageWriter> content) {
        list.nest(NftUapi.NFTA_LIST_ELEM, content);
    }

    private static void key(MessageWriter element, int type, int... addresses) {
        ByteBuffer bytes = ByteBuffer.allocate(addresses.length * Integer.BYTES);
        for (int address : addresses) {
            bytes.putInt(address);
        }
        element.nest(type, data -> data.bytes(NftUapi.NFTA_DATA_VALUE, bytes.array()));
    }

    static NftElement decode(AttributeReader attributes) throws NetlinkException {
        long key = 0;
        String jump = "";
        boolean end = false;
        long[] counted = new long[2];
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_SET_ELEM_KEY -> key = key(attributes.nest());
                case NftUapi.NFTA_SET_ELEM_DATA -> jump = jump(attributes.nest());
                case NftUapi.NFTA_SET_ELEM_FLAGS -> end = (attributes.be32() & NftUapi.NFT_SET_ELEM_INTERVAL_END) != 0;
                case NftUapi.NFTA_SET_ELEM_EXPR -> counted = counter(attributes.nest());
                default -> {
                    // Padding, or attributes added by another program. Only the key decides which packets pass.
                }
            }
        }
        return new NftElement(key, jump, end, counted[0], counted[1]);
    }

    /** The chain to which a verdict jumps. Empty for other verdicts. */
    private static String jump(AttributeReader data) throws NetlinkException {
        int code = 0;
        String chain = "";
        while (data.next()) {
            AttributeReader verdict = data.nest();
            while (verdict.next()) {
                if (verdict.type() == NftUapi.NFTA_VERDICT_CODE) {
                    code = verdict.be32();
                } else if (verdict.type() == NftUapi.NFTA_VERDICT_CHAIN) {
                    chain = verdict.text(NftRule.MAX_NAME_BYTES);
                }
            }
        }
        return code == NftUapi.NFT_JUMP ? chain : "";
    }

    private static long key(AttributeReader data) throws NetlinkException {
        long key = 0;
        while (data.next()) {
            byte[] bytes = data.bytes();
            if (data.type() != NftUapi.NFTA_DATA_VALUE || bytes.length > Long.BYTES) {
                throw new NetlinkException("a set's key of " + bytes.length + " bytes");
            }
            for (byte value : bytes) {
                key = (key << 8) | (value & 0xff);
            }
        }
        return key;
    }

    private static long[] counter(AttributeReader expression) throws NetlinkException {
        while (expression.next()) {
            if (expression.type() == NftUapi.NFTA_EXPR_DATA) {
                return counted(expression.nest());
            }
        }
        return new long[2];
    }

    /** Packets and bytes of a counter, in this order. */
    static long[] counted(AttributeReader data) throws NetlinkException {
        long[] counted = new long[2];
        while (data.next()) {
            if (data.type() == NftUapi.NFTA_COUNTER_PACKETS) {
                counted[0] = data.be64();
            } else if (data.type() == NftUapi.NFTA_COUNTER_BYTES) {
                counted[1] = data.be64();
            }
        }
        return counted;
    }
}
