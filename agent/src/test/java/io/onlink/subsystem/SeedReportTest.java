package io.onlink.subsystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.agent.PassReport;
import io.onlink.agent.Reports;
import io.onlink.agent.Status;
import io.onlink.config.Seed;
import io.onlink.control.Statuses;
import io.onlink.inet.Ipv4;
import io.onlink.log.LogLines;
import io.onlink.mesh.PeerView;
import io.onlink.observe.history.ProblemLog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeedReportTest {
    private static final Ipv4 SELF = Ipv4.parse("172.31.7.2");

    private long now;
    private boolean joined;

    private SeedReport report(String... seeds) {
        return new SeedReport(
                List.of(seeds).stream().map(Seed::parse).toList(), SELF, () -> joined, () -> now, Statuses.history());
    }

    private static PassReport pass(boolean viewComplete, int alive) {
        Status status = new Status(true, viewComplete, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());
        return Reports.of("event", 1, null, status, new PassReport.Members(alive, 0, 0, 0), false, List.of());
    }

    @Test
    void silentSeedIsNamedWithTheUsualCauses() {
        SeedReport report = report("172.31.7.1", "172.31.7.2");
        report.afterPass(pass(false, 0));
        now = 10_500_000_000L;
        try (LogLines log = new LogLines(ProblemLog.class)) {
            report.warn();
            assertThat(log.taken())
                    .containsExactly(
                            "WARN no answer from 172.31.7.1:5114 for 10 s, so this host has not joined the mesh;"
                                    + " run 'onlink doctor' there, open the port (UDP and TCP) on the way, and compare the keys");
            report.afterPass(pass(true, 1));
            assertThat(log.taken()).singleElement().asString().startsWith("INFO resolved: no answer from");
        }
    }

    @Test
    void nothingIsReportedOnceAHostAnswers() {
        SeedReport report = report("172.31.7.1");
        report.afterPass(pass(false, 1));
        assertThat(Statuses.text(report)).isEmpty();
    }

    @Test
    void theFirstHostHasNoSeedToReport() {
        assertThat(Statuses.text(report())).isEmpty();
        assertThat(Statuses.text(report("172.31.7.2"))).isEmpty();
    }

    @Test
    void slowPassIsNoSilentSeed() {
        SeedReport report = report("172.31.7.1");
        joined = true;

        assertThat(Statuses.text(report)).isEmpty();
    }
}
