package io.onlink.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.gossip.AdvertisementCodec;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Claims;
import io.onlink.mesh.Identity;
import io.onlink.mesh.KeyedClaim;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.Reachability;
import io.onlink.mesh.key.NodeKeyPair;
import io.onlink.route.FakeKernel;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Before its mesh key is deleted, m advertises the boot id and the gossip address of b. */
class BorrowedProofTest {
    @Test
    void gossipOfAnotherHostKeepsNoRoutes() throws InterruptedException {
        FakeKernel kernel = new FakeKernel("172.16.165.33/24", false);
        DrivenAgent a = new DrivenAgent(kernel, List.of());
        NodeKeyPair keys = NodeKeyPair.generate(new Random(1));
        Advertisement b = Claims.one("b 172.16.165.2 10.42.2.0/24");
        Advertisement lie = KeyedClaim.of("m 172.16.165.9 10.42.9.0/24", keys)
                .run(b.boot(), 1)
                .signed()
                .identified(new Identity(keys.key(), 0, b.nodeIp()));
        Advertisement m = AdvertisementCodec.decode(AdvertisementCodec.sign(AdvertisementCodec.encode(lie), keys));
        // m overwrites the record of b, which refutes that.
        for (Advertisement record : List.of(b, m, b)) {
            a.events.gossip(new MembershipSnapshot(List.of(record), Set.of(), List.of(), true));
            a.step(0.1);
        }
        assertThat(kernel.toString()).contains("10.42.2.0/24", "10.42.9.0/24");

        a.keys("new");
        for (int second = 0; second < 120; second++) {
            a.proofs.gossipFrom(b.nodeIp(), b.boot());
            a.step(1);
            a.events.answered(m.name(), m.boot(), Reachability.TUNNEL);
        }

        assertThat(kernel.toString()).contains("10.42.2.0/24").doesNotContain("10.42.9.0/24");
    }
}
