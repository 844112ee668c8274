package io.onlink.linux.nft;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * A set of a table.
 *
 * @param name name of the set
 * @param kind what its elements are
 * @param key the type of its keys
 * @param capacity the maximum number of elements, or 0 for any. With a maximum, the kernel takes a faster hash table of a fixed size
 */
public record NftSet(String name, Kind kind, Key key, int capacity) {
    /** Lifetime of an element that a rule added. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    static final Duration LOG_TIMEOUT = Duration.ofMinutes(10);

    static final Duration ACTIVE_TIMEOUT = Duration.ofSeconds(10);

    public static final Duration LATELY_TIMEOUT = Duration.ofSeconds(70);

    /** The maximum number of elements that rules can add. Later ones are not stored. */
    public static final int MAX_DYNAMIC = 1024;

    /** Name of a set that belongs to one rule. The kernel replaces {@code %d} with a number. */
    static final String ANONYMOUS = "__set%d";

    private static final int ADDRESS_BYTES = 4;

    public NftSet(String name, Kind kind) {
        this(name, kind, Key.IPV4);
    }

    public NftSet(String name, Kind kind, Key key) {
        this(name, kind, key, kind == Kind.RECENT || kind == Kind.LOG ? MAX_DYNAMIC : 0);
    }

    /** Types of keys. */
    public enum Key {
        IPV4(NftUapi.TYPE_IPADDR, ADDRESS_BYTES),
        IPV4_AND_MARK(NftUapi.TYPE_IPADDR_MARK, ADDRESS_BYTES + Integer.BYTES),
        IPV6(NftUapi.TYPE_IP6ADDR, 16),
        PORT(NftUapi.TYPE_INET_SERVICE, Short.BYTES),
        LINK(NftUapi.TYPE_IFNAME, Uapi.IFNAMSIZ),
        /** Source, destination and protocol. */
        FLOW4(IPV4, NftUapi.TYPE_INET_PROTOCOL),
        FLOW6(IPV6, NftUapi.TYPE_INET_PROTOCOL),
        /** The same with the destination port. */
        FLOW4_AND_PORT(IPV4, NftUapi.TYPE_INET_PROTOCOL, NftUapi.TYPE_INET_SERVICE),
        FLOW6_AND_PORT(IPV6, NftUapi.TYPE_INET_PROTOCOL, NftUapi.TYPE_INET_SERVICE),
        /** Source, destination, protocol, source port and destination port. */
        CONNECTION4(IPV4, NftUapi.TYPE_INET_PROTOCOL, NftUapi.TYPE_INET_SERVICE, NftUapi.TYPE_INET_SERVICE);

        private final int type;
        private final int bytes;

        /** Two addresses and further fields, each padded to four bytes. The type of each field takes six bits. */
        Key(Key address, int... fields) {
            this(
                    IntStream.of(fields).reduce((address.type << 6) | address.type, (all, next) -> (all << 6) | next),
                    2 * address.bytes + fields.length * Integer.BYTES);
        }

        Key(int type, int bytes) {
            this.type = type;
            this.bytes = bytes;
        }
    }

    /** What the elements of a set are. */
    public enum Kind {
        PLAIN(0),
        /** Addresses that each count the packets that match them. */
        COUNTERS(0),
        PREFIXES(NftUapi.NFT_SET_INTERVAL),
        /** A map from an address to a chain. */
        CHAINS(NftUapi.NFT_SET_MAP),
        /**
         * Pairs of an address and a mark that rules add. They expire {@link #TIMEOUT} after the last packet.
         */
        RECENT(NftUapi.NFT_SET_TIMEOUT | NftUapi.NFT_SET_EVAL),
        /** Keys that rules add. They expire {@link #LOG_TIMEOUT} after the last packet, and are no part of the table's content. */
        LOG(NftUapi.NFT_SET_TIMEOUT | NftUapi.NFT_SET_EVAL),
        /** These keys are like those of {@link #LOG}, but expire after {@link #ACTIVE_TIMEOUT}, and count nothing. */
        ACTIVE(NftUapi.NFT_SET_TIMEOUT | NftUapi.NFT_SET_EVAL),
        /** These keys are like those of {@link #ACTIVE}, but expire after {@link #LATELY_TIMEOUT}. */
        LATELY(NftUapi.NFT_SET_TIMEOUT | NftUapi.NFT_SET_EVAL);

        private final int flags;

        Kind(int flags) {
            this.flags = flags;
        }

        /** Returns whether the elements are part of the table's content, which the agent compares and restores. */
        boolean isContent() {
            return this != LOG && this != ACTIVE && this != LATELY;
        }
    }

    /** Writes the attributes of NFT_MSG_NEWSET, except the name of the table. */
    void write(MessageWriter message, int id) {
        message.text(NftUapi.NFTA_SET_NAME, name)
                .be32(NftUapi.NFTA_SET_FLAGS, kind.flags)
                .be32(NftUapi.NFTA_SET_KEY_TYPE, key.type)
                .be32(NftUapi.NFTA_SET_KEY_LEN, key.bytes)
                .be32(NftUapi.NFTA_SET_ID, id);
        if (key == Key.LINK) {
            message.bytes(NftUapi.NFTA_SET_USERDATA, keyByteOrder(NftUapi.BYTEORDER_HOST_ENDIAN));
        }
        if (capacity > 0) {
            message.nest(NftUapi.NFTA_SET_DESC, desc -> desc.be32(NftUapi.NFTA_SET_DESC_SIZE, capacity));
        }
        switch (kind) {
            case CHAINS -> message.be32(NftUapi.NFTA_SET_DATA_TYPE, NftUapi.NFT_DATA_VERDICT);
            case RECENT -> writeTimeout(message, TIMEOUT);
            case LOG -> writeTimeout(message, LOG_TIMEOUT);
            case ACTIVE -> writeTimeout(message, ACTIVE_TIMEOUT);
            case LATELY -> writeTimeout(message, LATELY_TIMEOUT);
            case PLAIN, PREFIXES, COUNTERS -> {
                // No further attributes.
            }
        }
        if (kind == Kind.COUNTERS || kind == Kind.LOG) {
            message.nest(NftUapi.NFTA_SET_EXPR, e -> e.text(NftUapi.NFTA_EXPR_NAME, "counter"));
        }
    }

    /**
     * Writes the attributes of NFT_MSG_NEWSET for the prefixes in one rule. The key is an integer, because the rule
     * compares it with bytes that nft knows no type for.
     */
    static void writeAnonymous(MessageWriter message, int id) {
        message.text(NftUapi.NFTA_SET_NAME, ANONYMOUS)
                .be32(
                        NftUapi.NFTA_SET_FLAGS,
                        NftUapi.NFT_SET_ANONYMOUS | NftUapi.NFT_SET_CONSTANT | NftUapi.NFT_SET_INTERVAL)
                .be32(NftUapi.NFTA_SET_KEY_TYPE, NftUapi.TYPE_INTEGER)
                .be32(NftUapi.NFTA_SET_KEY_LEN, ADDRESS_BYTES)
                .be32(NftUapi.NFTA_SET_ID, id)
                .bytes(NftUapi.NFTA_SET_USERDATA, keyByteOrder(NftUapi.BYTEORDER_BIG_ENDIAN));
    }

    private static void writeTimeout(MessageWriter message, Duration timeout) {
        message.bytes(
                NftUapi.NFTA_SET_TIMEOUT,
                ByteBuffer.allocate(Long.BYTES).putLong(timeout.toMillis()).array());
    }

    private static byte[] keyByteOrder(int order) {
        return ByteBuffer.allocate(2 + Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .put((byte) NftUapi.UDATA_SET_KEYBYTEORDER)
                .put((byte) Integer.BYTES)
                .putInt(order)
                .array();
    }

    /** Whether the kernel's set has the same flags, key length and counters. Its capacity may differ. */
    boolean matches(AttributeReader attributes) throws NetlinkException {
        return attributes.findBe32(NftUapi.NFTA_SET_FLAGS, kind.flags) == kind.flags
                && attributes.findBe32(NftUapi.NFTA_SET_KEY_LEN, key.bytes) == key.bytes
                && attributes.find(NftUapi.NFTA_SET_EXPR) == (kind == Kind.COUNTERS || kind == Kind.LOG);
    }
}
