package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an attacker gains by replaying a HELLO. A receiver that has restarted cannot tell whether it is new. */
class HelloMessageTest {
    private final FakeNetwork network = new FakeNetwork();
    private final FakeNetwork.Agent a = network.agent(1, 101, "key");
    private final FakeNetwork.Agent b = network.agent(2, 202, "key");

    /** A session between a and b, as recorded packets. */
    private List<FakeNetwork.Datagram> record() {
        a.send(b, "hello");
        network.deliverAll();
        List<FakeNetwork.Datagram> sent = new ArrayList<>(network.captured);
        network.captured.clear();
        return sent;
    }

    @Test
    void replayAfterARestartIsIgnored() {
        List<FakeNetwork.Datagram> all = record();
        FakeNetwork.Agent restartedB = network.agent(2, 203, "key");
        for (int i = 0; i < 2; i++) {
            all.forEach(datagram -> network.replay(datagram, FakeNetwork.at(66), b));
        }
        network.deliverAll();
        assertThat(restartedB.received).isEmpty();
        assertThat(restartedB.opened).isZero();
        assertThat(restartedB.refused)
                .contains(RejectReason.REPLAY, RejectReason.MAC)
                .doesNotContain(RejectReason.NO_SESSION);
        assertThat(network.captured).isEmpty();
    }

    @Test
    void replayWithForgedSourceIsAnsweredOnce() {
        List<FakeNetwork.Datagram> all = record();
        FakeNetwork.Agent restartedB = network.agent(2, 203, "key");
        for (int i = 0; i < 2; i++) {
            all.forEach(datagram -> network.replay(datagram, a.address, b));
        }
        network.deliverAll();
        assertThat(network.types()).containsExactly("CHALLENGE");
        assertThat(network.captured.get(0).to()).isEqualTo(a.address);
        assertThat(a.refused).containsExactly(RejectReason.STALE);
        assertThat(restartedB.opened).isZero();
    }

    @Test
    void replayOfALostMessageIsAnsweredOnce() {
        a.send(b, "hello");
        network.deliver(network.inFlight.remove());
        network.deliver(network.inFlight.remove());
        network.inFlight.remove();
        FakeNetwork.Datagram message = network.inFlight.remove();
        network.captured.clear();
        for (int i = 0; i < 100; i++) {
            network.now += 1_000_000_000L;
            network.replay(message, FakeNetwork.at(66), b);
        }
        assertThat(network.types()).containsExactly("CHALLENGE");
        assertThat(b.refused).hasSize(100).contains(RejectReason.REPLAY);
        assertThat(b.received).isEmpty();
    }

    /** A HELLO from 10.0.0.1 to 10.0.0.{@code to}. */
    private static byte[] hello(boolean anyAddress, int to) {
        byte[] text = HelloMessage.of(new Sessions.Self(101, FakeNetwork.at(1), anyAddress), FakeNetwork.at(to));
        MeshKey key = MeshKey.ofText("key");
        return new SealedPacket()
                .seal(new SealedPacket.Header(SealedPacket.Type.HELLO, key, 101, 0, 1), key.packetKey(101, 0), text);
    }

    private static boolean isFor(boolean anyAddress, byte[] packet) {
        return HelloMessage.isFor(
                new HelloMessage.Receiver(new Sessions.Self(202, FakeNetwork.at(2), anyAddress)),
                packet,
                packet.length);
    }

    @Test
    void multihomedSenderIsAnsweredAtAnyAddress() {
        byte[] named = hello(false, 2);
        byte[] unnamed = hello(true, 2);
        assertThat(isFor(false, named)).isTrue();
        assertThat(HelloMessage.isFrom(FakeNetwork.at(1).getAddress(), named)).isTrue();
        assertThat(HelloMessage.isFrom(FakeNetwork.at(66).getAddress(), named)).isFalse();
        assertThat(isFor(false, unnamed)).isTrue();
        assertThat(HelloMessage.isFrom(FakeNetwork.at(66).getAddress(), unnamed))
                .isTrue();
    }

    @Test
    void helloForAnotherHostIsRejected() {
        byte[] packet = hello(false, 3);
        assertThat(isFor(false, packet)).isFalse();
        assertThat(isFor(true, packet)).isTrue();
        assertThat(isFor(true, new byte[packet.length - 1])).isFalse();
    }

    @Test
    void replayedHellosDoNotExhaustTheRateLimit() {
        List<FakeNetwork.Datagram> all = record();
        FakeNetwork.Agent restartedB = network.agent(2, 203, "key");
        FakeNetwork.Agent restartedA = network.agent(1, 102, "key");
        flood(all.get(0), restartedB);
        restartedA.send(restartedB, "restarted");
        network.deliverAll();
        assertThat(restartedB.received).containsExactly("102 restarted");
        assertThat(restartedB.refused).hasSize(4 * RateLimiter.BURST - 1).containsOnly(RejectReason.REPLAY);
    }

    @Test
    void hellosForOthersDoNotExhaustTheLimit() {
        FakeNetwork.Agent c = network.agent(3, 303, "key");
        List<FakeNetwork.Datagram> all = record();
        FakeNetwork.Agent restartedA = network.agent(1, 102, "key");
        flood(all.get(0), c);
        restartedA.send(c, "restarted");
        network.deliverAll();
        assertThat(c.received).containsExactly("102 restarted");
        assertThat(c.refused).hasSize(4 * RateLimiter.BURST).containsOnly(RejectReason.NOT_FOR_US);
    }

    /** Hellos of many previous runs do use up the limit, but challenges have a limit of their own. */
    @Test
    void replayedHellosDoNotBlockChallenges() {
        List<FakeNetwork.Datagram> old = new ArrayList<>();
        for (int i = 0; i < 2 * RateLimiter.BURST; i++) {
            network.agent(1, 1000 + i, "key").send(b, "hello");
            old.add(network.inFlight.remove());
        }
        FakeNetwork.Agent restartedA = network.agent(1, 102, "key");
        FakeNetwork.Agent restartedB = network.agent(2, 203, "key");
        old.forEach(network::deliver);
        assertThat(restartedB.refused).hasSize(RateLimiter.BURST).containsOnly(RejectReason.RATE);
        network.inFlight.clear();
        restartedB.send(restartedA, "ours");
        network.deliverAll();
        assertThat(restartedA.received).containsExactly("203 ours");
    }

    @Test
    void lateChallengesDoNotExhaustTheRateLimit() {
        a.send(b, "hello");
        network.deliver(network.inFlight.remove());
        FakeNetwork.Datagram challenge = network.inFlight.remove();
        network.now += Handshake.TIMEOUT_NANOS;
        a.sessions.tick(network.now);
        flood(challenge, a);
        assertThat(a.refused).hasSize(4 * RateLimiter.BURST).containsOnly(RejectReason.STALE);
    }

    private void flood(FakeNetwork.Datagram datagram, FakeNetwork.Agent to) {
        for (int i = 0; i < 4 * RateLimiter.BURST; i++) {
            network.replay(datagram, datagram.from(), to);
        }
        network.inFlight.clear();
    }
}
