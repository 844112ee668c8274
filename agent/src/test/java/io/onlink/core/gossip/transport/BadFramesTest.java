package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.feature.encryption.EncryptionMessagesTest;
import io.onlink.feature.path.fallback.FallbackTrustTest;
import io.onlink.feature.report.Requests;
import io.onlink.feature.rotation.protocol.ReceiptsTest;
import io.onlink.feature.rotation.protocol.RecipientTest;
import io.onlink.feature.subnet.SubnetAckCodec;
import io.onlink.proto.v1.Reply;
import io.onlink.proto.v1.Request;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends bad frames of every type through the messenger. A good frame follows, to show that the receiver would have acted. */
class BadFramesTest {
    private final Node node = new Node(Node.claim(1, 11, 1, Node.freePort()));
    private final Requests requests = new Requests((to, type, payload, attempt) -> {}, question -> new byte[0]);

    @AfterEach
    void stop() {
        requests.close();
        node.close();
    }

    /** Gossip reads the other types itself. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"MEMBERSHIP", "WHERE", "SEEN", "DETOUR", "CALL_BACK", "ADVICE"})
    void onlyAGoodFrameHasAnEffect(FrameType type) throws Exception {
        Topic topic = topic(type);
        new Messenger(node.sockets, node.membership).listen(type, topic);
        byte[] good = topic.message(false);
        Map<String, byte[]> bad = new LinkedHashMap<>();
        bad.put("malformed", new byte[] {-1, -1, -1});
        bad.put("oversized", Arrays.copyOf(good, type.maxBytes + 1));
        if (good.length > 0) {
            bad.put("truncated", Arrays.copyOf(good, good.length - 1));
        }
        if (!(topic instanceof Unsigned)) {
            bad.put("forged", topic.message(true));
        }

        for (Map.Entry<String, byte[]> frame : bad.entrySet()) {
            node.sockets.deliver(topic.sender(), type, frame.getValue());
            assertThat(topic.hasActed()).as(frame.getKey()).isFalse();
        }

        node.sockets.deliver(topic.sender(), type, good);
        assertThat(topic.hasActed()).isTrue();
    }

    private Topic topic(FrameType type) throws Exception {
        return switch (type) {
            case KEYS -> new EncryptionMessagesTest().topic();
            case FALLBACK -> new FallbackTrustTest().topic();
            case ORDER -> new RecipientTest().topic();
            case RECEIPT -> new ReceiptsTest().topic();
            case REQUEST -> new Unsigned(Request.newBuilder().setId(1).build().toByteArray(), requests::request);
            case REPLY -> new Unsigned(Reply.newBuilder().setId(1).build().toByteArray(), requests::reply);
            case SUBNET_ACK ->
                new Unsigned(
                        SubnetAckCodec.encode(Prefix.parse("10.42.1.0/24")),
                        (boot, payload) -> SubnetAckCodec.decode(payload).isPresent());
            // These messages are empty, so only the messenger checks them.
            case HEARD, UNANSWERED -> new Unsigned(new byte[0], (boot, payload) -> true);
            default -> throw new AssertionError("this test lacks a receiver for " + type);
        };
    }

    private static final class Unsigned implements Topic {
        private final byte[] good;
        private final BiPredicate<Long, byte[]> receiver;
        private boolean accepted;

        Unsigned(byte[] good, BiPredicate<Long, byte[]> receiver) {
            this.good = good;
            this.receiver = receiver;
        }

        @Override
        public Contact sender() {
            return new Contact(Ipv4.parse("192.0.2.2"), 5114, 12);
        }

        @Override
        public byte[] message(boolean forged) {
            return good;
        }

        @Override
        public boolean receive(Ipv4 from, long boot, byte[] payload) {
            accepted = receiver.test(boot, payload);
            return accepted;
        }

        @Override
        public boolean hasActed() {
            return accepted;
        }
    }
}
