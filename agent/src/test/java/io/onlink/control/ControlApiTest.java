package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.agent.Status;
import io.onlink.config.Config;
import io.onlink.config.ConfigReader;
import io.onlink.http.Response;
import io.onlink.mesh.PeerView;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ControlApiTest {
    private static final Status GOOD = new Status(true, true, 2, 2, 0, PeerView.EMPTY, 0, "", "", 0, true, Map.of());

    private final LoopWatchdog watchdog = new LoopWatchdog(Duration.ofSeconds(1));

    @Test
    void aHangingLoopFailsBothHealthPages() throws Exception {
        Config config = new ConfigReader().read(List.of("--subnet", "10.42.1.0/24"), Map.of());
        AgentMetrics metrics = new AgentMetrics("0", "0", 0);
        History history = new History(InstantSource.system());
        try (ControlApi api = new ControlApi(
                config, metrics, watchdog, new StatusPage(), history, CompletableFuture::new, CompletableFuture::new)) {
            assertThat(api.live()).isEqualTo(Response.text(200, "alive"));
            assertThat(api.ready(GOOD)).isEqualTo(Response.text(200, "ready"));
            assertThat(api.ready(Status.STARTING).status()).isEqualTo(503);
            while (watchdog.problem().isEmpty()) {
                watchdog.check();
            }
            assertThat(api.live()).isEqualTo(Response.text(503, watchdog.problem()));
            assertThat(api.ready(GOOD))
                    .isEqualTo(Response.lines(503, "not ready\nloop      " + watchdog.problem() + "\n" + GOOD.text()));
            watchdog.passed();
            assertThat(api.live().status()).isEqualTo(200);
        }
    }
}
