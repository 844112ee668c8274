package io.onlink.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.crypto.MeshKey;
import io.onlink.lab.Netns;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** These tests record gossip packets of the mesh and replay them to an agent. */
@Tag("netns")
@Timeout(600)
class ReplayIT {
    private static final int HELLO = 0;

    @TempDir
    private Path work;

    private AttackedMesh mesh;

    @BeforeEach
    void meet() throws Exception {
        mesh = new AttackedMesh(work);
        await().atMost(AttackedMesh.SOON).until(() -> mesh.messages(2, 1).size() >= 3);
    }

    @AfterEach
    void end() {
        mesh.close();
    }

    /** Sends the packets to host 1 from the attacker's address and returns the number of replies. */
    private int replay(List<PacketCapture.Packet> packets) throws Exception {
        return mesh.attack(() -> {
            try (AttackerSocket attacker = new AttackerSocket()) {
                for (PacketCapture.Packet packet : packets) {
                    attacker.send(packet.bytes());
                }
                return attacker.replies();
            }
        });
    }

    @Test
    void replaysAreRejectedBeforeAndAfterKeyChange() throws Exception {
        mesh.watch();
        replayInSession();
        replayAfterKeyChange();
        mesh.assertUnchanged();
    }

    private void replayInSession() throws Exception {
        List<PacketCapture.Packet> recorded = mesh.capture.between(2, 1);
        long before = mesh.refused("replay");
        assertThat(replay(recorded)).as("replies").isZero();
        awaitRefused(before + recorded.size(), "replay");
        takeAddressOfHost2();
        int spoofed = mesh.attack(() -> {
            try (AttackerSocket attacker = new AttackerSocket(new InetSocketAddress("172.31.7.2", 5114))) {
                for (PacketCapture.Packet packet : recorded) {
                    attacker.send(packet.bytes());
                }
                return attacker.replies();
            }
        });
        assertThat(spoofed).isZero();
        awaitRefused(before + 2L * recorded.size(), "replay");
    }

    /** Waits until host 1 has rejected at least {@code packets} packets in total for any of {@code reasons}. */
    private void awaitRefused(long packets, String... reasons) {
        await().atMost(AttackedMesh.SOON)
                .untilAsserted(() -> assertThat(mesh.refused(reasons)).isGreaterThanOrEqualTo(packets));
    }

    /** Lets the attacker's host send from the IP address of host 2, without answering ARP requests for that address. */
    private void takeAddressOfHost2() throws Exception {
        String mac =
                mesh.net.ip(1, "-br link show dev eth0").replaceAll("(?s).*?([0-9a-f]{2}(:[0-9a-f]{2}){5}).*", "$1");
        mesh.attack(() -> Files.writeString(Path.of("/proc/sys/net/ipv4/conf/all/arp_ignore"), "1"));
        mesh.net.ip(AttackedMesh.ATTACKER, "addr add 172.31.7.2/32 dev lo");
        mesh.net.ip(AttackedMesh.ATTACKER, "neigh replace 172.31.7.1 lladdr " + mac + " dev eth0 nud permanent");
    }

    @Test
    void replayDoesNotBringBackADepartedMember() throws Exception {
        List<PacketCapture.Packet> recorded = mesh.capture.between(2, 1);
        mesh.net.onlink(2, "leave");
        Netns.awaitEnd(mesh.agents[2], 0);
        mesh.net.awaitRoutes(1, "");
        assertThat(replay(recorded)).as("replies").isZero();
        assertThat(replay(mesh.capture.between(2, 1)))
                .as("replies to packets including the leave")
                .isZero();
        awaitRefused(2L * recorded.size(), "replay");
        assertThat(mesh.net.routes(1)).isEmpty();
        assertThat(mesh.metric(1, "onlink_members{state=\"alive\"}")).isZero();
    }

    private void replayAfterKeyChange() throws Exception {
        List<PacketCapture.Packet> recorded = mesh.capture.between(2, 1);
        String old = Files.readString(mesh.net.key());
        String fresh = Netns.run(Netns.LAUNCHER, "keygen");
        for (String keys : List.of(old + fresh, fresh + old, fresh)) {
            Netns.replaceKeys(mesh.net.key(), keys, "rw-------");
            await().atMost(AttackedMesh.SOON).until(() -> usesKeys(1, keys) && usesKeys(2, keys));
        }
        long unknown = mesh.refused("unknown_key");
        assertThat(replay(recorded)).as("replies").isZero();
        awaitRefused(unknown + recorded.size(), "unknown_key");
        assertThat(mesh.refused("unknown_key") - unknown).isEqualTo(recorded.size());
    }

    /**
     * Returns whether the agent on {@code host} has loaded the key file whose text is {@code keys}, one key per line.
     * Only the number of keys and the first key are compared.
     */
    private boolean usesKeys(int host, String keys) {
        String metrics = mesh.net.metrics(host);
        long shown = metrics.lines()
                .filter(line -> line.startsWith("onlink_gossip_key_info{"))
                .count();
        String first = MeshKey.parse(keys.lines().findFirst().orElse("")).fingerprint();
        return shown == keys.lines().count()
                && metrics.contains("onlink_gossip_key_info{fingerprint=\"" + first + "\",index=\"0\"}");
    }

    @Test
    void replayToARestartedAgentIsRejected() throws Exception {
        List<PacketCapture.Packet> recorded = mesh.capture.between(2, 1);
        mesh.agents[1].destroyForcibly().waitFor();
        mesh.agents[2].destroyForcibly().waitFor();
        mesh.agents[1] = mesh.start(1);
        // The metrics are served before gossip listens. The first pass comes after that.
        String firstPass = "onlink_reconcile_duration_seconds_count{trigger=\"startup\"}";
        await().atMost(AttackedMesh.SOON).ignoreExceptions().until(() -> mesh.metric(1, firstPass) == 1);
        assertThat(recorded).anyMatch(packet -> packet.type() == HELLO);
        assertThat(replay(recorded)).as("replies").isZero();
        assertThat(replay(recorded)).as("replies to the second replay").isZero();
        awaitRefused(recorded.size(), "not_for_us", "mac", "rate", "replay");
        assertThat(mesh.metric(1, "onlink_gossip_sessions_total")).isZero();
        assertThat(mesh.metric(1, "onlink_members{state=\"alive\"}")).isZero();
    }
}
