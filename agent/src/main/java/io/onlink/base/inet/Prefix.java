package io.onlink.base.inet;

import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 or IPv6 prefix in CIDR form (RFC 4632): a network address whose host bits are all zero, and a length.
 *
 * <p>It is no record, because it repeats a part of its address: a pass compares thousands of prefixes, and each further object that
 * it reads is a cache miss.
 */
public final class Prefix implements Comparable<Prefix> {
    private final Ip base;
    private final short length;
    private final boolean ipv4;

    /** Those of an IPv4 address, or the hash code of another. */
    private final int bits;

    /**
     * @param length the number of network bits, 0 to 32 or 0 to 128
     * @throws IllegalArgumentException if the length is out of range, or host bits are set
     */
    public Prefix(Ip base, int length) {
        if (length < 0 || length > base.family().bits()) {
            throw new IllegalArgumentException("a prefix length of " + length + " is not between 0 and "
                    + base.family().bits());
        }
        if (!base.lowest(length).equals(base)) {
            throw new IllegalArgumentException(
                    base + "/" + length + " has host bits set; did you mean " + of(base, length) + "?");
        }
        this.base = base;
        this.length = (short) length;
        this.ipv4 = base instanceof Ipv4;
        this.bits = base instanceof Ipv4 address ? address.bits() : base.hashCode();
    }

    /** The network address. */
    public Ip base() {
        return base;
    }

    /** The number of network bits. */
    public int length() {
        return length;
    }

    /** The prefix of the given length that contains the address. */
    public static Prefix of(Ip address, int length) {
        return new Prefix(address.lowest(length), length);
    }

    /**
     * Parses {@code address/length}.
     *
     * @throws IllegalArgumentException with a message for people, also if host bits are set
     */
    public static Prefix parse(String text) {
        int slash = text.indexOf('/');
        String digits = slash < 0 ? "" : text.substring(slash + 1);
        boolean ipv6 = text.indexOf(':') != text.lastIndexOf(':');
        if (!digits.matches(ipv6 ? "0|[1-9][0-9]{0,2}" : "0|[1-9][0-9]?")) {
            throw new IllegalArgumentException("'" + text + "' is not an "
                    + (ipv6 ? "IPv6 prefix such as fd42:1::/64" : "IPv4 prefix such as 10.42.1.0/24"));
        }
        return new Prefix(Ip.parse(text.substring(0, slash)), Integer.parseInt(digits));
    }

    public Family family() {
        return ipv4 ? Family.IPV4 : Family.IPV6;
    }

    /** Whether it is a /32 of IPv4 or a /128 of IPv6. */
    public boolean isSingleAddress() {
        return length == family().bits();
    }

    /** Whether the address is in this prefix. */
    public boolean contains(Ip address) {
        if (ipv4 && address instanceof Ipv4 other) {
            return Integer.numberOfLeadingZeros(bits ^ other.bits()) >= length;
        }
        return address.family() == family() && address.lowest(length).equals(base);
    }

    /** Whether all addresses of the other prefix are in this one. A prefix contains itself. */
    public boolean contains(Prefix other) {
        return other.length >= length
                && ((ipv4 && other.ipv4)
                        ? Integer.numberOfLeadingZeros(bits ^ other.bits) >= length
                        : contains(other.base));
    }

    /** Whether the prefixes have an address in common. */
    public boolean overlaps(Prefix other) {
        return contains(other) || other.contains(this);
    }

    /** The address after the network address, usually the gateway of a subnet. For a /32 or /128, its only address. */
    public Ip firstHost() {
        return isSingleAddress() ? base : base.next();
    }

    /**
     * The address that a node with this subnet has on its tunnel: the network address for IPv4. For IPv6 it is the
     * next one, because the network address is the routers' anycast address (RFC 4291 section 2.6.1).
     */
    public Ip tunnelAddress() {
        return family() == Family.IPV4 ? base : firstHost();
    }

    /** The prefix that has only the {@link #tunnelAddress}. */
    public Prefix tunnelPrefix() {
        return of(tunnelAddress(), family().bits());
    }

    /** The highest address. */
    public Ip last() {
        return base.highest(length);
    }

    /**
     * One of the subnets of this prefix.
     *
     * @param longer its length, not less than that of this prefix
     * @param index its position, from 0; bits for which there is no room are dropped
     */
    public Prefix subnet(int longer, long index) {
        byte[] bytes = base.bytes();
        for (int i = 0; i < Math.min(Long.SIZE, longer - length); i++) {
            int bit = longer - 1 - i;
            bytes[bit / 8] |= (byte) (((index >>> i) & 1) << (7 - bit % 8));
        }
        return new Prefix(Ip.of(bytes), longer);
    }

    /** Mixes the bits: hash tables use the lower ones, which are the same in all /24. */
    @Override
    public int hashCode() {
        int mixed = bits * 0x9e3779b9 + length;
        return mixed * 0x9e3779b9;
    }

    @Override
    public int compareTo(Prefix other) {
        int bases = (ipv4 && other.ipv4) ? Integer.compareUnsigned(bits, other.bits) : base.compareTo(other.base);
        return bases != 0 ? bases : Integer.compare(length, other.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Prefix prefix
                && prefix.bits == bits
                && prefix.length == length
                && ((ipv4 && prefix.ipv4) || prefix.base.equals(base));
    }

    /** The prefixes for people, separated by commas. */
    public static String joined(List<Prefix> prefixes) {
        return prefixes.stream().map(Prefix::toString).collect(Collectors.joining(", "));
    }

    /** The fewest prefixes that cover this one except these addresses, in ascending order. */
    public List<Prefix> without(NavigableSet<Ip> holes) {
        if (holes.subSet(base(), true, last(), true).isEmpty()) {
            return List.of(this);
        }
        return isSingleAddress()
                ? List.of()
                : Stream.of(subnet(length() + 1, 0), subnet(length() + 1, 1))
                        .flatMap(half -> half.without(holes).stream())
                        .toList();
    }

    @Override
    public String toString() {
        return base + "/" + length;
    }

    /** Whether one of these prefixes contains this one. It takes at most one step for each bit of this prefix. */
    public boolean isWithin(Set<Prefix> others) {
        if (others.size() <= length) {
            for (Prefix other : others) {
                if (other.contains(this)) {
                    return true;
                }
            }
            return false;
        }
        return IntStream.rangeClosed(0, length).anyMatch(shorter -> others.contains(of(base, shorter)));
    }
}
