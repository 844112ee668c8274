package io.onlink.fallback;

import io.onlink.inet.Ipv4;
import io.onlink.mesh.key.WireGuardKey;
import io.onlink.route.Fallback;
import io.onlink.route.UdpEndpoint;
import java.util.Optional;

/**
 * What one node of a pair tells the other; see {@code fallback.proto}.
 *
 * @param address its IPv4 tunnel address
 */
public record Offer(
        Fallback.Need need, boolean first, WireGuardKey key, Optional<Ipv4> address, Optional<UdpEndpoint> relay) {}
