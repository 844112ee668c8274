package io.onlink.base.inet;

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
        int count = 0;
        for (Prefix one : prefixes) {
            count += one.family() == this ? 1 : 0;
        }
        // A pass calls this for each peer and family, so the usual cases need no stream.
        if (count == 0 || count == prefixes.size()) {
            return count == 0 ? List.of() : List.copyOf(prefixes);
        }
        return prefixes.stream().filter(prefix -> prefix.family() == this).toList();
    }

    @Override
    public String toString() {
        return this == IPV4 ? "IPv4" : "IPv6";
    }
}
