package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtocolCountsTest {
    @Test
    void countsMessagesByDirectionAndKind() throws MembershipException {
        int port = Node.freePort();
        try (Node first = Node.started(Node.claim(1, 11, 1, port));
                Node second = Node.started(Node.claim(2, 12, 1, port), Node.seed(1, port))) {
            await().until(() -> first.membership.counts().messages().get("receive/ping") > 0
                    && second.membership.counts().joinAttempts().get("ok") == 1);
            Map<String, Long> messages = second.membership.counts().messages();
            assertThat(messages).containsEntry("receive/nack", 0L).hasSize(14);
            assertThat(messages.get("transmit/digest")).isPositive();
            assertThat(second.membership.counts().bytes().get("digest")).isGreaterThan(messages.get("transmit/digest"));
        }
    }
}
