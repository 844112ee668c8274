package io.onlink.cli.setup;

import static io.onlink.feature.access.Policies.PEERS;
import static io.onlink.feature.access.Policies.config;
import static io.onlink.feature.access.Policies.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.NodeStateFile;
import io.onlink.feature.access.DenialLog;
import io.onlink.feature.access.Flow;
import io.onlink.feature.access.LockOut;
import io.onlink.feature.access.Policies;
import io.onlink.feature.access.Senders;
import io.onlink.linux.Namespace;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockOutTest {
    private static final List<Flow> SSH = List.of(flow("10.42.4.0 10.42.1.1 tcp/22"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            access=count   | allow=none       | denied | would deny ops (10.42.4.0) to 10.42.1.1 tcp/22; to allow it, add allow+=ops:tcp/22@db-1
            access=count   | allow=ops:tcp/22 | denied |
            access=count   | allow=ops:tcp/22 | full   | is full
            access=count   | allow=none       | open   | would cut the open connection from ops
            allow=ops:all  | allow=ops:tcp/80 | open   | would cut the open connection from ops
            allow=ops:all  | allow=ops:tcp/22 | open   |
            allow=ops:all@db-1 | allow=ops:all@db-1 node-name=x | open | would cut
            access=count allow=guest:all | allow=none | nothing | change allow first
            allow=none     | allow=guest:all  | open   |
            allow=none     | allow=guest:all  | denied |
            allow=none     | allow=guest:all  | full   |
            """)
    void changeMustNotCutWhatWorks(String before, String after, String seen, String risk) throws ConfigException {
        List<String> risks = new LockOut(config(before), config(after), Policies.SUBNETS, Senders.of(PEERS))
                .risks(
                        new DenialLog(seen.equals("denied") ? SSH : List.of(), seen.equals("full")),
                        seen.equals("open") ? SSH : List.of());
        assertThat(risks).hasSize(risk == null ? 0 : 1).allMatch(text -> text.contains(risk));
    }

    @Test
    void longListSaysHowManyRulesItLeavesOut() throws ConfigException {
        List<Flow> open = IntStream.rangeClosed(1, 7)
                .mapToObj(port -> flow("10.42.4.0 10.42.1.1 tcp/" + port))
                .toList();
        LockOut check =
                new LockOut(config("access=count"), config("access=enforce"), Policies.SUBNETS, Senders.of(PEERS));
        assertThat(check.risks(new DenialLog(List.of(), false), open))
                .hasSize(6)
                .endsWith("further missing rules: 2");
    }

    @ParameterizedTest
    @CsvSource({"auto, 10.42.1.0/24", "10.42.1.0/24, 10.42.9.0/24"})
    @Tag("netns")
    void denialInTheKernelCountsForThePresentSubnet(String subnet, String stored, @TempDir Path directory)
            throws Exception {
        new NodeStateFile(directory, new NodeName("db-1")).keep(1, 1, List.of(Prefix.parse(stored)));
        String host = "lan=none subnet=" + subnet + " state-dir=" + directory + " run-dir=" + directory;
        Namespace.inside(() -> {
            assertThat(Risks.lockOut(config(host), config(host + " allow=ops:all")))
                    .as("enforce needs no table")
                    .isEmpty();
            Policies.install(config("access=count"), PEERS);
            Namespace.run("nft add element inet onlink-access denied-ports4 { 10.42.4.0 . 10.42.1.1 . tcp . 22 }");
            assertThat(Risks.lockOut(config(host + " access=count"), config(host)))
                    .singleElement()
                    .asString()
                    .contains("would deny 10.42.4.0");
        });
    }

    @Test
    void countComesBeforeEnforce() throws ConfigException {
        List<String> risks = Risks.lockOut(config("access=off"), config("access=enforce"));
        assertThat(risks).singleElement().asString().endsWith("onlink set access=count");

        assertThat(Risks.lockOut(config("access=off"), config("access=count"))).isEmpty();
    }

    @Test
    void ruleIsRemovedInAnySpelling() throws ExitException {
        assertThat(Assignment.parse("allow-=10.42.4.2:TCP/22").applyTo(List.of("*:icmp", "10.42.4.2/32:tcp/22")))
                .containsExactly("*:icmp");
    }

    @Test
    @Tag("netns")
    void missingTableIsNoEvidence(@TempDir Path directory) throws Exception {
        Config counting = config("access=count state-dir=" + directory + " run-dir=" + directory);
        Namespace.inside(() -> {
            assertThat(Risks.lockOut(counting, config("access=enforce")))
                    .singleElement()
                    .asString()
                    .contains("counted nothing");
            Policies.install(counting, PEERS);
            assertThat(Risks.lockOut(counting, config("access=enforce"))).isEmpty();
        });
    }
}
