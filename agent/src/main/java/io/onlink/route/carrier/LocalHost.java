package io.onlink.route.carrier;

import io.onlink.config.Config;
import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.mesh.key.WireGuardKeyPair;
import io.onlink.route.Neighbours;
import io.onlink.route.TunnelSettings;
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

    boolean encrypts() {
        return config.encrypt() != Config.Encrypt.OFF;
    }
}
