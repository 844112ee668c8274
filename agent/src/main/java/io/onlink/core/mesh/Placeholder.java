package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;

/** The address that a host behind shared NAT advertises in place of a public one. It identifies the host, and no packet goes to it. */
public final class Placeholder {
    /** A part of the range for benchmarks (RFC 2544 appendix C.2.2). Some networks use it, so the range alone marks no placeholder. */
    public static final Prefix RANGE = Prefix.parse("198.19.0.0/16");

    private Placeholder() {}

    /** The first 16 bits of the key's fingerprint, within the range. Grants name this address, so the rule never changes. */
    public static Ipv4 of(NodeKey key) {
        return new Ipv4(RANGE.base().v4().bits() | Integer.parseInt(key.fingerprint(), 0, 4, 16));
    }
}
