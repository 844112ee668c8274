package io.onlink.base.inet;

import java.nio.ByteBuffer;

/**
 * An IPv4 address (RFC 791).
 *
 * @param bits the first octet is the most significant: 172.16.165.33 is 0xac10a521
 */
public record Ipv4(int bits) implements Ip {
    /** 0.0.0.0, "this host" (RFC 1122 section 3.2.1.3). */
    public static final Ipv4 ANY = new Ipv4(0);

    /**
     * Parses four decimal octets without leading zeros.
     *
     * @throws IllegalArgumentException with a message for people
     */
    public static Ipv4 parse(String text) {
        String[] octets = text.split("\\.", -1);
        int bits = 0;
        for (String octet : octets) {
            bits = bits << 8 | octet(octet, text);
        }
        if (octets.length != 4) {
            throw notAnAddress(text);
        }
        return new Ipv4(bits);
    }

    private static int octet(String digits, String text) {
        boolean wellFormed =
                !digits.isEmpty() && digits.length() <= 3 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!wellFormed || (digits.length() > 1 && digits.charAt(0) == '0') || Integer.parseInt(digits) > 255) {
            throw notAnAddress(text);
        }
        return Integer.parseInt(digits);
    }

    private static IllegalArgumentException notAnAddress(String text) {
        return new IllegalArgumentException("'" + text + "' is not an IPv4 address such as 172.16.165.33");
    }

    /** Whether a host can have this address: not 0/8, loopback, multicast, class E or broadcast (RFC 1122, RFC 6890). */
    @Override
    public boolean isUnicast() {
        int first = bits >>> 24;
        return first != 0 && first != 127 && first < 224;
    }

    /** Whether the address is in 169.254.0.0/16 (RFC 3927). */
    public boolean isLinkLocal() {
        return bits >>> 16 == 0xA9FE;
    }

    /** Whether the address is in 127.0.0.0/8. */
    public boolean isLoopback() {
        return bits >>> 24 == 127;
    }

    @Override
    public Family family() {
        return Family.IPV4;
    }

    @Override
    public byte[] bytes() {
        return ByteBuffer.allocate(4).putInt(bits).array();
    }

    @Override
    public Ipv4 lowest(int length) {
        return new Ipv4(bits & mask(length));
    }

    @Override
    public Ipv4 highest(int length) {
        return new Ipv4(bits | ~mask(length));
    }

    private static int mask(int length) {
        return length == 0 ? 0 : -1 << (32 - length);
    }

    @Override
    public Ipv4 next() {
        return new Ipv4(bits + 1);
    }

    @Override
    public int compareTo(Ip other) {
        return other instanceof Ipv4 ip ? Integer.compareUnsigned(bits, ip.bits) : -1;
    }

    // Explicit because addresses are hash keys in every pass: a record's generated methods are slower at first.
    @Override
    public boolean equals(Object other) {
        return other instanceof Ipv4 ip && ip.bits == bits;
    }

    @Override
    public int hashCode() {
        return bits * 0x9e3779b9;
    }

    @Override
    public String toString() {
        return (bits >>> 24) + "." + (bits >>> 16 & 255) + "." + (bits >>> 8 & 255) + "." + (bits & 255);
    }

    /** Whether it is for private networks (RFC 1918) or for carriers' NAT (RFC 6598). */
    public boolean isPrivate() {
        return bits >>> 24 == 10 || bits >>> 20 == 0xac1 || bits >>> 16 == 0xc0a8 || bits >>> 22 == 0x191;
    }

    /**
     * Whether packets with this address may cross the internet. No router there carries link-local addresses, or the
     * documentation range 192.0.2.0/24 (RFC 5737), which examples and labs use as a LAN.
     */
    public boolean crossesInternet() {
        return isPublic() && !isLinkLocal() && bits >>> 8 != 0xc00002;
    }

    /** Whether a host can have it on the internet. */
    public boolean isPublic() {
        return isUnicast() && !isPrivate();
    }
}
