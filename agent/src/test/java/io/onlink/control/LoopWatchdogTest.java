package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.FreshHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopWatchdogTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 30, 3600})
    void onlyAHangingLoopIsReported(int resync) {
        LoopWatchdog watchdog = new LoopWatchdog(Duration.ofSeconds(resync), true);
        pass(watchdog, 3 * resync + 115);
        assertThat(watchdog.problems()).isEmpty();
        pass(watchdog, 10);
        assertThat(watchdog.problems())
                .singleElement()
                .asString()
                .startsWith("the route loop hangs: no pass for ")
                .endsWith(" s; restart the agent (a restart changes no route): systemctl restart onlink");
        watchdog.passed(LoopWatchdog.ROUTES);
        assertThat(watchdog.problems()).isEmpty();
    }

    @Test
    void anotherThreadIsWatchedOnceItHasRun() {
        LoopWatchdog watchdog = new LoopWatchdog(Duration.ofSeconds(30), true);
        watchdog.passed("the encryption thread");
        pass(watchdog, 215);
        watchdog.passed(LoopWatchdog.ROUTES);
        assertThat(watchdog.problems()).singleElement().asString().startsWith("the encryption thread hangs");
    }

    private static void pass(LoopWatchdog watchdog, int seconds) {
        for (int i = 0; i < seconds / LoopWatchdog.CHECK_SECONDS; i++) {
            watchdog.check();
        }
    }

    @Test
    void statusAndAlertAgreeOnWhenTheLoopHangs() throws Exception {
        LoopWatchdog usual = new LoopWatchdog(
                FreshHost.reader()
                        .read(List.of("--subnet=10.42.1.0/24"), Map.of())
                        .resync(),
                false);
        int tolerated = 0;
        for (usual.check(); usual.problems().isEmpty(); usual.check()) {
            tolerated += LoopWatchdog.CHECK_SECONDS;
        }
        assertThat(Path.of("../grafana/alerts/onlink.rules.yml"))
                .content()
                .contains("onlink_reconcile_last_success_age_seconds > " + tolerated + " ");
    }
}
