package io.onlink.base.inet;

/**
 * One prefix length for each family.
 *
 * @param ipv4 0 to 32 bits
 * @param ipv6 0 to 128 bits
 */
public record PrefixLengths(int ipv4, int ipv6) {
    /** The length for that family, in bits. */
    public int of(Family family) {
        return family == Family.IPV4 ? ipv4 : ipv6;
    }

    /** The same with another length for one family. */
    public PrefixLengths with(Family family, int length) {
        return family == Family.IPV4 ? new PrefixLengths(length, ipv6) : new PrefixLengths(ipv4, length);
    }
}
