package io.onlink.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.crypto.RejectReason;
import io.onlink.gossip.swim.Contact;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tells a peer over gossip that its tunnel probes arrive. */
class ProbeReportTest {
    @Test
    void peerLearnsThatItsProbesArrive() throws MembershipException {
        int port = Node.freePort();
        try (Node first = Node.started(Node.claim(1, 11, 1, port));
                Node second = Node.started(Node.claim(2, 12, 1, port), Node.seed(1, port))) {
            first.sockets.handle(
                    FrameType.HEARD, (from, boot, payload) -> payload.length == 0 && first.heardBy.add(boot));
            await().atMost(10, TimeUnit.SECONDS).until(() -> second.names().contains("n1"));

            second.sockets.send(first.self, FrameType.HEARD, new byte[0]);

            await().atMost(10, TimeUnit.SECONDS).until(() -> !first.heardBy.isEmpty());
            assertThat(first.heardBy).containsExactly(12L);
            assertThat(second.heardBy).isEmpty();

            Contact to = new Contact(first.self.nodeIp(), port, 11);
            second.sockets.transport.send(to, Frame.oneWay(FrameType.HEARD, new byte[1]), error -> {});
            await().atMost(10, TimeUnit.SECONDS)
                    .untilAsserted(() ->
                            assertThat(first.sockets.counters().refused()).containsEntry(RejectReason.CONTENT, 1L));
            assertThat(first.heardBy).hasSize(1);
        }
    }
}
