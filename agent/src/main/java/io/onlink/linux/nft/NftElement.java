package io.onlink.linux.nft;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An element of a set .
 *
 * @param key in hexadecimal: an address, the name of a link, or an outer and an inner source
 * @param jump the chain that a map has for the key, otherwise empty
 * @param end NFT_SET_ELEM_INTERVAL_END: the first address after an interval, not a member of the set
 * @param packets packets counted by the element, 0 if the set does not count
 * @param bytes bytes counted by the element, 0 if the set does not count
 */
public record NftElement(String key, String jump, boolean end, long packets, long bytes) {
    /** Longest encoding of a prefix, in bytes. */
    public static final int PREFIX_BYTES = 40;

    private static final int IPV4_DIGITS = 8;
    private static final String NO_KEY = "0".repeat(IPV4_DIGITS);

    public static NftElement of(byte[] key, String jump) {
        return new NftElement(HexFormat.of().formatHex(key), jump, false, 0, 0);
    }

    public static NftElement ofLink(String name, String jump) {
        return of(Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), Uapi.IFNAMSIZ), jump);
    }

    /** The first address of a prefix and the first address after it, unless the prefix ends at the highest address. */
    public static List<NftElement> interval(Prefix prefix) {
        NftElement first = of(prefix.base().bytes(), "");
        Ip after = prefix.last().next();
        return after.compareTo(prefix.last()) < 0
                ? List.of(first)
                : List.of(first, new NftElement(HexFormat.of().formatHex(after.bytes()), "", true, 0, 0));
    }

    public NftElement withCounter(long newPackets, long newBytes) {
        return new NftElement(key, jump, end, newPackets, newBytes);
    }

    /** The outer source of a pair. */
    public Ipv4 outer() {
        return addressAt(0);
    }

    /** The inner source of a pair. */
    public Ipv4 inner() {
        return address();
    }

    /** The address, in a set of single addresses. */
    public Ipv4 address() {
        return addressAt(Math.max(0, key.length() - IPV4_DIGITS));
    }

    /** Pads a short key with zeros: another program may have replaced the set with one of another type. */
    private Ipv4 addressAt(int digit) {
        return new Ipv4(
                HexFormat.fromHexDigits(key.length() < IPV4_DIGITS ? key + NO_KEY : key, digit, digit + IPV4_DIGITS));
    }

    /**
     * The prefix that covers exactly the addresses from {@code lowest} to {@code highest}, or null if there is none.
     */
    public static @Nullable Prefix prefix(Ipv4 lowest, Ipv4 highest) {
        int differ = lowest.bits() ^ highest.bits();
        int length = Integer.numberOfLeadingZeros(differ);
        Prefix prefix = Prefix.of(lowest, length);
        return prefix.base().equals(lowest) && prefix.last().equals(highest) ? prefix : null;
    }

    public static void writeAddress(MessageWriter list, Ipv4 address) {
        write(list, of(address.bytes(), ""));
    }

    public static void writePrefix(MessageWriter list, Prefix prefix) {
        interval(prefix).forEach(element -> write(list, element));
    }

    public static void write(MessageWriter list, NftElement element) {
        list.nest(NftUapi.NFTA_LIST_ELEM, element::writeAttributes);
    }

    /** Writes what identifies an element that is no end of an interval. */
    static void writeKey(MessageWriter list, NftElement element) {
        write(list, new NftElement(element.key, "", false, 0, 0));
    }

    private void writeAttributes(MessageWriter element) {
        if (end) {
            element.be32(NftUapi.NFTA_SET_ELEM_FLAGS, NftUapi.NFT_SET_ELEM_INTERVAL_END);
        }
        element.nest(
                NftUapi.NFTA_SET_ELEM_KEY,
                data -> data.bytes(NftUapi.NFTA_DATA_VALUE, HexFormat.of().parseHex(key)));
        if (!jump.isEmpty()) {
            element.nest(NftUapi.NFTA_SET_ELEM_DATA, data -> NftExpression.writeVerdict(data, NftUapi.NFT_JUMP, jump));
        }
        if (packets != 0) {
            element.nest(
                    NftUapi.NFTA_SET_ELEM_EXPR,
                    counter -> counter.text(NftUapi.NFTA_EXPR_NAME, "counter")
                            .nest(NftUapi.NFTA_EXPR_DATA, data -> writeCounter(data, packets, bytes)));
        }
    }

    /** Writes the initial values of a counter. */
    static void writeCounter(MessageWriter data, long packets, long bytes) {
        data.bytes(
                        NftUapi.NFTA_COUNTER_PACKETS,
                        ByteBuffer.allocate(Long.BYTES).putLong(packets).array())
                .bytes(
                        NftUapi.NFTA_COUNTER_BYTES,
                        ByteBuffer.allocate(Long.BYTES).putLong(bytes).array());
    }

    static NftElement decode(AttributeReader attributes) throws NetlinkException {
        String key = NO_KEY;
        String jump = "";
        int flags = 0;
        long packets = 0;
        long bytes = 0;
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_SET_ELEM_KEY -> key = key(attributes.nest());
                case NftUapi.NFTA_SET_ELEM_DATA -> jump = jump(attributes.nest());
                case NftUapi.NFTA_SET_ELEM_FLAGS -> flags = attributes.be32();
                case NftUapi.NFTA_SET_ELEM_EXPR -> {
                    AttributeReader counter = attributes.nest().findNest(NftUapi.NFTA_EXPR_DATA);
                    packets = counted(counter, NftUapi.NFTA_COUNTER_PACKETS);
                    bytes = packets == 0 ? 0 : counted(counter, NftUapi.NFTA_COUNTER_BYTES);
                }
                default -> {}
            }
        }
        return new NftElement(key, jump, (flags & NftUapi.NFT_SET_ELEM_INTERVAL_END) != 0, packets, bytes);
    }

    /** The chain to which a verdict jumps. Empty for other verdicts. */
    private static String jump(AttributeReader data) throws NetlinkException {
        AttributeReader verdict = data.findNest(NftUapi.NFTA_DATA_VERDICT);
        return verdict.findBe32(NftUapi.NFTA_VERDICT_CODE, 0) == NftUapi.NFT_JUMP
                ? NftUapi.findName(verdict, NftUapi.NFTA_VERDICT_CHAIN)
                : "";
    }

    /** A catch-all element has no key. */
    private static String key(AttributeReader data) throws NetlinkException {
        byte[] bytes = data.next() ? data.bytes() : new byte[0];
        return bytes.length == 0 ? NO_KEY : HexFormat.of().formatHex(bytes);
    }

    /** The packets or bytes of a counter. 0 if there is none. */
    static long counted(AttributeReader counter, int type) throws NetlinkException {
        return counter.find(type) ? counter.be64() : 0;
    }
}
