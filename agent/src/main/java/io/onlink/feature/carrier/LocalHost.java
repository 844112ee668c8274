package io.onlink.feature.carrier;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Neighbours;
import java.util.Optional;

/**
 * The host that creates its carriers.
 *
 * @param udpWorks whether it can send and guard IPIP in UDP
 * @param keys empty unless it can send and guard WireGuard
 */
public record LocalHost(
        Config config, TunnelSettings links, boolean udpWorks, Optional<WireGuardKeyPair> keys, Neighbours neighbours) {
    Ipv4 nodeIp() {
        return links.nodeIp();
    }

    OuterHeader header() {
        return config.carriers().header().orElse(OuterHeader.DEFAULT);
    }
}
