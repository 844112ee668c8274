package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final FakeNetwork network = new FakeNetwork();
    private final FakeNetwork.Agent a = network.agent(1, 101, "key");
    private final FakeNetwork.Agent b = network.agent(2, 202, "key");

    private void openSession() {
        a.send(b, "hello");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 hello");
        b.received.clear();
    }

    @Test
    void threePacketsOpenASession() {
        a.send(b, "one");
        a.send(b, "two");
        network.deliverAll();
        assertThat(network.types()).containsExactly("HELLO", "CHALLENGE", "CONFIRM", "MESSAGE", "MESSAGE");
        assertThat(b.received).containsExactly("101 one", "101 two");
        b.send(a, "three");
        network.deliverAll();
        assertThat(network.types()).endsWith("MESSAGE", "MESSAGE", "MESSAGE").hasSize(6);
        assertThat(a.received).containsExactly("202 three");
        assertThat(a.opened + b.opened).isEqualTo(2);
        assertThat(a.refused).isEmpty();
        assertThat(b.refused).isEmpty();
        assertThat(b.waiting).isEmpty();
    }

    @Test
    void bothCanStartAtOnce() {
        a.send(b, "from a");
        b.send(a, "from b");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 from a");
        assertThat(a.received).containsExactly("202 from b");
        assertThat(a.opened + b.opened).isEqualTo(2);
    }

    @Test
    void peerIsReachedByAddressAlone() {
        a.send(b.address, 0, "join");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 join");
    }

    @Test
    void messageForARestartedPeerFails() {
        a.send(b.address, 201, "for the previous run");
        network.deliverAll();
        assertThat(b.received).isEmpty();
        assertThat(a.failures).containsExactly("for the previous run: the agent at this address has restarted");
    }

    @Test
    void handshakeFailsAfterFiveSeconds() {
        a.send(FakeNetwork.at(9), 0, "anyone");
        for (int i = 0; i < 20; i++) {
            network.now += TimeUnit.MILLISECONDS.toNanos(250);
            a.sessions.tick(network.now);
        }
        assertThat(a.failures).containsExactly("anyone: no agent answers at this address");
        assertThat(network.types()).hasSize(8).containsOnly("HELLO");
        assertThat(a.sessions.isWaiting()).isFalse();
    }

    @Test
    void slowPeerIsWaitedFor() {
        a.send(b.address, 202, "take your time");
        network.now += TimeUnit.SECONDS.toNanos(3);
        a.sessions.tick(network.now);
        network.deliverAll();
        assertThat(b.received).containsExactly("101 take your time");
        assertThat(b.waiting).containsExactly(101L);
        assertThat(a.failures).isEmpty();
    }

    @Test
    void waitingMessagesAreLimited() {
        for (int i = 0; i < 40; i++) {
            a.send(FakeNetwork.at(9), 0, "n" + i);
        }
        assertThat(a.failures).hasSize(8).contains("n32: too many messages already wait for a handshake");
        for (int i = 0; i < 2000; i++) {
            a.send(FakeNetwork.at(9), 1000 + i, "m" + i);
        }
        assertThat(a.failures).hasSize(8 + 2000 - 1023);
    }

    @Test
    void lostHandshakePacketsAreRepeated() {
        for (int drop = 0; drop < 2; drop++) {
            int index = network.captured.size() + drop;
            network.drop = datagram -> network.captured.size() == index + 1;
            FakeNetwork.Agent late = network.agent(10 + drop, 900 + drop, "key");
            late.send(b, "late");
            network.deliverAll();
            network.now += TimeUnit.MILLISECONDS.toNanos(250);
            late.sessions.tick(network.now);
            network.deliverAll();
            assertThat(b.received).contains(late.boot + " late");
        }
    }

    @Test
    void messagesSurviveALostConfirmation() {
        network.drop = datagram -> datagram.type() == SealedPacket.Type.CONFIRM && a.received.isEmpty();
        a.send(b, "one");
        a.send(b, "two");
        while (network.captured.size() < 3) {
            network.deliver(network.inFlight.remove());
        }
        network.drop = datagram -> false;
        network.deliverAll();
        assertThat(b.received).containsExactly("101 one", "101 two");
    }

    private List<FakeNetwork.Datagram> takeCaptured() {
        List<FakeNetwork.Datagram> all = new ArrayList<>(network.captured);
        network.captured.clear();
        b.received.clear();
        b.refused.clear();
        return all;
    }

    private void replayToB(List<FakeNetwork.Datagram> datagrams) {
        datagrams.forEach(datagram -> network.replay(datagram, FakeNetwork.at(66), b));
        network.deliverAll();
    }

    @Test
    void replayInASessionIsIgnored() {
        openSession();
        b.send(a, "back");
        network.deliverAll();
        List<FakeNetwork.Datagram> all = takeCaptured();
        replayToB(all);
        assertThat(b.received).isEmpty();
        assertThat(network.captured).isEmpty();
        assertThat(b.refused)
                .as("its own packets are not for itself")
                .containsExactly(
                        RejectReason.REPLAY,
                        RejectReason.MAC,
                        RejectReason.REPLAY,
                        RejectReason.REPLAY,
                        RejectReason.MAC);
    }

    @Test
    void replayAfterTheSenderLeftIsIgnored() {
        openSession();
        List<FakeNetwork.Datagram> all = takeCaptured();
        network.agents.remove(a.address);
        network.now += TimeUnit.HOURS.toNanos(100);
        replayToB(all);
        assertThat(b.received).isEmpty();
        assertThat(network.types()).containsExactly("LAST");
        assertThat(network.captured.get(0).to()).isEqualTo(a.address);
    }

    @Test
    void replayToAnotherAgentIsIgnored() {
        openSession();
        FakeNetwork.Agent c = network.agent(3, 303, "key");
        for (FakeNetwork.Datagram datagram : takeCaptured()) {
            network.replay(datagram, FakeNetwork.at(66), c);
        }
        network.deliverAll();
        assertThat(c.received).isEmpty();
        assertThat(c.refused)
                .containsExactly(RejectReason.NOT_FOR_US, RejectReason.MAC, RejectReason.MAC, RejectReason.MAC);
        assertThat(network.captured).isEmpty();
    }

    /** The replay window does not cover packets for other agents, so the cheap check has to reject them. */
    @Test
    void packetsForOthersAreRejectedBeforeDecryption() {
        openSession();
        FakeNetwork.Agent c = network.agent(3, 303, "key");
        a.send(c, "for c");
        network.deliverAll();
        List<FakeNetwork.Datagram> all = takeCaptured();
        all.removeIf(datagram -> !datagram.to().equals(c.address) || datagram.type() == SealedPacket.Type.HELLO);
        assertThat(all).hasSize(2);
        for (int i = 0; i < 500; i++) {
            replayToB(all);
        }
        assertThat(b.refused).hasSize(1000).containsOnly(RejectReason.MAC);
        a.send(b, "still received");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 still received");
    }

    @Test
    void replayAfterAKeyChangeIsIgnored() {
        openSession();
        List<FakeNetwork.Datagram> all = takeCaptured();
        b.sessions.keyring(FakeNetwork.keys("new"));
        replayToB(all);
        assertThat(b.refused).hasSize(all.size()).containsOnly(RejectReason.UNKNOWN_KEY);
        assertThat(network.captured).isEmpty();
        b.sessions.keyring(FakeNetwork.keys("new", "key"));
        replayToB(all);
        assertThat(b.received).isEmpty();
        assertThat(network.captured).isEmpty();
    }

    @Test
    void cookieIsBoundToItsSourceAndExpires() {
        a.send(b, "x");
        network.deliver(network.inFlight.remove());
        network.deliver(network.inFlight.remove());
        FakeNetwork.Datagram confirm = network.inFlight.remove();
        assertThat(confirm.type()).isEqualTo(SealedPacket.Type.CONFIRM);
        network.replay(confirm, FakeNetwork.at(66), b);
        assertThat(b.refused).containsExactly(RejectReason.STALE);
        network.now += TimeUnit.SECONDS.toNanos(61);
        network.deliver(confirm);
        assertThat(b.refused).containsExactly(RejectReason.STALE, RejectReason.STALE);
        assertThat(b.opened).isZero();
    }

    @Test
    void keyRotationLosesNoMessage() {
        openSession();
        List<Runnable> steps = List.of(
                () -> b.sessions.keyring(FakeNetwork.keys("key", "new")),
                () -> a.sessions.keyring(FakeNetwork.keys("key", "new")),
                () -> a.sessions.keyring(FakeNetwork.keys("new", "key")),
                () -> b.sessions.keyring(FakeNetwork.keys("new", "key")),
                () -> b.sessions.keyring(FakeNetwork.keys("new")),
                () -> a.sessions.keyring(FakeNetwork.keys("new")));
        for (int i = 0; i < steps.size(); i++) {
            steps.get(i).run();
            a.send(b, "a" + i);
            b.send(a, "b" + i);
            network.deliverAll();
            assertThat(b.received).endsWith("101 a" + i);
            assertThat(a.received).endsWith("202 b" + i);
        }
        assertThat(a.opened + b.opened).as("no new session").isEqualTo(2);
        assertThat(a.refused).isEmpty();
        assertThat(b.refused).isEmpty();
    }

    @Test
    void peerWithOldKeyIsKnownByAddress() {
        openSession();
        b.sessions.keyring(FakeNetwork.keys("new"));
        a.send(b, "old key");
        network.deliverAll();
        assertThat(b.refused).containsExactly(RejectReason.UNKNOWN_KEY);
        assertThat(b.sessions.knows(a.address.getAddress())).isTrue();
        assertThat(b.sessions.knows(FakeNetwork.at(66).getAddress())).isFalse();
    }

    @Test
    void handshakesOfOneSourceAreLimited() {
        for (int i = 0; i < 300; i++) {
            a.send(b.address, 5000 + i, "x");
        }
        long hellos = network.inFlight.size();
        network.deliverAll();
        assertThat(hellos).isEqualTo(300);
        assertThat(network.types().stream().filter("CHALLENGE"::equals)).hasSize(RateLimiter.BURST);
        assertThat(b.refused).hasSizeGreaterThanOrEqualTo(200).containsOnly(RejectReason.RATE);
        network.now += TimeUnit.SECONDS.toNanos(1);
        network.captured.clear();
        for (int i = 0; i < 300; i++) {
            a.send(b.address, 6000 + i, "x");
        }
        network.deliverAll();
        assertThat(network.types().stream().filter("CHALLENGE"::equals)).hasSize(RateLimiter.RATE);
    }

    @Test
    void firstFrameOfAStreamOpensTheSession() {
        network.drop = datagram -> datagram.type() == SealedPacket.Type.CONFIRM;
        a.sessions.reach(b.address, b.boot, network.now, new SessionCallback() {
            @Override
            public void ready(Session session) {
                byte[] opener = a.sessions.opener(session);
                byte[] frame = a.sessions.seal(session, "by stream".getBytes(StandardCharsets.UTF_8));
                assertThat(b.sessions.frame(frame.clone(), FakeNetwork.at(1), network.now))
                        .isNull();
                Session opened = b.sessions.frame(opener.clone(), FakeNetwork.at(1), network.now);
                assertThat(opened).isNotNull();
                assertThat(opened.boot()).isEqualTo(101);
                assertThat(opened.address()).isEqualTo(a.address);
                byte[] next = a.sessions.seal(session, "by stream".getBytes(StandardCharsets.UTF_8));
                assertThat(b.sessions.frame(next, FakeNetwork.at(1), network.now))
                        .isSameAs(opened);
                assertThat(b.sessions.frame(opener.clone(), FakeNetwork.at(1), network.now))
                        .as("replayed")
                        .isNull();
            }

            @Override
            public void failed(String reason) {
                throw new AssertionError(reason);
            }
        });
        network.deliverAll();
        assertThat(b.received).containsExactly("101 by stream");
        assertThat(b.refused).containsExactly(RejectReason.NO_SESSION, RejectReason.REPLAY);
    }

    @Test
    void reflectedPacketsAreRejected() {
        openSession();
        for (FakeNetwork.Datagram datagram : List.copyOf(network.captured)) {
            network.replay(datagram, b.address, a);
        }
        assertThat(a.received).isEmpty();
        assertThat(a.refused).containsOnly(RejectReason.REPLAY, RejectReason.MAC);
    }

    /** A packet that another holder of the mesh key makes in the name of {@code from}. */
    private FakeNetwork.Datagram forged(FakeNetwork.Agent from, FakeNetwork.Agent to, long sequence) {
        MeshKey key = MeshKey.ofText("key");
        SealedPacket.Header header =
                new SealedPacket.Header(SealedPacket.Type.MESSAGE, key, from.boot, to.boot, sequence);
        byte[] packet = new SealedPacket()
                .seal(header, key.packetKey(from.boot, to.boot), "forged".getBytes(StandardCharsets.UTF_8));
        return new FakeNetwork.Datagram(from.address, to.address, packet);
    }

    @Test
    void forgedPacketDoesNotLockOutItsSender() {
        openSession();
        for (long ahead : new long[] {ReplayWindow.MAX_STEP + 100L, 1L << 32, Long.MAX_VALUE}) {
            network.deliver(forged(a, b, ahead));
            network.deliverAll();
            a.send(b, "after " + ahead);
            network.deliverAll();
            assertThat(b.received).containsExactly("101 after " + ahead);
            b.received.clear();
        }
        assertThat(b.refused).containsOnly(RejectReason.NO_SESSION);
    }

    @Test
    void peerFarAheadIsAcceptedAfterAHandshake() {
        openSession();
        a.sessions.sequence += ReplayWindow.MAX_STEP;
        List<FakeNetwork.Datagram> before = takeCaptured();
        a.send(b, "message");
        network.deliverAll();
        assertThat(network.types()).containsExactly("MESSAGE", "CHALLENGE", "CONFIRM", "MESSAGE");
        b.send(a, "and back");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 message");
        assertThat(a.received).containsExactly("202 and back");
        takeCaptured();
        replayToB(before);
        assertThat(b.received).isEmpty();
        assertThat(network.captured).isEmpty();
    }

    @Test
    void evictedSessionIsOpenedAgain() {
        openSession();
        for (int i = 0; i < Sessions.MAX_SESSIONS; i++) {
            FakeNetwork.Agent other = network.agent(3, 100_000 + i, "key");
            network.now += TimeUnit.SECONDS.toNanos(1);
            other.send(b, "x");
            network.deliverAll();
        }
        network.captured.clear();
        b.received.clear();
        a.send(b, "b has evicted the session");
        network.deliverAll();
        assertThat(network.types()).containsExactly("MESSAGE", "CHALLENGE", "CONFIRM", "MESSAGE");
        assertThat(b.received).hasSize(1);
        List<FakeNetwork.Datagram> all = takeCaptured();
        replayToB(all);
        assertThat(b.received).isEmpty();
    }

    @Test
    void sessionOfAnAddressCheckEndsWithIt() {
        a.sessions.hideSender(true);
        openSession();
        a.sessions.hideSender(false);
        a.sessions.closeHidden();
        openSession();
        assertThat(network.types()).filteredOn("HELLO"::equals).hasSize(2);
    }
}
