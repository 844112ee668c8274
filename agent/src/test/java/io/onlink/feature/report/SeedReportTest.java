package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import io.onlink.observe.history.ProblemLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedReportTest {
    private static final Ipv4 SELF = Ipv4.parse("172.31.7.2");

    @TempDir
    Path state;

    private long now;
    private boolean joined;
    private boolean open;
    private Map<String, String> environment = Map.of();
    private long overload;

    private final class Gossip implements Membership {
        @Override
        public void start() {}

        @Override
        public void advertise(Advertisement self) {}

        @Override
        public Set<Ipv4> seeds() {
            return Set.of();
        }

        @Override
        public List<Contact> places() {
            return List.of(new Contact(Ipv4.parse("172.31.7.9"), 5114, 0));
        }

        @Override
        public boolean hasJoined() {
            return joined;
        }

        @Override
        public boolean isAlone() {
            return !joined;
        }

        @Override
        public long overloadDelay() {
            return overload;
        }

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }

    @Test
    void hostAtHomeNamesItsRouterFirst() throws Exception {
        environment = Map.of("ONLINK_PUBLIC_IP", "shared", "ONLINK_WIREGUARD", "auto", "ONLINK_RELAY", "auto");
        SeedReport report = report("172.31.7.9");
        open = true;
        now = 10_500_000_000L;
        report.check();
        assertThat(Statuses.text(report)).contains("is open").doesNotContain("router");

        report.afterPass(pass(true, 1));
        report.afterPass(pass(true, 0));
        now *= 2;
        report.check();
        assertThat(Statuses.text(report)).contains("is open; if this host's router has got a new address, restart");
    }

    private SeedReport report(String... seeds) throws ConfigException {
        Config config = FreshHost.reader()
                .read(List.of("--config=/dev/null", "--node-name=a", "--subnet=10.42.1.0/24"), environment);
        SeedReport report = new SeedReport(
                config,
                Stream.of(seeds).map(Seed::parse).toList(),
                SELF,
                Optional.empty(),
                facts(),
                new SeedReport.Surroundings(place -> open, () -> now),
                Statuses.history());
        // The tests run its checks themselves.
        report.close();
        report.start(null, new Gossip());
        return report;
    }

    private FactsFile facts() {
        return new FactsFile(StateDirectory.of(state));
    }

    private static PassReport pass(boolean viewComplete, int alive) {
        Status status = new Status(true, viewComplete, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());
        return Reports.of("event", 1, null, status, new PassReport.Members(alive, 0, 0, 0), false, List.of());
    }

    @Test
    void silentSeedIsNamedWithTheUsualCauses() throws Exception {
        SeedReport report = report("172.31.7.1", "172.31.7.2");
        report.afterPass(pass(false, 0));
        now = 10_500_000_000L;
        try (LogLines log = new LogLines(ProblemLog.class)) {
            report.check();
            assertThat(log.taken())
                    .containsExactly(
                            "WARN no answer from 172.31.7.1:5114 for 10 s, so this host has not joined the mesh;"
                                    + " 'onlink doctor' there checks the agent and the firewall."
                                    + " 'onlink status' here has more advice");
            assertThat(Statuses.text(report))
                    .contains("firewall. If the seeds are gone, run " + Problem.invite(SELF) + " on a member");
            report.afterPass(pass(true, 1));
            report.check();
            assertThat(log.taken()).singleElement().asString().startsWith("INFO resolved: no answer from");
        }
    }

    @Test
    void nothingIsReportedOnceAHostAnswers() throws Exception {
        SeedReport report = report("172.31.7.1");
        report.afterPass(pass(false, 1));
        assertThat(Statuses.text(report)).isEmpty();
    }

    @Test
    void theFirstHostHasNoSeedToReport() throws Exception {
        assertThat(Statuses.text(report())).isEmpty();
        assertThat(Statuses.text(report("172.31.7.2"))).isEmpty();
    }

    @Test
    void slowPassIsNoSilentSeed() throws Exception {
        SeedReport report = report("172.31.7.1");
        joined = true;

        assertThat(Statuses.text(report)).isEmpty();
    }

    @Test
    void openPortWithoutAnswerSaysHowToFindTheCause() throws Exception {
        facts().write(FactsFile.Fact.SEED, List.of("172.31.7.9"));
        SeedReport report = report();
        report.afterPass(pass(true, 0));
        open = true;
        now = 10_500_000_000L;
        report.check();
        assertThat(Statuses.text(report))
                .contains("172.31.7.9:5114, although its TCP port is open; compare the keys")
                .doesNotContain("retired");
        assertThat(facts().get(FactsFile.Fact.ALONE)).singleElement().asString().contains("keys differ");

        joined = true;
        report.afterPass(pass(true, 1));
        report.check();
        assertThat(Statuses.text(report)).isEmpty();
        assertThat(facts().get(FactsFile.Fact.ALONE)).isEmpty();
        assertThat(facts().get(FactsFile.Fact.SEED)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "172.31.7.1, 172.31.7.1, 1",
        "172.31.7.2, 172.31.7.1, 0",
        "172.31.7.3, 172.31.7.1, 0",
        "172.31.7.9, 172.31.7.1, 1",
        "seed.example, 172.31.7.3, 0",
        "a, 127.0.1.1, 0"
    })
    void seedsWithoutAMemberGetANote(String seed, String resolved, int notes) {
        StaleSeeds stale =
                new StaleSeeds(List.of(Seed.parse(seed)), Claims.one("a " + SELF), () -> Set.of(Ipv4.parse(resolved)));
        List<Advertisement> members = Claims.of("b 172.31.7.3");
        stale.afterPass(Reports.of(
                pass(true, 1).status(),
                new PassReport.News(members, members, List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of())));
        assertThat(Statuses.of(stale).problems()).hasSize(notes).allMatch(Problem::isNote);
    }

    @Test
    void overloadedAgentNamesItsOverloadFirst() throws Exception {
        overload = 1;
        assertThat(Statuses.text(report("172.31.7.1")))
                .contains("not joined the mesh; this agent gets too little CPU time");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0 | compare the keys in the line 'gossip' of 'onlink status' on both hosts | If they are equal
            1 | this agent gets too little CPU time, so wait, and see 'top'            | Otherwise compare the keys
            """)
    void logHasOnlyTheFirstStepOfTheAdvice(long delay, String first, String next) throws Exception {
        overload = delay;
        SeedReport report = report("172.31.7.9");
        open = true;
        now = 10_500_000_000L;
        try (LogLines log = new LogLines(ProblemLog.class)) {
            report.check();
            assertThat(log.taken())
                    .singleElement()
                    .asString()
                    .endsWith("is open; " + first + ". 'onlink status' here has more advice");
        }
        assertThat(Statuses.text(report)).contains("is open; " + first + ". " + next);
    }

    /** From such a seed, this host's private address may lead to another machine. */
    @ParameterizedTest
    @CsvSource({"198.51.100.11", "seed.example"})
    void adviceSendsNoKeyToAnUncertainAddress(String seed) throws Exception {
        assertThat(Statuses.text(report(seed))).contains("root@HOST").doesNotContain("root@" + SELF);
    }
}
