package io.onlink.linux.model;

import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A peer of a WireGuard link.
 *
 * @param endpoint where its packets go. The kernel replaces it by the source of each authentic packet. Empty in a dump if there is
 *     none, and in a desired peer to leave it as it is
 * @param allowed the destinations that go to it, and the sources that it may send from
 * @param keepalive the longest time without a packet, 1 to 65,535 seconds; 0 for no limit
 */
public record WireGuardPeer(WireGuardKey key, Optional<UdpEndpoint> endpoint, Set<Prefix> allowed, int keepalive) {
    public WireGuardPeer at(Optional<UdpEndpoint> other) {
        return new WireGuardPeer(key, other, allowed, keepalive);
    }

    /** The words of {@code wg set}. */
    @Override
    public String toString() {
        return "peer " + key + endpoint.map(place -> " endpoint " + place).orElse("")
                + (keepalive == 0 ? "" : " persistent-keepalive " + keepalive) + " allowed-ips "
                + allowed.stream().sorted().map(Prefix::toString).collect(Collectors.joining(","));
    }
}
