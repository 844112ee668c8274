package io.onlink.core.route.plan;

import io.onlink.base.key.WireGuardKey;
import io.onlink.linux.model.UdpEndpoint;
import java.util.Optional;

/**
 * What this node and a peer have agreed on about WireGuard and a relay, which both must set up at the same time.
 *
 * @param need whether the pair sets up nothing, WireGuard, or also a relay: the most that either node has asked for
 * @param first whether WireGuard is preferred to the unencrypted carriers and to ESP
 * @param key the peer's public WireGuard key
 * @param relay the address and port of a third node that forwards between the two
 */
public record Fallback(Need need, boolean first, WireGuardKey key, Optional<UdpEndpoint> relay) {
    /** What a node asks a peer to set up between the two: nothing, WireGuard, or both WireGuard and a relay. */
    public enum Need {
        NONE,
        WIREGUARD,
        RELAY;

        public boolean includes(Need other) {
            return compareTo(other) >= 0;
        }

        public Need or(Need other) {
            return includes(other) ? this : other;
        }
    }
}
