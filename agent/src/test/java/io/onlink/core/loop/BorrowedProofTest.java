package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.FakeKernel;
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
