package io.onlink.base.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long SECOND = 1_000_000_000;

    /** The clock overflows during each test. */
    private long now = Long.MAX_VALUE - SECOND;

    private final Pace pace = new Pace(now);

    private List<Long> waits(int peers, int runs) {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < runs; i++) {
            long wait = Math.max(0, pace.until(now));
            millis.add(wait / 1_000_000);
            now += wait;
            pace.ran(peers, now);
        }
        return millis;
    }

    @Test
    void streamWaitsAfterABurstAndAQuietTimeAllowsAnother() {
        assertThat(waits(5000, 6)).containsExactly(0L, 0L, 0L, 0L, 3500L, 3500L);
        now += 3600 * SECOND;
        assertThat(waits(10_000, 6)).containsExactly(0L, 0L, 0L, 0L, 3500L, 3500L);
    }

    @Test
    void smallMeshNeverWaits() {
        long start = now;
        assertThat(waits(20, 100)).hasSize(100);
        assertThat(now).isEqualTo(start);
    }

    @Test
    void startWithoutPeersLeavesTheBurst() {
        assertThat(waits(0, 1)).containsExactly(0L);
        assertThat(waits(5000, 5)).containsExactly(0L, 0L, 0L, 0L, 3500L);
    }

    @Test
    void runsOutOfTurnLeaveNoDebt() {
        for (int i = 0; i < 100; i++) {
            pace.ran(5000, now);
        }
        assertThat(pace.until(now)).isEqualTo(7 * SECOND / 2);
    }
}
