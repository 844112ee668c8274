package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LossWindowTest {
    private static boolean isLossyIf(IntPredicate isLost) {
        LossWindow window = new LossWindow();
        for (int i = 0; i < LossWindow.SIZE; i++) {
            if (isLost.test(i)) {
                window.lost(Packet.SMALL);
            } else {
                window.answered(new PendingProbes.Probe(i, Packet.SMALL, 0, false));
            }
        }
        return window.isLossy();
    }

    /** The losses are spread evenly. */
    private static boolean isLossyAfter(int lost) {
        return isLossyIf(i -> i * lost % LossWindow.SIZE < lost);
    }

    @Test
    void aShortOutageThatHasEndedLeavesNoLossyPath() {
        assertThat(isLossyIf(i -> i >= 10 && i < 20)).isFalse();
        assertThat(isLossyIf(i -> i >= 10 && i < 21 && i != 16))
                .as("the last probes of the outage time out after the first reply")
                .isFalse();
    }

    @Test
    void repeatedShortOutagesMakeAPathLossy() {
        assertThat(isLossyIf(i -> i % 14 < 3)).isTrue();
    }

    @Test
    void statusAndAlertCallTheSameLossLossy() throws IOException {
        double ofAlert = Pattern.compile("avg_over_time\\(onlink_peer_probe_loss_ratio\\[5m]\\) > ([0-9.]+)")
                .matcher(Files.readString(Path.of("../grafana/alerts/onlink.rules.yml")))
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .findFirst()
                .orElseThrow();
        // Higher losses have so few replies between them that the peer counts as silent.
        for (int lost = 0; lost <= LossWindow.SIZE * 9 / 10; lost++) {
            assertThat(isLossyAfter(lost)).as("%d lost", lost).isEqualTo((double) lost / LossWindow.SIZE > ofAlert);
        }
    }
}
