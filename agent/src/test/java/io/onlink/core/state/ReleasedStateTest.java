package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.Removal;
import io.onlink.feature.grants.Authority;
import io.onlink.released.Recorded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads the state directory of 0.3.0, and writes the same bytes again.
 * {@code ReleasedNotesTest} reads its file {@code before}.
 */
class ReleasedStateTest {
    @TempDir
    private Path directory;

    @Test
    void peersAreRead() {
        List<Advertisement> peers = PeerCacheFile.read(Recorded.STATE);
        assertThat(peers)
                .extracting(peer -> peer.name() + " " + peer.nodeIp() + " " + peer.subnets())
                .containsExactly(
                        "h2 198.51.100.2 [10.42.2.0/24, fd42:0:0:2::/64]",
                        "h3 198.51.100.3 [10.42.3.0/24, fd42:0:0:3::/64]");
    }

    @Test
    void rejoinAddressesAreRead() {
        Path file = Recorded.STATE.resolve("places");
        List<Contact> addresses = RejoinFile.read(Recorded.STATE);
        assertThat(addresses)
                .isEqualTo(Stream.of(2, 3, 4)
                        .map(host -> new Contact(Recorded.nodeIp(host), 5114, 0))
                        .toList());
        assertThat(file).hasBinaryContent(RejoinFile.encode(addresses));
    }

    @Test
    void generationAndSeniorityAreRead() {
        NodeName name = new NodeName("h1");
        NodeStateFile state = new NodeStateFile(Recorded.STATE, name);
        List<Prefix> subnets = List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("fd42:0:0:1::/64"));
        assertThat(state.nextGeneration()).isEqualTo(2);
        assertThat(state.subnets()).isEqualTo(subnets);
        assertThat(state.seniority(subnets)).isEqualTo(1);
        new NodeStateFile(directory, name).keep(1, 1, subnets);
        List.of("generation", "seniority", "seniority6").forEach(this::assertWrittenAlike);
    }

    @Test
    void nodeKeyIsRead() throws IOException {
        assertThat(Recorded.nodeKey().key().fingerprint()).isEqualTo("9cd5aa9c553324b649486ddece281d");
        NodeKeyFile.write(directory, "h1", Recorded.nodeKey());
        assertWrittenAlike("node-key");
    }

    @Test
    void rotatedKeyReplacesThatOfTheKeyFile() throws IOException {
        Keyring file = Keyring.of(List.of(
                MeshKey.parse(Files.readString(Recorded.STATE.resolve("key")).strip())));
        StoredKeys keys = StoredKeys.read(Recorded.STATE);
        assertThat(keys.over(file).fingerprints()).containsExactly("f3f67cb8");
        assertThat(keys.retired(file)).containsExactly("28b36092", "a872632d");
        keys.write(directory);
        assertWrittenAlike("keys");
    }

    @Test
    void knownHostsAreRead() {
        assertThat(roundTrip("nodes", ListFile.nodes(StateDirectory.of(Recorded.STATE))))
                .extracting(node -> node.name() + " " + node.key().orElseThrow().fingerprint())
                .containsExactly(
                        "h2 72216414dbf3dfa10be3a1f81513d5",
                        "h3 f5a7f537108781ca9ab49f5e8187ce",
                        "h4 6fb14d13675b69f4aece7463890107");
    }

    @Test
    void removalIsStillApproved() throws IOException {
        Authority authority = Recorded.authority();
        assertThat(roundTrip("removed", ListFile.removed(StateDirectory.of(Recorded.STATE))))
                .allMatch(removal -> authority.approves(Removal.statement(removal.node()), removal.approval()))
                .extracting(removal -> removal.node().name().text())
                .containsExactly("h5");
    }

    @Test
    void deadHostsAreRead() {
        assertThat(roundTrip("dead", ListFile.dead(StateDirectory.of(Recorded.STATE))))
                .containsExactly(
                        new DeadHost(new NodeName("h4"), Recorded.nodeIp(4), 0, Instant.ofEpochSecond(1798436707)));
    }

    /** An agent stored -1 as the port of a host that had not advertised one. */
    @Test
    void deadHostWithoutAPortIsRead() {
        assertThat(DeadHost.parse("b 192.0.2.2 -1 1769860800").httpPort()).isEqualTo(-1);
    }

    @Test
    void subnetsAreRead() {
        assertThat(roundTrip("subnets", ListFile.subnets(StateDirectory.of(Recorded.STATE))))
                .contains(Prefix.parse("10.42.4.0/24"), Prefix.parse("fd42:0:0:4::/64"));
    }

    @Test
    void fingerprintsAreRead() {
        assertThat(roundTrip("fingerprints", ListFile.fingerprints(StateDirectory.of(Recorded.STATE))))
                .containsExactly("28b36092", "a872632d", "f3f67cb8");
    }

    private static <T> List<T> roundTrip(String name, ListFile<T> file) {

        assertThat(Recorded.STATE.resolve(name)).hasBinaryContent(ListFile.encode(name, file.last()));
        return file.last();
    }

    private void assertWrittenAlike(String name) {
        assertThat(directory.resolve(name)).hasSameBinaryContentAs(Recorded.STATE.resolve(name));
    }
}
