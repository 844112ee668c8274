package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Host b has signed the address 192.0.2.2. Another member has changed the address in its record to 192.0.2.66. */
class DeliveryTest {
    private static final Advertisement A = Claims.one("a 192.0.2.1 10.42.1.0/24");
    private static final Advertisement B = Claims.one("b 192.0.2.2 10.42.2.0/24");

    private final ManualIo io = new ManualIo();
    private final Delivery delivery = new Delivery(
            new GossipSettings(A.nodeIp(), 5114, List.of(), A, Node.KEYRING, List.of(), Optional.empty()),
            io,
            new ForgedRecord(),
            new Hearing(() -> 0, () -> 0),
            new Random(1));

    @Test
    void directMessageGoesOnlyToTheSignedAddress() {
        delivery.sendDirectly(B, FrameType.KEYS, new byte[1]);
        assertThat(io.destinations).containsExactly("192.0.2.2");
    }

    @Test
    void pingAndNewsForOnePeerGoOnlyToTheSignedAddress() {
        delivery.ping(B);
        delivery.tell(B, new Message.News(List.of()));
        assertThat(io.destinations).containsExactly("192.0.2.2", "192.0.2.2");
    }

    @Test
    void otherMessageFollowsTheRecord() {
        delivery.send(B.boot(), FrameType.REQUEST, new byte[1], Attempt.FIRST);
        assertThat(io.destinations).containsExactly("192.0.2.66");
    }

    private static final class ForgedRecord implements Delivery.Gossip {
        @Override
        public Member member(long boot) {
            Contact forged = new Contact(Ipv4.parse("192.0.2.66"), 5114, boot);
            return new Member(forged, 0, State.ALIVE, Bytes.EMPTY, Bytes.of(new byte[Bytes.TOKEN_LENGTH]), List.of());
        }

        @Override
        public Optional<Advertisement> reported(long boot) {
            return Optional.of(B);
        }

        @Override
        public List<Advertisement> alive() {
            return List.of(B);
        }

        @Override
        public long overloadDelay() {
            return 0;
        }

        @Override
        public void direct(Contact from, Message message) {}

        @Override
        public void forwarded(Contact from, Message message) {}
    }
}
