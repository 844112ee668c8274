package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.cli.admin.Invitation;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StoredKeys;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantList;
import io.onlink.feature.grants.command.Holder;
import io.onlink.observe.history.History;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads what 0.8.0 has stored. {@code Released080TokensTest} reads its join tokens. */
class Released080StateTest {
    private static final Path STATE = Recorded080.STATE;

    private final StateDirectory recorded = StateDirectory.of(STATE);

    @Test
    void peersAndTheirAddressesAreRead() {
        assertThat(PeerCacheFile.read(STATE))
                .allMatch(peer -> peer.features().contains(Feature.BASELINE))
                .map(peer ->
                        peer.name() + " " + peer.nodeIp() + " " + peer.subnets().get(0))
                .containsExactly(
                        "h2 198.51.100.2 10.42.201.0/24",
                        "h3 198.51.100.3 10.42.202.0/24",
                        "h4 198.51.100.4 10.42.203.0/24",
                        "h5 198.19.168.54 10.42.204.0/24");
        assertThat(RejoinFile.read(STATE)).contains(new Contact(Recorded.nodeIp(2), 5114, 0));
    }

    @Test
    void ownClaimAndKeysAreRead() throws IOException {
        NodeStateFile state = new NodeStateFile(STATE, new NodeName("h1"));
        Keyring file = Keyring.of(
                List.of(MeshKey.parse(Files.readString(STATE.resolve("key")).strip())));

        assertThat(state.nextGeneration()).isEqualTo(2);
        assertThat(state.subnets()).isEqualTo(Recorded080.h1().subnets());
        assertThat(state.seniority(state.subnets())).isEqualTo(1);
        assertThat(Recorded080.h1().key()).contains(Recorded080.nodeKey().key());
        assertThat(StoredKeys.read(STATE).over(file).fingerprints()).containsExactly("a43c8fc8");
        assertThat(ListFile.fingerprints(recorded).last()).containsExactly("a43c8fc8", "c2343f16");
    }

    @Test
    void knownRemovedAndForgottenHostsAreRead() throws IOException {
        Authority authority = Recorded080.authority();

        assertThat(ListFile.nodes(recorded).last()).map(KnownNode::name).hasToString("[h2]");
        assertThat(ListFile.former(recorded).last())
                .map(host -> host.node().name())
                .hasToString("[h5, h4, h3]");
        assertThat(ListFile.removed(recorded).last())
                .allMatch(removal -> authority.approves(Removal.statement(removal.node()), removal.approval()))
                .map(removal -> removal.node().name())
                .hasToString("[h4]");
        assertThat(ListFile.forgotten(recorded).last())
                .allMatch(run -> authority.approves(run.statement(), run.approval()))
                .map(run -> run.number() + " " + run.names())
                .containsExactly("1 [h3]");
    }

    @Test
    void historyFactsAndNotesAreRead(@TempDir Path directory) throws IOException {
        History history = new History(InstantSource.system());
        history.keepIn(recorded);

        assertThat(history.entries())
                .map(event -> event.what() + " " + event.peer())
                .containsSubsequence("JOINED h2", "LEFT h5", "REMOVED h4", "MESH_KEY h1", "DIED h3");
        assertThat(new FactsFile(recorded).get(FactsFile.Fact.CARD)).containsExactly("eth0");
        assertThat(Recorded.notes(STATE, directory).hasMade("mybr0", OptionalInt.of(4)))
                .isTrue();
    }

    @Test
    void authorityRemembersItsGrantsAndARemovedGroup(@TempDir Path directory) throws Exception {
        GrantList list = new AuthorityDirectory(STATE).read();
        assertThat(list.valid()).map(Holder::name).contains("h1", "h2", "h3", "web-*", "job-*");

        new AuthorityDirectory(directory).write(list);
        assertThat(directory.resolve("grants")).hasSameBinaryContentAs(STATE.resolve("grants"));
        assertThat(directory.resolve("ended")).hasSameBinaryContentAs(STATE.resolve("ended"));
    }

    @Test
    void invitationIsRead() throws IOException {
        try (InputStream in = Files.newInputStream(STATE.resolve("invitation.txt"))) {
            Invitation invitation = Invitation.read(in);

            assertThat(invitation.settings())
                    .contains("node-name=h2", "names=false", "service-hosts=db@h*", "wireguard=auto", "relay=auto");
            assertThat(invitation.verified().orElseThrow().nodeKey())
                    .contains(invitation.extras().nodeKey().orElseThrow().key().fingerprint());
        }
    }
}
