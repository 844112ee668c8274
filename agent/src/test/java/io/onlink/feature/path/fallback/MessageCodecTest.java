package io.onlink.feature.path.fallback;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.Purpose;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.Fallback;
import io.onlink.linux.model.UdpEndpoint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
    private static final NodeKeyPair KEYS = NodeKeyPair.generate(new Random(1));
    private static final Ipv4 ADDRESS = Ipv4.parse("10.42.1.0");
    private static final UdpEndpoint PORT = new UdpEndpoint(Ipv4.parse("10.42.2.0"), 20_000);
    private static final Advertisement SENDER = Advertisements.of(
                    new NodeName("a"), 1, 1, Ipv4.parse("192.0.2.1"), 5114, List.of(), 0, "")
            .identified(new Identity(KEYS.key(), 0, Ipv4.ANY));
    private static final PathMessage TELL = new PathMessage.Tell(
            7,
            3,
            true,
            new Offer(Fallback.Need.RELAY, true, KEYS.wireGuard().key(), Optional.of(ADDRESS), Optional.of(PORT)));

    @Test
    void everyMessageIsReadAsItWasSent() {
        for (PathMessage message : List.of(
                TELL, new PathMessage.Request(ADDRESS, PORT.address()), new PathMessage.Answer(ADDRESS, PORT))) {
            assertThat(MessageCodec.decode(MessageCodec.encode(message, KEYS, 1, 2), SENDER, 2))
                    .contains(message);
        }
    }

    @Test
    void anotherMemberCannotOfferItsKey() {
        assertThat(MessageCodec.decode(MessageCodec.encode(TELL, NodeKeyPair.generate(new Random(2)), 1, 2), SENDER, 2))
                .isEmpty();
    }

    @Test
    void messageOfOtherRunsIsRefused() {
        assertThat(MessageCodec.decode(MessageCodec.encode(TELL, KEYS, 1, 3), SENDER, 2))
                .isEmpty();
        assertThat(MessageCodec.decode(MessageCodec.encode(TELL, KEYS, 3, 2), SENDER, 2))
                .isEmpty();
    }

    @Test
    void signedNonsenseThrowsNothing() {
        Random random = new Random(1);
        byte[] good = MessageCodec.encode(TELL, KEYS, 1, 2);
        int refused = 0;
        for (int i = 0; i < 300; i++) {
            byte[] body = Arrays.copyOf(good, good.length - NodeKey.SIGNATURE);
            body[random.nextInt(body.length)] = (byte) random.nextInt();
            byte[] signed = ByteBuffer.allocate(good.length)
                    .put(body)
                    .put(KEYS.sign(Purpose.FALLBACK, Purpose.between(1, 2, body)))
                    .array();
            refused += MessageCodec.decode(signed, SENDER, 2).isEmpty() ? 1 : 0;
        }
        assertThat(refused).isBetween(1, 299);
        assertThat(MessageCodec.decode(new byte[3], SENDER, 2)).isEmpty();
    }

    /** A release that derived another key would cut the pairs of a host while it is upgraded. */
    @Test
    void wireGuardKeyIsFixed() {
        assertThat(NodeKeyPair.parse("00".repeat(32)).wireGuard().key())
                .hasToString("mZ75ljit6WNeTVbhaorJuE+JyyiupPHlXW6Tcyw5Rkc=");
    }
}
