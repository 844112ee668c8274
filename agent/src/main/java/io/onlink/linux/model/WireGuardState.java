package io.onlink.linux.model;

import io.onlink.base.key.WireGuardKey;
import io.onlink.base.key.WireGuardKeyPair;
import java.util.List;
import java.util.Optional;

/**
 * What {@code wg show} prints about a link.
 *
 * @param key its public key; empty if it has none
 * @param port on which it listens; 0 for none
 */
public record WireGuardState(Optional<WireGuardKey> key, int port, List<WireGuardPeer> peers) {
    /** Of a new link, and of links of other kinds. */
    public static final WireGuardState NONE = new WireGuardState(Optional.empty(), 0, List.of());

    /** The keys and the UDP port of a WireGuard link. */
    public record Settings(WireGuardKeyPair keys, int port) {}
}
