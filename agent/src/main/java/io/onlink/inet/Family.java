package io.onlink.inet;

import java.util.Collection;
import java.util.List;

/** An IP version. */
public enum Family {
    IPV4(32, 20, 68),
    IPV6(128, 40, 1280);

    private final int bits;
    private final int headerBytes;
    private final int minMtu;

    Family(int bits, int headerBytes, int minMtu) {
        this.bits = bits;
        this.headerBytes = headerBytes;
        this.minMtu = minMtu;
    }

    /** Length of an address in bits. */
    public int bits() {
        return bits;
    }

    /** Length of an IP header without options, in bytes. */
    public int headerBytes() {
        return headerBytes;
    }

    /** Smallest MTU of a link in bytes (RFC 791 section 3.2, RFC 8200 section 5). */
    public int minMtu() {
        return minMtu;
    }

    /** The prefixes of this family, in the same order. */
    public List<Prefix> among(Collection<Prefix> prefixes) {
        for (Prefix one : prefixes) {
            if (one.family() != this) {
                return prefixes.stream()
                        .filter(prefix -> prefix.family() == this)
                        .toList();
            }
        }
        return List.copyOf(prefixes);
    }

    @Override
    public String toString() {
        return this == IPV4 ? "IPv4" : "IPv6";
    }
}
