package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.LoopbackMesh;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.PlainSettings;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** These tests check how mesh members handle invalid packets, unknown keys, and addresses that they cannot bind. */
class HostileMembershipTest extends LoopbackMesh {
    @Test
    void garbageIsCountedAndIgnored() throws Exception {
        threeNodes();
        Node target = nodes.get(0);
        long before = Node.rejected(target.sockets.counters());
        Random random = new Random(42);
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = 0; i < 200; i++) {
                byte[] junk = junk(random, i);
                socket.send(new DatagramPacket(junk, junk.length, Sockets.address(target.self.nodeIp(), port)));
            }
        }
        for (int i = 0; i < 20; i++) {
            try (Socket socket = new Socket("127.0.1.1", port);
                    OutputStream out = socket.getOutputStream()) {
                out.write(junk(random, i));
            } catch (IOException closed) {
                assertThat(closed).isNotNull();
            }
        }
        eventually().until(() -> Node.rejected(target.sockets.counters()) >= before + 150);
        assertThat(target.names()).containsExactly("n2", "n3");
        Node late = start(4, Node.seed(1, port));
        eventually().untilAsserted(() -> assertThat(late.names()).containsExactly("n1", "n2", "n3"));
    }

    /** Returns random bytes. If {@code i} is odd, they start with a gossip header that has the id of the mesh's key. */
    private static byte[] junk(Random random, int i) {
        byte[] junk = new byte[50 + random.nextInt(300)];
        random.nextBytes(junk);
        if (i % 2 == 1) {
            ByteBuffer.wrap(junk)
                    .put((byte) (0x10 + i / 2 % 4))
                    .putInt(Node.KEYRING.keys().get(0).id());
        }
        return junk;
    }

    @Test
    void garbageFromAMemberIsCountedAndIgnored() throws MembershipException {
        threeNodes();
        Node target = nodes.get(0);
        Transport member = new Transport(Node.settings(Node.claim(8, 88, 1, port)), new GossipStats(), frame -> {});
        member.open();
        Contact to = new Contact(target.self.nodeIp(), port, target.self.boot());
        member.send(to, Frame.oneWay(FrameType.MEMBERSHIP, new byte[1]), error -> {});
        eventually().until(() -> member.stats.sessions.sum() == 1);
        try {
            Random random = new Random(42);
            for (int i = 0; i < 400; i++) {
                byte[] junk = new byte[random.nextInt(300)];
                random.nextBytes(junk);
                member.send(to, Frame.oneWay(FrameType.MEMBERSHIP, junk), error -> {});
            }
            eventually().until(() -> target.sockets.counters().refused().get(RejectReason.CONTENT) > 20);
            assertThat(target.names()).containsExactly("n2", "n3");
        } finally {
            member.close();
        }
        Node late = start(4, Node.seed(1, port));
        eventually().untilAsserted(() -> assertThat(late.names()).containsExactly("n1", "n2", "n3"));
    }

    @Test
    void keyRotationDoesNotDisturbMembers() throws MembershipException {
        threeNodes();
        eventually().until(() -> nodes.stream().allMatch(node -> node.gossip.complete()));
        MeshKey old = Node.KEYRING.keys().get(0);
        MeshKey fresh = Node.newKeyring().keys().get(0);
        nodes.forEach(node -> node.reports.clear());
        for (List<MeshKey> step : List.of(List.of(old, fresh), List.of(fresh, old), List.of(fresh))) {
            for (Node node : nodes) {
                long before = node.sockets.counters().datagramsReceived();
                node.sockets.keyring(Keyring.of(step));
                eventually().until(() -> node.sockets.counters().datagramsReceived() > before + 1);
            }
        }
        for (Node node : nodes) {
            assertThat(node.reports).isEmpty();
            assertThat(node.sockets.counters().refused()).containsEntry(RejectReason.UNKNOWN_KEY, 0L);
        }
    }

    @Test
    void memberWithAnOldKeyIsReported() throws MembershipException {
        threeNodes();
        Keyring fresh = Node.newKeyring();
        nodes.get(0).sockets.keyring(fresh);
        nodes.get(1).sockets.keyring(fresh);
        eventually()
                .untilAsserted(() -> assertThat(nodes.get(0).sockets.counters().unknownKeys())
                        .containsKey("127.0.1.3"));
    }

    /**
     * Under systemd, changing the mesh's shared key restarts the agent. The new process must report a seed (bootstrap
     * peer) that still uses the old key, even though the process has never completed a handshake with that seed.
     */
    @Test
    void seedWithOldKeyIsReportedAfterRestart() throws MembershipException {
        start(1, Node.seed(2, port));
        Node restarted = start(Node.newKeyring(), 2, Node.seed(1, port));
        eventually()
                .untilAsserted(() ->
                        assertThat(restarted.sockets.counters().unknownKeys()).containsOnlyKeys("127.0.1.1"));
    }

    @Test
    void memberKnownOnlyThroughOthersIsReported() throws MembershipException {
        MeshKey old = Node.KEYRING.keys().get(0);
        MeshKey fresh = Node.newKeyring().keys().get(0);
        start(Keyring.of(List.of(old, fresh)), 1);
        start(Keyring.of(List.of(fresh, old)), 3, Node.seed(1, port));
        Node restarted = start(Keyring.of(List.of(fresh)), 2, Node.seed(3, port));
        eventually()
                .untilAsserted(() ->
                        assertThat(restarted.sockets.counters().unknownKeys()).containsOnlyKeys("127.0.1.1"));
    }

    @Test
    void newHostWithAnotherKeyIsReported() throws MembershipException {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger("io.onlink.core.gossip");
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        try {
            start(1, Node.seed(1, port));
            Keyring wrong = Node.newKeyring();
            start(wrong, 2, Node.seed(1, port));
            String key = wrong.keys().get(0).fingerprint();
            eventually()
                    .untilAsserted(() -> assertThat(List.copyOf(log.list))
                            .extracting(ILoggingEvent::getFormattedMessage)
                            .anyMatch(line -> line.startsWith("unknown host 127.0.1.2 uses key " + key)));
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void portInUseIsReported() throws MembershipException {
        start(1);
        assertThatThrownBy(() -> Node.started(Node.claim(1, 5, 1, port)))
                .isInstanceOf(MembershipException.class)
                .hasMessageContaining("TCP port " + port + " of 127.0.1.1 is in use")
                .hasMessageContaining("choose another --gossip-port");
    }

    @Test
    void addressOfAnotherHostIsReported() {
        Advertisement self = Node.claim(1, 5, 1, port);
        GossipSettings settings = PlainSettings.of(Ipv4.parse("192.0.2.1"), port, List.of(), self, Node.KEYRING);
        GossipSockets sockets = new GossipSockets(settings);
        assertThatThrownBy(() -> sockets.open(new GossipIo.Receiver() {
                    @Override
                    public void message(Contact from, Message message) {}
                }))
                .isInstanceOf(MembershipException.class)
                .hasMessageContaining("192.0.2.1: this host does not have that address");
    }
}
