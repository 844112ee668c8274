package io.onlink.feature.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.path.probe.Flows;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrafficWatchTest {
    private static final Ipv4 B = Ipv4.parse("192.0.2.2");

    private long sent;
    private int readings;
    private final TrafficWatch watch = new TrafficWatch(
            () -> {
                readings++;
                return Map.of(B, new GuardCounts.Traffic(0, 0, sent, 0));
            },
            () -> sent);

    private Flows send(int probes, int others) {
        sent += probes + others;
        return watch.read(sums -> sums.put(B, probes));
    }

    @Test
    void guardIsReadOnlyIfThereIsMoreThanProbes() {
        assertThat(send(3, 0).unanswered()).isEmpty();
        assertThat(readings).isZero();

        assertThat(send(1, 1).unanswered()).containsExactly(B);
        assertThat(send(2, 0).unanswered()).isEmpty();
        assertThat(readings).isEqualTo(1);
    }

    @Test
    void readingsAreFrequentOnlyAfterTrafficInASmallMesh() {
        send(0, 1);
        assertThat(watch.pause(100)).hasMillis(500);
        assertThat(watch.pause(5000)).hasSeconds(4);
        IntStream.range(0, 10).forEach(reading -> send(1, 0));
        assertThat(watch.pause(100)).hasSeconds(2);
    }
}
