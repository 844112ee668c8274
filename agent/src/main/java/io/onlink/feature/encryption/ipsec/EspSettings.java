package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.PairMode;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Set;

/**
 * This node's part in encryption.
 *
 * @param self its node IP
 * @param features what it advertises
 * @param testPort UDP source port of the packets that test a new key, 1 to 65535
 * @param shared what it receives on links that accept packets for any of its addresses
 * @param closed what it accepts unencrypted from no address, not even from strangers
 */
public record EspSettings(Ipv4 self, Set<Feature> features, int testPort, List<Outer> shared, List<Outer> closed) {
    /** Returns the mode that this node asks for with that address. It holds even if the address has no known host. */
    PairMode wish(Ipv4 peer) {
        return PairMode.wish(features, self.crossesInternet() || peer.crossesInternet());
    }
}
