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
 * @param awaited the addresses of hosts that have missed the upgrade, with which it only prefers encryption
 */
public record EspSettings(
        Ipv4 self, Set<Feature> features, int testPort, List<Outer> shared, List<Outer> closed, Set<Ipv4> awaited) {
    /** Creates the settings of a node that awaits no host. */
    public EspSettings(Ipv4 self, Set<Feature> features, int testPort, List<Outer> shared, List<Outer> closed) {
        this(self, features, testPort, shared, closed, Set.of());
    }

    /** Returns the mode that this node asks for with that address. It holds even if the address has no known host. */
    PairMode wish(Ipv4 peer) {
        boolean isPublic = self.crossesInternet() || peer.crossesInternet();
        return isPublic && awaited.contains(peer) ? PairMode.PREFER : PairMode.wish(features, isPublic);
    }
}
