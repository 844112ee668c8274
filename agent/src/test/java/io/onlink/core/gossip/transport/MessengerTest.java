package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.crypto.RejectReason;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * These tests send messages between two mesh members on loopback. The ids of their agent processes (boot ids) are 11
 * for the first member and 12 for the second.
 */
class MessengerTest {
    private static final Contact SENDER = new Contact(Ipv4.parse("192.0.2.2"), 5114, 12);

    private final int port = Node.freePort();
    private final Node first = new Node(Node.claim(1, 11, 1, port));
    private final Messenger messenger = new Messenger(first.sockets, first.membership);
    private final List<Runnable> waiting = new ArrayList<>();

    @BeforeEach
    void start() throws MembershipException {
        first.membership.start();
    }

    @AfterEach
    void stop() {
        first.close();
    }

    @Test
    void messageArrivesWithItsSendersRun() throws MembershipException {
        List<String> received = new CopyOnWriteArrayList<>();
        messenger.listen(
                FrameType.FALLBACK, (from, boot, payload) -> received.add(from + " " + boot + " " + payload.length));
        try (Node second = Node.started(Node.claim(2, 12, 1, port), Node.seed(1, port))) {
            await().until(() -> second.names().contains("n1"));
            Messenger other = new Messenger(second.sockets, second.membership);

            other.send(11, FrameType.FALLBACK, new byte[513], Attempt.FIRST);
            other.send(11, FrameType.FALLBACK, new byte[512], Attempt.FIRST);

            await().until(() -> !received.isEmpty());
            assertThat(received).containsExactly(second.self.nodeIp() + " 12 512");
            assertThat(first.sockets.counters().refused()).containsEntry(RejectReason.CONTENT, 1L);
        }
    }

    @Test
    void directMessageNeedsNoMemberRecord() throws MembershipException {
        List<Long> senders = new CopyOnWriteArrayList<>();
        messenger.listen(FrameType.KEYS, (from, boot, payload) -> senders.add(boot));
        try (Node withoutSeed = Node.started(Node.claim(2, 12, 1, port))) {
            new Messenger(withoutSeed.sockets, withoutSeed.membership)
                    .sendDirectly(first.self, FrameType.KEYS, new byte[1]);

            await().untilAsserted(() -> assertThat(senders).containsExactly(12L));
        }
    }

    @ParameterizedTest
    @CsvSource({"HEARD, 0", "FALLBACK, 512"})
    void oversizedMessageNeverReachesItsReceiver(FrameType type, int most) {
        messenger.listen(type, waiting::add, (from, boot, payload) -> true);

        assertThat(first.sockets.deliver(SENDER, type, new byte[most + 1])).isFalse();
        assertThat(waiting).isEmpty();
        assertThat(first.sockets.deliver(SENDER, type, new byte[most])).isTrue();
    }

    @Test
    void malformedMessageIsCountedFromAnyThread() {
        messenger.listen(FrameType.KEYS, waiting::add, (from, boot, payload) -> false);
        first.sockets.deliver(SENDER, FrameType.KEYS, new byte[1]);

        waiting.forEach(Runnable::run);

        assertThat(first.sockets.counters().refused()).containsEntry(RejectReason.CONTENT, 1L);
    }

    @Test
    void slowReceiverGetsABoundedQueue() {
        int most = Messenger.MAX_WAITING_BYTES / Messenger.LEAST_BYTES;
        messenger.listen(FrameType.ORDER, waiting::add, (from, boot, payload) -> true);
        for (int i = 0; i < 2 * most; i++) {
            first.sockets.deliver(SENDER, FrameType.ORDER, new byte[1]);
        }
        assertThat(waiting).hasSize(most);

        waiting.remove(0).run();
        first.sockets.deliver(SENDER, FrameType.ORDER, new byte[1]);

        assertThat(waiting).as("a message that is handled makes room").hasSize(most);
    }
}
