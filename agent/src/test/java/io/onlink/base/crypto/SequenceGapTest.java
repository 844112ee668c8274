package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two agents that have sent so much to others that each sequence number is far ahead of the other's replay window. */
class SequenceGapTest {
    private final FakeNetwork network = new FakeNetwork();
    private final FakeNetwork.Agent a = network.agent(1, 101, "key");
    private final FakeNetwork.Agent b = network.agent(2, 202, "key");

    @BeforeEach
    void createGap() {
        a.send(b, "hello");
        network.deliverAll();
        b.send(a, "hello");
        network.deliverAll();
        a.send(b, "confirmed");
        network.deliverAll();
        network.now += TimeUnit.DAYS.toNanos(400);
        a.sessions.sequence += ReplayWindow.MAX_STEP;
        b.sessions.sequence += ReplayWindow.MAX_STEP;
        clearRecords();
    }

    private void clearRecords() {
        network.captured.clear();
        for (FakeNetwork.Agent agent : List.of(a, b)) {
            agent.received.clear();
            agent.refused.clear();
        }
    }

    private Session session(FakeNetwork.Agent from, FakeNetwork.Agent to) {
        List<Session> opened = new ArrayList<>();
        from.sessions.reach(to.address, to.boot, network.now, new SessionCallback() {
            @Override
            public void ready(Session session) {
                opened.add(session);
            }

            @Override
            public void failed(String reason) {
                throw new AssertionError(reason);
            }
        });
        return opened.get(0);
    }

    private void assertConnected() {
        clearRecords();
        a.send(b, "from a");
        b.send(a, "from b");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 from a");
        assertThat(a.received).containsExactly("202 from b");
        assertThat(network.types()).containsExactly("MESSAGE", "MESSAGE");
        assertThat(a.refused).isEmpty();
        assertThat(b.refused).isEmpty();
    }

    @Test
    void reconnectsWhenTheFirstAgentSends() {
        a.send(b, "are you there");
        network.deliverAll();
        assertThat(network.types()).containsExactly("MESSAGE", "CHALLENGE", "HELLO", "CHALLENGE", "CONFIRM");
        assertThat(a.sessions.isWaiting()).isFalse();
        assertConnected();
    }

    @Test
    void reconnectsWhenTheSecondAgentSends() {
        b.send(a, "are you there");
        network.deliverAll();
        assertConnected();
    }

    @Test
    void reconnectsWhenBothSend() {
        a.send(b, "are you there");
        b.send(a, "are you there");
        network.deliverAll();
        assertConnected();
    }

    @Test
    void reconnectsAfterALostChallenge() {
        network.drop = datagram -> network.captured.size() == 4;
        a.send(b, "are you there");
        network.deliverAll();
        network.now += TimeUnit.MILLISECONDS.toNanos(250);
        a.sessions.tick(network.now);
        network.deliverAll();
        assertConnected();
    }

    @Test
    void messagesDuringTheHandshakeArriveOnce() {
        a.send(b, "lost");
        while (!network.types().contains("HELLO")) {
            network.deliver(network.inFlight.remove());
        }
        a.send(b, "one");
        a.send(b, "two");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 one", "101 two");
        assertConnected();
    }

    @Test
    void firstMessageAfterHalfAYearArrives() {
        a.send(b, "are you there");
        network.deliverAll();
        for (int days : new int[] {0, 1, 30, 180}) {
            network.now += TimeUnit.DAYS.toNanos(days);
            a.sessions.sequence += 2 * TimeUnit.DAYS.toSeconds(days); // one ping and one ack per second
            b.sessions.sequence += 2 * TimeUnit.DAYS.toSeconds(days);
            assertConnected();
        }
    }

    private Session sendByStream(FakeNetwork.Agent from, FakeNetwork.Agent to, String text) {
        Session session = session(from, to);
        byte[] opener = from.sessions.opener(session);
        byte[] frame = from.sessions.seal(session, text.getBytes(StandardCharsets.UTF_8));
        Session accepted = to.sessions.frame(opener, from.address, network.now);
        return accepted == null ? null : to.sessions.frame(frame, from.address, network.now);
    }

    @Test
    void secondStreamReconnects() {
        assertThat(sendByStream(a, b, "by stream")).isNull();
        network.deliverAll();
        assertThat(sendByStream(a, b, "by another")).isNotNull();
        assertThat(b.received).containsExactly("101 by another");
        assertConnected();
    }

    @Test
    void replayedStreamIsNotAnsweredToItsSource() {
        byte[] opener = a.sessions.opener(session(a, b));
        assertThat(b.sessions.frame(opener.clone(), FakeNetwork.at(66), network.now))
                .isNull();
        assertThat(network.captured)
                .hasSize(1)
                .allSatisfy(datagram -> assertThat(datagram.to()).isEqualTo(a.address));
    }

    /** Another holder of the mesh key can forge a CHALLENGE. It must not move the replay window. */
    @Test
    void forgedChallengeDoesNotLockOutItsSender() {
        a.send(b, "are you there");
        network.deliverAll();
        assertConnected();
        clearRecords();
        MeshKey key = MeshKey.ofText("key");
        for (long answered : new long[] {1, ReplayWindow.MAX_STEP + 20, 1L << 40}) {
            byte[] text = SealedPacket.challengeText(answered, 7);
            SealedPacket.Header header = new SealedPacket.Header(
                    SealedPacket.Type.CHALLENGE, key, b.boot, a.boot, Long.MAX_VALUE - answered);
            byte[] packet = new SealedPacket().seal(header, key.packetKey(b.boot, a.boot), text);
            network.deliver(new FakeNetwork.Datagram(b.address, a.address, packet));
            network.deliverAll();
            assertConnected();
        }
    }

    @Test
    void replayedChallengeCausesOneHello() {
        a.send(b, "are you there");
        network.deliver(network.inFlight.remove());
        FakeNetwork.Datagram challenge = network.inFlight.remove();
        assertThat(challenge.type()).isEqualTo(SealedPacket.Type.CHALLENGE);
        network.captured.clear();
        for (int i = 0; i < 50; i++) {
            network.deliver(challenge);
        }
        assertThat(network.types()).containsExactly("HELLO");
        network.deliverAll();
        network.captured.clear();
        for (int i = 0; i < 50; i++) {
            network.deliver(challenge);
        }
        assertThat(network.captured).isEmpty();
        assertConnected();
    }
}
