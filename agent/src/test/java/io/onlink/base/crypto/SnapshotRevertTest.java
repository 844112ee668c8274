package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An agent whose virtual machine is reverted to a snapshot with memory. It continues with old sequence numbers and old
 * replay windows.
 */
class SnapshotRevertTest {
    private final FakeNetwork network = new FakeNetwork();
    private final FakeNetwork.Agent a = network.agent(1, 101, "key");
    private final FakeNetwork.Agent b = network.agent(2, 202, "key");
    private final FakeNetwork.Agent c = network.agent(3, 303, "key");

    /** A snapshot of a at its start, without sessions. */
    private FakeNetwork.Agent snapshotAtStart() {
        FakeNetwork.Agent snapshot = network.agent(1, 101, "key");
        network.agents.put(a.address, a);
        return snapshot;
    }

    /**
     * A snapshot of a after its handshake with b. It is created by repeating the handshake with the same random
     * numbers.
     */
    private FakeNetwork.Agent snapshot() {
        if (network.captured.isEmpty()) {
            a.send(b, "hello");
            network.deliverAll();
        }
        List<FakeNetwork.Datagram> all = List.copyOf(network.captured);
        network.captured.clear();
        FakeNetwork.Agent snapshot = network.agent(1, 101, "key");
        snapshot.send(b, "hello");
        all.stream().filter(datagram -> datagram.to().equals(a.address)).forEach(network::deliver);
        assertThat(fromA(network.captured).map(FakeNetwork.Datagram::packet))
                .containsExactlyElementsOf(
                        fromA(all).map(FakeNetwork.Datagram::packet).toList());
        network.inFlight.clear();
        network.captured.clear();
        network.captured.addAll(all);
        network.agents.put(a.address, a);
        return snapshot;
    }

    private void revert(FakeNetwork.Agent snapshot, int messages) {
        revert(snapshot, messages, 0);
    }

    /**
     * Lets the agents exchange some messages and then replaces a with its snapshot.
     *
     * @param toOthers packets to other agents for each message
     */
    private void revert(FakeNetwork.Agent snapshot, int messages, int toOthers) {
        FakeNetwork.Agent current = network.agents.get(a.address);
        for (int i = 0; i < messages; i++) {
            current.sessions.sequence += toOthers;
            b.sessions.sequence += toOthers;
            current.send(i % 2 == 0 ? b : c, "after the snapshot");
            b.send(c, "for another");
            network.deliverAll();
        }
        b.send(current, "after the snapshot");
        network.deliverAll();
        network.now += TimeUnit.SECONDS.toNanos(2);
        network.agents.put(a.address, snapshot);
        b.received.clear();
        c.received.clear();
    }

    private Stream<FakeNetwork.Datagram> fromA(List<FakeNetwork.Datagram> datagrams) {
        return datagrams.stream().filter(datagram -> datagram.from().equals(a.address));
    }

    private List<Long> sequencesOfA() {
        return fromA(network.captured)
                .map(datagram -> SealedPacket.sequence(datagram.packet()))
                .toList();
    }

    /** All agents reach each other, and a does not repeat a sequence number. */
    private void assertConnected(FakeNetwork.Agent snapshot) {
        List<Long> before = sequencesOfA();
        snapshot.received.clear();
        snapshot.send(b, "from a");
        snapshot.send(c, "from a");
        network.deliverAll();
        b.send(snapshot, "from b");
        c.send(snapshot, "from c");
        network.deliverAll();
        assertThat(b.received).containsExactly("101 from a");
        assertThat(c.received).containsExactly("101 from a");
        assertThat(snapshot.received).containsExactly("202 from b", "303 from c");
        assertThat(sequencesOfA().subList(before.size(), sequencesOfA().size()))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(before);
        b.received.clear();
        c.received.clear();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ReplayWindow.SIZE / 2, ReplayWindow.MAX_STEP / 4})
    void reconnectsAfterItsFirstPacket(int toOthers) {
        FakeNetwork.Agent snapshot = snapshot();
        revert(snapshot, 6, toOthers);
        snapshot.send(b, "lost");
        network.deliverAll();
        b.received.clear();
        assertConnected(snapshot);
    }

    @Test
    void reachesANewPeerAtOnce() {
        FakeNetwork.Agent snapshot = snapshot();
        revert(snapshot, 100);
        snapshot.send(c, "first message");
        network.deliverAll();
        assertThat(c.received).containsExactly("101 first message");
        c.received.clear();
        assertConnected(snapshot);
    }

    @Test
    void reconnectsFromASnapshotWithoutSessions() {
        FakeNetwork.Agent snapshot = snapshotAtStart();
        revert(snapshot, 100);
        b.send(snapshot, "lost");
        network.deliverAll();
        assertConnected(snapshot);
    }

    @Test
    void repeatedRevertsReuseNoSequenceNumber() {
        for (FakeNetwork.Agent snapshot : List.of(snapshot(), snapshot(), snapshot())) {
            revert(snapshot, 10);
            snapshot.send(b, "lost");
            network.deliverAll();
            b.received.clear();
            assertConnected(snapshot);
        }
    }

    /** Its replay windows and cookie secrets are those of the snapshot. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsReplaysFromAfterTheSnapshot(boolean hasSession) {
        FakeNetwork.Agent snapshot = hasSession ? snapshot() : snapshotAtStart();
        b.send(a, "after the snapshot");
        network.deliverAll();
        revert(snapshot, 10);
        List<FakeNetwork.Datagram> recorded = List.copyOf(network.captured);
        (hasSession ? snapshot : b).send(hasSession ? b : snapshot, "lost");
        network.deliverAll();
        recorded.stream().filter(datagram -> datagram.to().equals(a.address)).forEach(network::deliver);
        assertThat(snapshot.received).isEmpty();
        network.deliverAll();
        b.received.clear();
        assertConnected(snapshot);
    }

    /** The alleged sender gets one short report per second and ignores it. */
    @Test
    void replayedPacketsDoNotSimulateARevert() {
        a.send(b, "hello");
        a.send(c, "hello");
        network.deliverAll();
        List<FakeNetwork.Datagram> all = fromA(network.captured).toList();
        int before = network.captured.size();
        for (int i = 0; i < 100; i++) {
            network.now += TimeUnit.MILLISECONDS.toNanos(100);
            all.forEach(datagram ->
                    network.deliver(new FakeNetwork.Datagram(FakeNetwork.at(66), datagram.to(), datagram.packet())));
            network.deliverAll();
        }
        int after = network.captured.size();
        assertThat(network.types().subList(before, after)).hasSize(2 * 10).containsOnly("LAST");
        assertThat(network.captured.subList(before, after))
                .allMatch(datagram -> datagram.to().equals(a.address));
        b.received.clear();
        c.received.clear();
        assertConnected(a);
        assertThat(network.types().subList(after, network.captured.size())).containsOnly("MESSAGE");
    }

    /** Another holder of the mesh key can forge such a report. */
    @Test
    void forgedReportCostsOnlyANewHandshake() {
        a.send(b, "hello");
        network.deliverAll();
        b.received.clear();
        MeshKey key = MeshKey.ofText("key");
        long sequence = 1000;
        for (long highest :
                new long[] {Long.MIN_VALUE, 1, 1L << 50, SequenceReset.LIMIT - 1, SequenceReset.LIMIT, Long.MAX_VALUE
                }) {
            byte[] text = ByteBuffer.allocate(Long.BYTES).putLong(highest).array();
            SealedPacket.Header header =
                    new SealedPacket.Header(SealedPacket.Type.LAST, key, b.boot, a.boot, sequence++);
            byte[] packet = new SealedPacket().seal(header, key.packetKey(b.boot, a.boot), text);
            network.deliver(new FakeNetwork.Datagram(b.address, a.address, packet));
            network.deliverAll();
            assertConnected(a);
        }
    }
}
