package io.onlink.linux.model;

import io.onlink.base.key.WireGuardKey;
import io.onlink.base.key.WireGuardKeyPair;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What {@code wg show} prints about a link.
 *
 * @param key its public key; empty if it has none
 * @param port on which it listens; 0 for none
 * @param received the authenticated bytes from each peer since it was added. Equality ignores them, because traffic changes no link
 */
public record WireGuardState(
        Optional<WireGuardKey> key, int port, List<WireGuardPeer> peers, Map<WireGuardKey, Long> received) {
    /** Of a new link, and of links of other kinds. */
    public static final WireGuardState NONE = new WireGuardState(Optional.empty(), 0, List.of(), Map.of());

    /** The keys and the UDP port of a WireGuard link. */
    public record Settings(WireGuardKeyPair keys, int port) {}

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WireGuardState that
                && key.equals(that.key)
                && port == that.port
                && peers.equals(that.peers);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, port, peers);
    }
}
