package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.swim.Swim;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Sends arbitrary messages to a member. It must not throw, must stay alive in its own view and must send only valid
 * messages.
 *
 * <p>The input is a list of messages. Each starts with a byte for the sender and the delay, and two bytes of length.
 */
class GossipFuzzTest {
    private static final GossipCodec CODEC = new GossipCodec(true);

    private static final Contact SELF = at(1);

    private static Contact at(int n) {
        return new Contact(Ipv4.parse("172.31.7." + n), 5114, n);
    }

    @FuzzTest(maxDuration = "10m")
    void messages(byte[] input) throws MalformedGossipException {
        long now = TimeUnit.HOURS.toNanos(1);
        Bytes token = Bytes.of(new byte[Bytes.TOKEN_LENGTH]);
        Swim swim = new Swim(now, SELF, Bytes.of(new byte[] {1}), token, new SplittableRandom(1));
        ByteBuffer in = ByteBuffer.wrap(input);
        while (in.remaining() >= 3) {
            int options = in.get() & 0xff;
            byte[] bytes = new byte[Math.min(in.getShort() & 0xffff, in.remaining())];
            in.get(bytes);
            now += TimeUnit.MILLISECONDS.toNanos(options >> 2) * 16;
            if (swim.deadline() - now <= 0) {
                swim.tick(now);
            }
            receive(swim, now, at(1 + (options & 3)), bytes);
            checkSent(swim);
            assertThat(swim.self().state()).isEqualTo(State.ALIVE);
            assertThat(swim.self().incarnation()).isLessThan(Member.MAX_INCARNATION);
        }
    }

    private static void receive(Swim swim, long now, Contact from, byte[] bytes) throws MalformedGossipException {
        Message message;
        try {
            message = CODEC.decode(bytes);
        } catch (MalformedGossipException invalid) {
            assertThat(invalid.getMessage()).isNotEmpty();
            return;
        }
        assertThat(CODEC.decode(GossipCodec.encode(message))).isEqualTo(message);
        swim.receive(now, from, message);
    }

    private static void checkSent(Swim swim) throws MalformedGossipException {
        for (var send : swim.drain()) {
            byte[] text = FrameCodec.encode(Frame.oneWay(FrameType.MEMBERSHIP, GossipCodec.encode(send.message())));
            try {
                byte[] payload = FrameCodec.decode(text).payload();
                assertThat(CODEC.decode(payload)).isEqualTo(send.message());
            } catch (MalformedGossipException e) {
                throw new AssertionError(e);
            }
        }
    }
}
