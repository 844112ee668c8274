package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.MembershipSnapshot;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Host a hears two runs of b, with the boot ids 20 and 21. */
class EarlierRunsTest implements Membership.Listener {
    private static final String B = "b 192.0.2.2 10.42.2.0/24 @1";

    private final Random random = new Random(1);
    private final NodeKeyPair key = NodeKeyPair.generate(random);
    private final NodeKeyPair otherKey = NodeKeyPair.generate(random);
    private final Advertisement first = KeyedClaim.of(B, key).run(20, 1).signed();

    @Override
    public void gossip(MembershipSnapshot snapshot, long eventAt) {}

    private static Member record(Advertisement run) {
        return new Member(
                new Contact(run.gossipIp(), run.gossipPort(), run.boot()),
                0,
                State.ALIVE,
                Bytes.of(run.run().identity().orElseThrow().encoded()),
                Bytes.of(new byte[Bytes.TOKEN_LENGTH]),
                List.of());
    }

    /** The boot ids that stay alive. */
    private List<Long> hear(Advertisement... runs) throws MembershipException {
        ManualIo io = new ManualIo();
        Advertisement self = KeyedClaim.of("a 192.0.2.1 10.42.1.0/24", otherKey).signed();
        try (GossipDriver a = new GossipDriver(Node.settings(self), io, new NoRejoinStore(), this, random)) {
            a.start();
            List<Member> records = Stream.of(runs).map(EarlierRunsTest::record).toList();
            io.receiver.message(records.get(0).contact(), new Message.News(records));
            io.runTimers();
            assertThat(a.suspicions().declaredDead()).isZero();
            return a.alive().stream().map(Advertisement::boot).toList();
        }
    }

    @Test
    void signedLaterRunEndsTheEarlierOneWithoutASuspicion() throws MembershipException {
        assertThat(hear(first, KeyedClaim.of(B, key).run(21, 2).signed())).containsExactly(21L);
    }

    @Test
    void forgedLaterRunEndsNothing() throws MembershipException {
        assertThat(hear(first, KeyedClaim.of(B, key).run(21, 2).signedBy(otherKey)))
                .containsExactly(20L, 21L);
        assertThat(hear(first, KeyedClaim.of(B, otherKey).run(21, 2).signed())).containsExactly(20L, 21L);
    }

    /** A member could overwrite the record of a running agent with a lower generation, and replay one of its former runs. */
    @Test
    void forgedEarlierRunIsNotEnded() throws MembershipException {
        assertThat(hear(first, KeyedClaim.of(B, key).run(21, 0).signedBy(otherKey)))
                .containsExactly(20L, 21L);
    }

    @Test
    void cloneAtAnotherAddressEndsNothing() throws MembershipException {
        assertThat(hear(
                        first,
                        KeyedClaim.of("b 192.0.2.3 10.42.2.0/24 @1", key)
                                .run(21, 2)
                                .signed()))
                .containsExactly(20L, 21L);
    }

    @Test
    void runWithoutSeniorityStillNeedsTheEarlierOne() throws MembershipException {
        assertThat(hear(
                        first,
                        KeyedClaim.of("b 192.0.2.2 10.42.2.0/24 @0", key)
                                .run(21, 2)
                                .signed()))
                .containsExactly(20L, 21L);
    }
}
