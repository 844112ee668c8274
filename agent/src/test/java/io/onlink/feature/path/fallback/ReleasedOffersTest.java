package io.onlink.feature.path.fallback;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.route.plan.Fallback;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.released.Recorded;
import io.onlink.released.Recorded080;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Frame type 16 of 0.8.0. */
class ReleasedOffersTest {
    private static final UdpEndpoint RELAY = new UdpEndpoint(Recorded.nodeIp(3), 20001);

    @Test
    void offerIsUnchanged() throws IOException {
        Offer offer = new Offer(
                Fallback.Need.RELAY,
                true,
                Recorded080.nodeKey().wireGuard().key(),
                Optional.of(Recorded.nodeIp(1)),
                Optional.of(RELAY));
        assertBothWays("offer", new PathMessage.Tell(7, 5, true, offer));
    }

    @Test
    void relayRequestAndAnswerAreUnchanged() throws IOException {
        assertBothWays("relay-request", new PathMessage.Request(Recorded.nodeIp(1), Recorded.nodeIp(2)));
        assertBothWays("relay-answer", new PathMessage.Answer(Recorded.nodeIp(2), RELAY));
    }

    private static void assertBothWays(String name, PathMessage message) throws IOException {
        byte[] bytes = Recorded080.payload(name);
        assertThat(MessageCodec.decode(bytes, Recorded080.h1(), Recorded080.RECEIVER))
                .contains(message);
        assertThat(MessageCodec.encode(
                        message, Recorded080.nodeKey(), Recorded080.h1().boot(), Recorded080.RECEIVER))
                .isEqualTo(bytes);
    }
}
