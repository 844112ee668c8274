package io.onlink.core.gossip;

import static io.onlink.Seeded.pick;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Seeded;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.Send;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.swim.Swim;
import io.onlink.core.gossip.wire.GossipCodec;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A fault in a timer ends the agent, so no message may leave the protocol in a state that causes one. */
class GeneratedGossipTest {
    private static final Bytes TOKEN = Bytes.of(new byte[Bytes.TOKEN_LENGTH]);
    private static final Contact SELF = new Contact(Ipv4.parse("192.0.2.1"), 1, 1);

    @Test
    void noMessageMakesALaterTimerFail() {
        Seeded.cases(Integer.getInteger("gossip.seeds", 40), random -> {
            long now = 0;
            Swim swim = new Swim(now, SELF, Bytes.of(new byte[1]), TOKEN, random);
            AtomixService atomix = new AtomixService(
                    SELF, new Seeds(List.of(), SELF, InetAddress::getAllByName), new Idle(), event -> {});
            atomix.start();
            Bytes commitment = swim.self().proof();
            for (int step = 0; step < 100; step++) {
                swim.receive(now, contact(random), message(random, commitment));
                for (int ticks = pick(random, 0, 1, 20); ticks > 0 && swim.deadline() != Long.MAX_VALUE; ticks--) {
                    now = Math.max(now, swim.deadline()) + (random.nextInt(50) == 0 ? TimeUnit.MINUTES.toNanos(1) : 0);
                    swim.tick(now);
                }
                swim.advertise(now, Bytes.of(new byte[step / 20]));
                for (Send send : swim.drain()) {
                    assertThat(GossipCodec.encode(send.message())).isNotEmpty();
                }
                atomix.update(swim.members(), claim -> claim);
                assertThat(swim.rejoinTargets()).doesNotContain(SELF.anyBoot());
                assertThat(swim.self().state()).isEqualTo(State.ALIVE);
            }
        });
    }

    private static Contact contact(Random random) {
        return new Contact(Ipv4.parse("192.0.2." + random.nextInt(3)), pick(random, 1, 65535), boot(random));
    }

    private static long boot(Random random) {
        return pick(random, 1L, 2L, 3L, 65L, -1L, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong() | 1);
    }

    private static Message message(Random random, Bytes commitment) {
        List<Member> news = Stream.generate(() -> member(random, commitment))
                .limit(random.nextInt(5))
                .toList();
        long buckets = pick(random, 0L, -1L, random.nextLong());
        return switch (random.nextInt(7)) {
            case 0 -> new Message.Ping(random.nextInt(), news);
            case 1 -> new Message.Ack(random.nextInt(), buckets, news);
            case 2 -> new Message.Nack(random.nextInt());
            case 3 -> new Message.PingRequest(random.nextInt(), contact(random));
            case 4 -> new Message.News(news);
            case 5 ->
                new Message.Digest(
                        member(random, commitment), buckets, Collections.nCopies(Long.bitCount(buckets), 1L));
            default ->
                new Message.Records(buckets, random.nextBoolean(), random.nextBoolean(), news, random.nextBoolean());
        };
    }

    private static Member member(Random random, Bytes commitment) {
        State state = pick(random, State.values());
        boolean brief = (state == State.SUSPECT || state == State.DEAD) && random.nextBoolean();
        return new Member(
                contact(random),
                pick(random, 0L, 1L, (long) random.nextInt(2000), Member.MAX_INCARNATION - 1, Member.MAX_INCARNATION),
                state,
                Bytes.of(new byte[brief ? 0 : pick(random, 0, 1, Member.MAX_PAYLOAD)]),
                brief ? Bytes.of(new byte[0]) : pick(random, TOKEN, commitment),
                Stream.generate(() -> boot(random))
                        .limit(random.nextInt(Member.MAX_ACCUSERS + 1))
                        .toList());
    }

    /** The test drives the protocol itself. */
    private static final class Idle implements AtomixService.Protocol {
        @Override
        public void join(Supplier<List<Contact>> seeds) {}

        @Override
        public void stop() {}
    }
}
