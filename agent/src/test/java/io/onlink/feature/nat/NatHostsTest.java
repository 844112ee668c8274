package io.onlink.feature.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.KeyedClaim;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which meshes a host behind shared NAT may join. */
class NatHostsTest {
    private static final Feature[] RELAY = {Feature.WIREGUARD, Feature.RELAYS};

    private static Advertisement host(String nameAndAddress, Feature... features) {
        return KeyedClaim.of(nameAndAddress + " 10.42.1.0/24", NodeKeyPair.generate(new Random(1)))
                .features(Set.of(features))
                .signed();
    }

    @Test
    void onePublicMemberMustRelay() {
        assertThat(NatHosts.obstacle(List.of(host("a 172.16.0.1", RELAY), host("b 192.0.2.2", Feature.WIREGUARD))))
                .startsWith("no public member");
    }
}
