package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Uncaught;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.feature.encryption.ipsec.EspMessage;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultyInputTest {
    /** The message of 100 bytes travels in a UDP datagram, and the message of 5000 bytes over a TCP connection. */
    @ParameterizedTest
    @ValueSource(ints = {100, 5000})
    void faultDropsOnlyThatMessage(int length) throws MembershipException {
        EspMessage.Side side = new EspMessage.Side(1, "ab".repeat(32), 0, 0, true, false, false, false, false);
        int port = Node.freePort();
        long before = InputFaults.GOSSIP.count();
        try (Uncaught uncaught = new Uncaught();
                Node receiver = Node.started(Node.claim(1, 11, 1, port));
                Node sender = Node.started(Node.claim(2, 12, 1, port))) {
            receiver.sockets.handle(FrameType.KEYS, (from, boot, payload) -> {
                if (EspMessage.decode(payload).orElseThrow().sequence() == 1) {
                    throw new IllegalStateException("thrown by the test");
                }
                throw new StackOverflowError("thrown by the test");
            });
            Contact to = new Contact(receiver.self.nodeIp(), port, 11);
            for (int sequence = 1; sequence <= 3; sequence++) {
                byte[] message = Arrays.copyOf(new EspMessage(sequence, 0, true, side).encode(), length);
                sender.sockets.transport.send(to, Frame.oneWay(FrameType.KEYS, message), error -> {});
            }
            await().dontCatchUncaughtExceptions().until(() -> InputFaults.GOSSIP.count() == before + 3);
            assertThat(uncaught.agentEnded()).isFalse();
        }
    }
}
