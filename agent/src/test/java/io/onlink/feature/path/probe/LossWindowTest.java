package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LossWindowTest {
    private static boolean isLossyAfter(int lost) {
        LossWindow window = new LossWindow();
        for (int i = 0; i < LossWindow.SIZE; i++) {
            if (i < lost) {
                window.lost(Packet.SMALL);
            } else {
                window.answered(new PendingProbes.Probe(i, Packet.SMALL, 0, false));
            }
        }
        return window.isLossy();
    }

    @Test
    void statusAndAlertCallTheSameLossLossy() throws IOException {
        double ofAlert = Pattern.compile("avg_over_time\\(onlink_peer_probe_loss_ratio\\[5m]\\) > ([0-9.]+)")
                .matcher(Files.readString(Path.of("../grafana/alerts/onlink.rules.yml")))
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .findFirst()
                .orElseThrow();
        for (int lost = 0; lost <= LossWindow.SIZE; lost++) {
            assertThat(isLossyAfter(lost)).as("%d lost", lost).isEqualTo((double) lost / LossWindow.SIZE > ofAlert);
        }
    }
}
