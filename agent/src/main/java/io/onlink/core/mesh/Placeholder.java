package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;

/** The address that a host behind shared NAT advertises in place of a public one. It identifies the host, and no packet goes to it. */
public final class Placeholder {
    /**
     * All placeholders lie in this part of the benchmark range (RFC 2544 appendix C.2.2). Some networks use the range,
     * so an address in it need not be a placeholder.
     */
    public static final Prefix RANGE = Prefix.parse("198.19.0.0/16");

    private Placeholder() {}

    /**
     * Returns the placeholder of the host with this node key: {@link #RANGE} plus the first 16 bits of the key's
     * fingerprint. Grants name this address, so the rule must never change.
     */
    public static Ipv4 of(NodeKey key) {
        return new Ipv4(RANGE.base().v4().bits() | Integer.parseInt(key.fingerprint(), 0, 4, 16));
    }
}
