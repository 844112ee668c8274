package io.onlink.base.inet;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An IPv6 address (RFC 4291).
 *
 * @param high the first 64 bits
 * @param low the last 64 bits
 */
public record Ipv6(long high, long low) implements Ip {
    /** The unspecified address, {@code ::}. */
    public static final Ipv6 ANY = new Ipv6(0, 0);

    /**
     * Parses the text of RFC 4291 section 2.2, without a zone and without dotted decimal parts.
     *
     * @throws IllegalArgumentException with a message for people
     */
    public static Ipv6 parse(String text) {
        String[] halves = text.split("::", -1);
        String[] left = groups(halves[0], text);
        String[] right = groups(halves.length == 2 ? halves[1] : "", text);
        if (halves.length > 2 || (halves.length == 2 ? left.length + right.length > 7 : left.length != 8)) {
            throw notAnAddress(text);
        }
        ByteBuffer bytes = ByteBuffer.allocate(16);
        for (String group : left) {
            bytes.putShort((short) Integer.parseInt(group, 16));
        }
        bytes.position(16 - 2 * right.length);
        for (String group : right) {
            bytes.putShort((short) Integer.parseInt(group, 16));
        }
        return new Ipv6(bytes.getLong(0), bytes.getLong(8));
    }

    private static String[] groups(String half, String text) {
        if (half.isEmpty()) {
            return new String[0];
        }
        if (!half.matches("\\p{XDigit}{1,4}(:\\p{XDigit}{1,4}){0,7}")) {
            throw notAnAddress(text);
        }
        return half.split(":", -1);
    }

    private static IllegalArgumentException notAnAddress(String text) {
        return new IllegalArgumentException("'" + text + "' is not an IPv6 address such as fd42:1::1");
    }

    @Override
    public Family family() {
        return Family.IPV6;
    }

    @Override
    public byte[] bytes() {
        return ByteBuffer.allocate(16).putLong(high).putLong(low).array();
    }

    /** Whether it is global (2000::/3, RFC 4291 section 2.4) or unique local (fc00::/7, RFC 4193). */
    @Override
    public boolean isUnicast() {
        return high >>> 61 == 1 || high >>> 57 == 0x7e;
    }

    @Override
    public Ipv6 lowest(int length) {
        return new Ipv6(high & mask(length), low & mask(length - 64));
    }

    @Override
    public Ipv6 highest(int length) {
        return new Ipv6(high | ~mask(length), low | ~mask(length - 64));
    }

    private static long mask(int length) {
        return length <= 0 ? 0 : -1L << (64 - Math.min(64, length));
    }

    @Override
    public Ipv6 next() {
        return new Ipv6(low == -1 ? high + 1 : high, low + 1);
    }

    @Override
    public int compareTo(Ip other) {
        if (!(other instanceof Ipv6 ip)) {
            return 1;
        }
        return high != ip.high ? Long.compareUnsigned(high, ip.high) : Long.compareUnsigned(low, ip.low);
    }

    /** As RFC 5952 section 4 recommends: lower case, and {@code ::} for the first longest run of zero groups. */
    @Override
    public String toString() {
        List<String> groups = new ArrayList<>();
        int run = 0;
        int longest = 0;
        int end = 0;
        for (int i = 0; i < 8; i++) {
            long group = ((i < 4 ? high : low) >>> (48 - 16 * (i % 4))) & 0xffff;
            groups.add(Long.toHexString(group));
            run = group == 0 ? run + 1 : 0;
            if (run > longest) {
                longest = run;
                end = i + 1;
            }
        }
        return longest < 2
                ? String.join(":", groups)
                : String.join(":", groups.subList(0, end - longest)) + "::" + String.join(":", groups.subList(end, 8));
    }
}
