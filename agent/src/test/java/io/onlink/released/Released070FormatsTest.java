package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.Statuses;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Report;
import io.onlink.feature.grants.TokenReport;
import io.onlink.feature.grants.TokenSummary;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantList;
import io.onlink.feature.grants.command.Holder;
import io.onlink.feature.report.ReportCodec;
import io.onlink.feature.report.SilentMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The current code reads what release 0.7.0 has stored and sent, and writes the same bytes. */
class Released070FormatsTest {
    private static final String TOKENS = "a20fd572 web-*,8cb9e07f job-*";

    @TempDir
    private Path directory;

    @Test
    void drainSurvivesUpgradeAndDowngrade() {
        List<String> drained =
                ListFile.drained(StateDirectory.of(Recorded070.STATE)).last();
        assertThat(drained).containsExactly("*", "web");

        ListFile.drained(StateDirectory.of(directory)).keepNow(drained);
        assertSameBytes("drained");
    }

    @Test
    void agentReportsTheStoredJoinTokens() {
        InstantSource clock = InstantSource.fixed(Instant.parse("2054-05-21T20:50:29Z"));
        assertThat(new TokenReport(Recorded070.STATE, clock).addTo(Map.of())).containsEntry(Report.TOKENS, TOKENS);

        List<TokenSummary> tokens = TokenReport.file(Recorded070.STATE).last();
        TokenReport.file(directory).keepNow(tokens);
        assertSameBytes("tokens");
    }

    @Test
    void authorityRemembersRevokedAndOutdatedGrants() throws Exception {
        GrantList list = new AuthorityDirectory(Recorded070.STATE).read();
        assertThat(list.valid()).map(Holder::name).containsExactly("h1");

        new AuthorityDirectory(directory).write(list);
        assertSameBytes("grants");
        assertSameBytes("ended");
    }

    @ParameterizedTest
    @CsvSource({"services, SINGLE", "restarted, PRESUMED"})
    void instancesOfAPeerKeepTheirRoles(String name, String roleOfQueue) throws IOException {
        byte[] signed = Files.readAllLines(Recorded070.WIRE.resolve("advertisements.txt")).stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> HexFormat.of().parseHex(line.substring(name.length() + 1)))
                .findAny()
                .orElseThrow();

        Advertisement decoded = AdvertisementCodec.decode(signed);

        assertThat(decoded.attachment().instances())
                .map(instance -> instance.service() + " " + instance.addresses() + " " + instance.role())
                .containsExactly(
                        "queue [10.42.2.8] " + roleOfQueue,
                        "shop [10.42.2.7] ALIAS",
                        "api [10.42.2.9] REPLICA",
                        "db [10.42.2.5] STANDBY",
                        "web [10.42.2.6] DRAINED");
        assertThat(AdvertisementCodec.encode(decoded))
                .isEqualTo(Arrays.copyOf(signed, signed.length - Identity.SIGNATURE_FIELD));
    }

    @Test
    void reportHasJoinTokensAndSettingsThatMayVary() throws IOException {
        byte[] sent = HexFormat.of()
                .parseHex(
                        Files.readString(Recorded070.WIRE.resolve("report.txt")).strip());

        Report report = new ReportCodec().decode(sent, 0).orElseThrow();

        assertThat(report.settings())
                .containsEntry(Report.TOKENS, TOKENS)
                .containsEntry("encrypt", "require")
                .containsEntry("bridge", "mybr0");
        assertThat(ReportCodec.encode(report)).isEqualTo(sent);
    }

    @Test
    void newHostLearnsOfASilentMember() throws IOException {
        SilentMembers members = new SilentMembers(new NodeName("h2"), 0);
        NodeStatus.Builder status = new NodeStatus.Builder(Statuses.A, true);

        members.hear(List.of(Files.readString(Recorded070.WIRE.resolve("silent.txt"))));
        members.describe(status);

        assertThat(status.build().problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.text()).contains("no route to h3"));
    }

    private void assertSameBytes(String file) {
        assertThat(directory.resolve(file)).hasSameBinaryContentAs(Recorded070.STATE.resolve(file));
    }
}
