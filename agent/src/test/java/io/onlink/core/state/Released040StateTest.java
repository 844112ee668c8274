package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.feature.grants.Authority;
import io.onlink.released.Recorded;
import io.onlink.released.Recorded040;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads what 0.4.0 has added to the state directory, and writes the same bytes. {@code ReleasedFactsTest} checks the hashes in {@code facts}. */
class Released040StateTest {
    private static final StateDirectory STATE = StateDirectory.of(Recorded040.STATE);

    @TempDir
    private Path directory;

    @Test
    void peerBehindNatKeepsBothAddresses() {
        List<Advertisement> peers = PeerCacheFile.read(STATE.path());
        assertThat(peers)
                .filteredOn(Advertisement::hasPlaceholder)
                .extracting(peer -> peer.name() + " " + peer.nodeIp() + " " + peer.privateIp())
                .containsExactly("h5 198.19.130.16 192.168.1.5");
    }

    @Test
    void shortLivedPeerStaysShortLived() {
        assertThat(PeerCacheFile.read(STATE.path()))
                .filteredOn(Advertisement::isEphemeral)
                .extracting(peer -> peer.name().text())
                .containsExactly("h3");
    }

    @Test
    void placeholderOfKnownHostIsRecognized() {
        assertThat(roundTrip("nodes", ListFile.nodes(STATE)))
                .filteredOn(node -> node.address().isEmpty())
                .extracting(node -> node.name() + " " + node.nodeIp())
                .containsExactly("h5 198.19.130.16");
    }

    @Test
    void formerHostsAreRead() {
        assertThat(roundTrip("former", ListFile.former(STATE)))
                .extracting(host -> host.node().name() + " " + host.node().since() + " " + host.lostAt())
                .containsExactly("h3 1798698377 1798698388", "h4 1798698377 1798698389");
    }

    @Test
    void forgettingIsStillApproved() throws IOException {
        Authority authority = Recorded040.authority();
        assertThat(roundTrip("forgotten", ListFile.forgotten(STATE)))
                .allMatch(run -> authority.approves(run.statement(), run.approval()))
                .extracting(run -> run.number() + " " + run.names())
                .containsExactly("1 [h4]");
    }

    @Test
    void factsAreRead() throws IOException {
        FactsFile facts = new FactsFile(STATE);
        assertThat(facts.get(Fact.CARD)).containsExactly("eth0");
        assertThat(facts.publicIp(Recorded.nodeIp(1))).contains(Ipv4.parse("203.0.113.1"));
        assertThat(facts.get(Fact.SEED)).containsExactly("198.51.100.2:6114");
        assertThat(facts.get(Fact.ALONE)).containsExactly("no seed answers");
        FactsFile copy = new FactsFile(StateDirectory.of(directory));
        for (Fact fact :
                List.of(Fact.CARD, Fact.MACHINE, Fact.LEFT, Fact.PUBLIC_IP, Fact.SEED, Fact.NEW_KEY, Fact.ALONE)) {
            copy.write(fact, facts.get(fact));
        }
        assertThat(directory.resolve("facts"))
                .hasSameBinaryContentAs(STATE.path().resolve("facts"));
    }

    @Test
    void renamedHostFindsItsNextKey() throws IOException {
        for (String name : List.of("node-key", "node-key-next")) {
            Files.copy(STATE.path().resolve(name), directory.resolve(name));
        }
        NodeKeyPair next = NodeKeyFile.readOrCreate(StateDirectory.of(directory), "renamed");
        assertThat(next.key().fingerprint()).isEqualTo("a929396d2b097d8e95b33ea0538d0e");
        // The file becomes node-key by a rename, so it has the same format.
        NodeKeyFile.write(directory, "renamed", next);
        assertThat(directory.resolve("node-key"))
                .hasSameBinaryContentAs(STATE.path().resolve("node-key-next"));
    }

    private static <T> List<T> roundTrip(String name, ListFile<T> file) {
        assertThat(STATE.path().resolve(name)).hasBinaryContent(ListFile.encode(name, file.last()));
        return file.last();
    }
}
