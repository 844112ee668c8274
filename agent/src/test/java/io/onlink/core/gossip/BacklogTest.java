package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.mesh.Claims;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An agent reads a long queue of messages. None of its timers is late. */
class BacklogTest {
    private static Duration delayAfterReadingFor(int... millis) throws MembershipException {
        ManualIo io = new ManualIo();
        GossipSettings settings = Node.settings(Claims.one("a 192.0.2.1 10.42.1.0/24"));
        try (GossipDriver a = new GossipDriver(settings, io, new NoRejoinStore(), (mesh, at) -> {}, new Random(1))) {
            a.start();
            for (int time : millis) {
                io.backlog = Duration.ofMillis(time).toNanos();
                io.receiver.message(new Contact(Ipv4.parse("192.0.2.2"), 5114, 2), new Message.News(List.of()));
            }
            return Duration.ofNanos(a.overloadDelay());
        }
    }

    @Test
    void queueThatOutlastsTheTimeoutOfPingsIsOverload() throws MembershipException {
        assertThat(delayAfterReadingFor(0, 300, 600, 900)).isEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void shortQueueIsNoOverload() throws MembershipException {
        assertThat(delayAfterReadingFor(0, 150, 300, 450)).isZero();
    }
}
