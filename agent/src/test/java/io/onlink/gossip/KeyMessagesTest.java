package io.onlink.gossip;

import static io.onlink.gossip.LoopbackMesh.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.crypto.RejectReason;
import io.onlink.gossip.swim.Contact;
import io.onlink.inet.Ipv4;
import io.onlink.ipsec.EspReconciler;
import io.onlink.ipsec.KeyMessage;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class KeyMessagesTest {
    @Test
    void messageArrivesWithItsSendersRun() throws MembershipException {
        KeyMessage message = new KeyMessage(
                1, 0, true, new KeyMessage.Side(1, "ab".repeat(32), 0, 0, true, false, false, false, false));
        Map<Ipv4, EspReconciler.Received> received = new ConcurrentHashMap<>();
        int port = Node.freePort();
        try (Node first = Node.started(Node.claim(1, 11, 1, port));
                Node second = Node.started(Node.claim(2, 12, 1, port), Node.seed(1, port))) {
            first.sockets.handle(FrameType.KEYS, (from, boot, payload) -> {
                Optional<KeyMessage> decoded = KeyMessage.decode(payload);
                decoded.ifPresent(one -> received.put(from, new EspReconciler.Received(boot, one)));
                return decoded.isPresent();
            });
            eventually().until(() -> second.names().contains("n1"));

            Contact to = new Contact(first.self.nodeIp(), port, 11);
            second.sockets.transport.send(to, Frame.oneWay(FrameType.KEYS, new byte[1]), error -> {});
            second.sockets.send(first.self, FrameType.KEYS, message.encode());

            eventually().until(() -> !received.isEmpty());
            assertThat(received).isEqualTo(Map.of(second.self.nodeIp(), new EspReconciler.Received(12, message)));
            assertThat(first.sockets.counters().refused()).containsEntry(RejectReason.CONTENT, 1L);
        }
    }
}
