package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.boot.EarlyWorkloads;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantList;
import io.onlink.feature.grants.command.Holder;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These tests read the files of release 0.6.0, and check that this version writes the same bytes. */
class Released060FormatsTest {
    private final StateDirectory recorded = StateDirectory.of(Recorded060.STATE);

    @TempDir
    private Path directory;

    @Test
    void reservedSubnetsSurviveAnUpgrade() {
        var reserved = ListFile.reserved(recorded).last();
        assertThat(reserved)
                .map(Object::toString)
                .containsExactly(
                        "h3 172.31.7.3 10.42.3.0/24",
                        "h3 172.31.7.3 fd42:0:0:300::/64",
                        "h2 172.31.7.2 10.42.2.0/24",
                        "h2 172.31.7.2 fd42:0:0:200::/64");

        ListFile.reserved(StateDirectory.of(directory)).keepNow(reserved);
        assertSameBytes("reserved");
    }

    @Test
    void bootAfterAnUpgradeConnectsTheWorkloads() throws Exception {
        EarlyWorkloads stored =
                EarlyWorkloads.read(Recorded060.STATE.toAbsolutePath()).orElseThrow();
        Config config = stored.config();
        assertThat(config.subnets()).containsExactly(Prefix.parse("10.42.1.0/24"), Prefix.parse("fd42:0:0:100::/64"));
        assertThat(config.overlay()).containsExactly(Prefix.parse("10.42.0.0/16"), Prefix.parse("fd42::/48"));
        assertThat(config.bridge()).contains("mybr0");
        assertThat(List.of(config.masquerade(), config.forwardRules(), config.ipForward(), config.dns()))
                .containsOnly(true);
        assertThat(stored.bridges()).isEqualTo(new ContainerBridges(List.of("backend"), List.of("docker0")));

        // The state file "workloads" holds settings and the names of container bridges. This test compares only the
        // settings, because finding the bridges needs a kernel. WorkloadEdgeTest covers the bridges.
        Dump noLinks = new Dump(List.of(), Table.EMPTY, Set.of(), false, false);
        assertThat(EarlyWorkloads.lines(config, config.subnets(), noLinks, Set.of(), List.of()))
                .isEqualTo(ListFile.workloads(recorded).last().stream()
                        .filter(line -> line.startsWith("--"))
                        .toList());
    }

    @Test
    void takeoverContinuesAfterAnUpgrade() throws IOException {
        FactsFile facts = new FactsFile(recorded);
        assertThat(facts.get(FactsFile.Fact.TAKEOVER)).containsExactly("tunl0");

        FactsFile copy = new FactsFile(StateDirectory.of(directory));
        for (FactsFile.Fact fact : List.of(FactsFile.Fact.CARD, FactsFile.Fact.MACHINE, FactsFile.Fact.TAKEOVER)) {
            copy.write(fact, facts.get(fact));
        }
        assertSameBytes("facts");
    }

    @Test
    void authorityRemembersWhatItHasGranted() throws Exception {
        GrantList list = new AuthorityDirectory(Recorded060.STATE).read();
        List<Holder> granted = list.valid();
        assertThat(granted)
                .map(holder -> holder.name() + " " + holder.addresses() + " " + holder.prefixes())
                .containsExactly(
                        "h1 [172.31.7.1, 198.19.77.34] [10.42.1.0/24, fd42:0:0:100::/64]",
                        "h2 [172.31.7.2, 198.19.125.116] [10.42.2.0/24, fd42:0:0:200::/64]",
                        "web-* [] [10.42.32.0/19, fd42:0:0:2000::/51]",
                        "h2 [172.31.7.2, 198.19.125.116] [10.42.2.0/24, 192.168.7.0/24, fd42:0:0:200::/64]");
        assertThat(granted.get(1).key()).isPresent().isEqualTo(granted.get(3).key());
        assertThat(granted.get(2).key()).isEmpty();

        new AuthorityDirectory(directory).write(list);
        assertSameBytes("grants");
    }

    private void assertSameBytes(String file) {
        assertThat(directory.resolve(file)).hasSameBinaryContentAs(Recorded060.STATE.resolve(file));
    }
}
