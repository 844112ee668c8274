package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The nodes 1, 2 and 3. Each frame of a detour is delivered at once. */
class DetoursTest {
    private final Map<Long, Detours> nodes = new HashMap<>();
    private final List<String> log = new ArrayList<>();
    private final Set<Long> helpers = new HashSet<>(Set.of(1L, 2L, 3L));
    private long now;

    DetoursTest() {
        for (long boot = 1; boot <= 3; boot++) {
            nodes.put(boot, node(boot));
        }
        nodes.get(1L).heard(at(2));
    }

    private static Contact at(long boot) {
        return new Contact(Ipv4.parse("192.0.2." + boot), 5114, boot);
    }

    private Detours node(long own) {
        Detours.Members members = new Detours.Members() {
            @Override
            public @Nullable Contact helper(long boot) {
                return boot != own && helpers.contains(boot) ? at(boot) : null;
            }

            @Override
            public long any(RandomGenerator random) {
                return 0;
            }

            @Override
            public void send(Contact to, byte[] frame) {
                log.add(own + ">" + to.boot());
                assertThat(nodes.get(to.boot()).receive(at(own), frame)).isTrue();
            }

            @Override
            public boolean deliver(Contact from, FrameType type, byte[] payload) {
                log.add(own + " has it from " + from.ip());
                return true;
            }
        };
        // As a real clock, it never gives the same time twice.
        return new Detours(() -> ++now, members, new Random(1));
    }

    private String send(long from, long to, FrameType type, Attempt attempt) {
        log.clear();
        nodes.get(from).sent(at(to), type, () -> new byte[1], attempt);
        return String.join(", ", log);
    }

    private String ask() {
        return send(1, 3, FrameType.MEMBERSHIP, Attempt.FIRST);
    }

    private String askTwice() {
        assertThat(ask()).isEmpty();
        now += Detours.PATIENCE;
        return ask();
    }

    @Test
    void answeredQuestionsTakeNoDetour() {
        for (int i = 0; i < 5; i++) {
            assertThat(ask()).isEmpty();
            nodes.get(1L).heard(at(3));
            now += 3 * Detours.PATIENCE;
        }
    }

    @Test
    void repeatedQuestionAndItsAnswerTakeOne() {
        assertThat(askTwice()).isEqualTo("1>2, 2>3, 3 has it from 192.0.2.1");
        assertThat(send(3, 1, FrameType.MEMBERSHIP, Attempt.REPLY)).isEqualTo("3>2, 2>1, 1 has it from 192.0.2.3");
        assertThat(ask()).startsWith("1>2");
    }

    @Test
    void otherFramesOverAOneWayPathAreNoAnswer() {
        assertThat(send(1, 3, FrameType.FALLBACK, Attempt.FIRST)).isEmpty();
        now += Detours.PATIENCE;
        nodes.get(1L).heard(at(3));
        assertThat(send(1, 3, FrameType.FALLBACK, Attempt.REPEAT)).isEqualTo("1>2, 2>3, 3 has it from 192.0.2.1");
    }

    @Test
    void requestThatIsRenewedTakesNoDetour() {
        assertThat(send(1, 3, FrameType.FALLBACK, Attempt.FIRST)).isEmpty();
        nodes.get(1L).heard(at(3));
        now += TimeUnit.SECONDS.toNanos(10);
        assertThat(send(1, 3, FrameType.FALLBACK, Attempt.FIRST)).isEmpty();
    }

    @Test
    void detourDoesNotKeepItselfAlive() {
        askTwice();
        for (int i = 0; i < 3; i++) {
            assertThat(send(3, 1, FrameType.MEMBERSHIP, Attempt.REPLY)).isNotEmpty();
            assertThat(send(1, 3, FrameType.MEMBERSHIP, Attempt.REPLY)).isNotEmpty();
            now += Detours.LIFETIME / 3 + 1;
        }
        assertThat(send(3, 1, FrameType.MEMBERSHIP, Attempt.REPLY)).isEmpty();
        assertThat(ask()).isEmpty();
    }

    @Test
    void onlyABrokenPathAffectsFramesToOthers() {
        askTwice();
        helpers.add(4L);
        nodes.put(4L, node(4));
        assertThat(send(3, 4, FrameType.MEMBERSHIP, Attempt.REPLY)).startsWith("3>2");
        nodes.get(3L).heard(at(1));
        assertThat(send(3, 4, FrameType.MEMBERSHIP, Attempt.REPLY)).isEmpty();
    }

    @Test
    void nothingGoesToAnAgentWithoutTheFeature() {
        helpers.remove(3L);
        assertThat(askTwice()).isEqualTo("1>2");
        helpers.remove(2L);
        assertThat(ask()).isEmpty();
    }

    @Test
    void keyExchangeIsNeverPassedOn() {
        askTwice();
        assertThat(send(1, 3, FrameType.KEYS, Attempt.REPEAT)).isEmpty();
        byte[] frame = ByteBuffer.allocate(16)
                .put((byte) 1)
                .put((byte) FrameType.KEYS.code)
                .putLong(1)
                .putInt(1)
                .putShort((short) 1)
                .array();
        assertThat(nodes.get(3L).receive(at(2), frame)).isFalse();
        assertThat(nodes.get(3L).receive(at(2), new byte[3])).isFalse();
    }
}
