package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ipv4;
import io.onlink.command.client.ControlClient;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.daemon.FeaturePages;
import io.onlink.daemon.RunControl;
import io.onlink.extension.LiveConfig;
import io.onlink.extension.Subsystem;
import io.onlink.feature.report.SeedReport;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlApiTest {
    private static final Status GOOD =
            new Status(true, true, 2, 2, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());

    private final LoopWatchdog watchdog = new LoopWatchdog(Duration.ofSeconds(1), true);

    @TempDir
    private Path state;

    private ControlApi api(Config config, AgentMetrics metrics, List<Subsystem> subsystems) {
        History history = Statuses.history();
        SeedReport seeds = new SeedReport(
                config,
                List.of(),
                Ipv4.ANY,
                Optional.empty(),
                new FactsFile(StateDirectory.of(state)),
                new SeedReport.Surroundings(place -> false, () -> 0),
                history);
        RunControl agent = new RunControl(new LiveConfig(config), new Version("0", "0"), new EventQueue());
        return new ControlApi(
                new LiveConfig(config),
                agent,
                subsystems,
                seeds,
                Optional.empty(),
                status -> FeaturePages.endpoints(new LiveConfig(config), Optional::empty, status),
                watchdog,
                metrics,
                history);
    }

    @Test
    void aHangingLoopFailsBothHealthPages() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet", "10.42.1.0/24"), Map.of());
        AgentMetrics metrics = new AgentMetrics("0", "0", 0);
        Subsystem loop = Statuses.loop(Status.STARTING, null);
        try (ControlApi api = api(config, metrics, List.of(loop))) {
            assertThat(api.live()).isEqualTo(Response.text(200, "alive"));
            assertThat(api.ready().status()).isEqualTo(503);
            loop.afterPass(Reports.of("event", 0, null, GOOD, new PassReport.Members(0, 0, 0, 0), false, List.of()));
            assertThat(api.ready()).isEqualTo(Response.text(200, "ready"));
            while (watchdog.problems().isEmpty()) {
                watchdog.check();
            }
            String hang = watchdog.problems().get(0).toString();
            assertThat(api.live()).isEqualTo(Response.text(503, hang));
            assertThat(api.ready())
                    .isEqualTo(Response.lines(503, "not ready\nloop      " + hang + "\n" + Statuses.text(GOOD)));
            watchdog.passed(LoopWatchdog.ROUTES);
            assertThat(api.live().status()).isEqualTo(200);
        }
    }

    @Test
    void scrapeCountsDropsAndReadsNoDetails() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet", "10.42.1.0/24"), Map.of());
        AgentMetrics metrics = new AgentMetrics("0", "0", 0);
        Subsystem dropping = new Subsystem() {
            @Override
            public void describe(NodeStatus.Builder to) {
                if (to.isThorough()) {
                    to.problem(Code.SETTINGS.error("the file was read"));
                }
                if (to.wantsDrops()) {
                    to.problem(Code.GUARD_DROPS.error("the packet guard drops packets"));
                }
            }
        };
        try (ControlApi api = api(config, metrics, List.of(dropping))) {
            assertThat(metrics.scrape("text/plain").lines().filter(line -> line.startsWith("onlink_problems")))
                    .containsExactly("onlink_problems{code=\"guard_drops\"} 1.0");
            assertThat(api.status().errors()).isEqualTo(2);
        }
    }

    @Test
    void usersGetOnlyThePagesOfSevenCommands(@TempDir Path run) throws Exception {
        Config config =
                FreshHost.reader().read(List.of("--subnet=10.42.1.0/24", "--http=off", "--run-dir=" + run), Map.of());
        AgentMetrics metrics = new AgentMetrics("0", "0", 0);
        try (ControlApi api = api(config, metrics, List.of())) {
            api.open();
            ControlClient user = new ControlClient(config.location().usersSocket());

            assertThat(user.request("GET", "/v1/status").status()).isEqualTo(200);
            assertThat(user.request("POST", "/v1/restart").status()).isEqualTo(404);
            assertThat(user.request("GET", "/v1/mesh")
                            .body()
                            .strip()
                            .split("Available: ", 2)[1]
                            .split(", "))
                    .allMatch(page -> page.matches("GET /v1/(status|table|watch|check|members|services|paths|ping|ip"
                            + "|mesh-settings)\\b.*"));
        }
    }
}
