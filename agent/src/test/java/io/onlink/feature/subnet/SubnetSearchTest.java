package io.onlink.feature.subnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.claim.ChoiceOptions;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.member.ReservedSubnets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In these tests host m wants the subnet 10.42.1.0/24, and waits for its only peer to agree. No time passes. */
class SubnetSearchTest {
    private static final List<Prefix> OVERLAY = List.of(Prefix.parse("10.42.0.0/22"));
    private static final Prefix WANTED = Prefix.parse("10.42.1.0/24");
    private static final Advertisement A = Claims.one("a 172.16.0.1 10.42.0.0/24");

    private final EventQueue events = new EventQueue();
    private final List<Prefix> localNetworks = new ArrayList<>();
    private int reads;
    private final SubnetSearch search = new SubnetSearch(
            ChoiceOptions.of(
                    Claims.one("m 172.16.0.13 @0"), ClaimPolicies.of(OVERLAY, 8, Optional.empty()), OVERLAY, 24),
            Optional.empty(),
            new ReservedSubnets(List.of()),
            new Unheard(),
            () -> {
                reads++;
                return List.copyOf(localNetworks);
            },
            () -> 0);

    @BeforeEach
    void hearThePeer() throws InterruptedException {
        events.gossip(new MembershipSnapshot(List.of(A), Set.of(), List.of(), true));
        assertThat(afterSteps(1)).isEmpty();
    }

    private Optional<Prefix> afterSteps(int count) throws InterruptedException {
        Optional<Prefix> chosen = Optional.empty();
        for (int i = 0; i < count && chosen.isEmpty(); i++) {
            chosen = search.step(events.take(0));
        }
        return chosen;
    }

    @Test
    void manyStepsReadTheKernelOnce() throws InterruptedException {
        assertThat(afterSteps(50)).isEmpty();
        assertThat(reads).isOne();
    }

    @Test
    void acknowledgedSubnetIsTakenAtOnce() throws InterruptedException {
        search.receive(A.boot(), SubnetAckCodec.encode(WANTED));
        assertThat(afterSteps(2)).contains(WANTED);
    }

    @Test
    void networkThatHasJustAppearedIsNotTaken() throws InterruptedException {
        localNetworks.add(WANTED);
        search.receive(A.boot(), SubnetAckCodec.encode(WANTED));
        assertThat(afterSteps(2)).isEmpty();
        assertThat(search.text()).isEqualTo("checking that no other host has 10.42.2.0/24");
    }

    private static final class Unheard implements Membership {
        @Override
        public void start() {}

        @Override
        public void advertise(Advertisement self) {}

        @Override
        public Set<Ipv4> seeds() {
            return Set.of();
        }

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }
}
