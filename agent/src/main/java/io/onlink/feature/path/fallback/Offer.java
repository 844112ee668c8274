package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.WireGuardKey;
import io.onlink.core.route.plan.Fallback;
import io.onlink.linux.model.UdpEndpoint;
import java.util.Optional;

/**
 * What one node of a pair tells the other; see {@code fallback.proto}.
 *
 * @param address its IPv4 tunnel address
 */
public record Offer(
        Fallback.Need need, boolean first, WireGuardKey key, Optional<Ipv4> address, Optional<UdpEndpoint> relay) {}
