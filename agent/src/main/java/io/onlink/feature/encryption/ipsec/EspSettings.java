package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Set;

/**
 * This node's part in encryption.
 *
 * @param self its node IP
 * @param wanted whether it has {@code prefer} or {@code require}, even if its kernel has no ESP
 * @param features what it advertises
 * @param testPort UDP source port of the packets that test a new key, 1 to 65535
 * @param shared what it receives on links that accept packets for any of its addresses
 * @param closed what it accepts unencrypted from no address, not even from strangers
 */
public record EspSettings(
        Ipv4 self, boolean wanted, Set<Feature> features, int testPort, List<Outer> shared, List<Outer> closed) {
    boolean required() {
        return features.contains(Feature.ENCRYPT_REQUIRED);
    }
}
