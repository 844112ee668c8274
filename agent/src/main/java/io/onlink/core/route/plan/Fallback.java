package io.onlink.core.route.plan;

import io.onlink.base.key.WireGuardKey;
import io.onlink.linux.model.UdpEndpoint;
import java.util.Optional;

/**
 * What this node and a peer have agreed on, for the carriers that both have to set up at the same time.
 *
 * @param need the larger one of the two nodes' needs
 * @param first whether WireGuard ranks above the unencrypted carriers and ESP
 * @param key the peer's public WireGuard key
 * @param relay the address and port of a third node that forwards between the two
 */
public record Fallback(Need need, boolean first, WireGuardKey key, Optional<UdpEndpoint> relay) {
    /** The carriers that a node uses or wants to try. Each includes those before it. */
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
