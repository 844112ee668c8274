package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;

/**
 * The source addresses of packets from one subnet of a peer.
 *
 * @param outer source in the outer header: the peer's node IP
 * @param inner prefix of the source in the inner header
 */
public record AllowedSource(Ipv4 outer, Prefix inner) implements Comparable<AllowedSource> {
    /** Whether this allows every packet that the other allows. */
    boolean covers(AllowedSource other) {
        return outer.equals(other.outer) && inner.contains(other.inner);
    }

    @Override
    public int compareTo(AllowedSource other) {
        int outers = outer.compareTo(other.outer);
        return outers != 0 ? outers : inner.compareTo(other.inner);
    }

    /** As {@code nft} prints a set element: {@code 10.99.0.2 . 10.42.2.0/24}. */
    @Override
    public String toString() {
        return outer + " . " + inner;
    }
}
