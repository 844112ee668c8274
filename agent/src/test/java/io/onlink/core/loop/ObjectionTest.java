package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.feature.subnet.SubnetAcks;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a member does when a new host wants the subnet of another member. */
class ObjectionTest {
    @Test
    void memberObjectsAtOnce() throws InterruptedException {
        DrivenAgent driven = new DrivenAgent(0);
        Advertisement owner = Claims.one("b 172.16.165.244 10.42.2.0/24 @1");
        Advertisement chooser = Claims.one("c 172.16.165.245 @0")
                .reserving(new Reservations(Optional.of(Prefix.parse("10.42.2.0/24")), List.of()));

        driven.events.gossip(new MembershipSnapshot(List.of(owner, chooser), Set.of(), List.of(), true));
        driven.step(0);

        assertThat(driven.objections).containsExactly(new SubnetAcks.Conflict(chooser, owner));
    }
}
