package io.onlink.base.inet;

import java.nio.ByteBuffer;

/** An IPv4 or IPv6 address. All IPv4 addresses sort before the IPv6 ones. */
public sealed interface Ip extends Comparable<Ip> permits Ipv4, Ipv6 {
    /**
     * Parses an address of either family.
     *
     * @throws IllegalArgumentException with a message for people
     */
    static Ip parse(String text) {
        return text.indexOf(':') != text.lastIndexOf(':') ? Ipv6.parse(text) : Ipv4.parse(text);
    }

    /**
     * The address with these bytes, in network order.
     *
     * @throws IllegalArgumentException unless there are 4 or 16
     */
    static Ip of(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return switch (bytes.length) {
            case 4 -> new Ipv4(in.getInt());
            case 16 -> new Ipv6(in.getLong(), in.getLong());
            default -> throw new IllegalArgumentException("an address has 4 or 16 bytes, not " + bytes.length);
        };
    }

    /** Whether a person means an address by this word, and not the name of a host. The address may be invalid, such as 10.1.2 or 10.1.*. */
    static boolean isMeant(String word) {
        return word.matches("[0-9]+\\.[0-9.*]+|.*[:/].*");
    }

    Family family();

    /** 4 or 16 bytes, in network order. */
    byte[] bytes();

    /** Whether a host can have this address, and other hosts can route to it. */
    boolean isUnicast();

    /** The lowest address with the same first {@code length} bits. */
    Ip lowest(int length);

    /** The highest address with the same first {@code length} bits. */
    Ip highest(int length);

    /** The following address; after the highest one, the lowest. */
    Ip next();

    /**
     * This address, where only IPv4 can occur.
     *
     * @throws ClassCastException if it is an IPv6 address
     */
    default Ipv4 v4() {
        return (Ipv4) this;
    }
}
