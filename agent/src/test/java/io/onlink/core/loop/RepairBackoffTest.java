package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepairBackoffTest {
    private final RepairBackoff spacing = new RepairBackoff();

    private static long ms(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    @Test
    void theFirstNotificationIsNotDelayed() {
        assertThat(spacing.pause(ms(0))).isZero();
        assertThat(spacing.after(false, ms(1), ms(1000))).isFalse();
        assertThat(spacing.pause(ms(1020))).isZero();
    }

    @Test
    void repeatedRepairsSlowDown() {
        List<Long> pauses = new ArrayList<>();
        int named = 0;
        long now = 0;
        for (int i = 0; i < 9; i++) {
            named += spacing.after(true, ms(1), now) ? 1 : 0;
            pauses.add(spacing.pause(now) / 1_000_000);
            now += spacing.pause(now);
        }
        assertThat(pauses).containsExactly(20L, 40L, 80L, 160L, 320L, 640L, 1000L, 1000L, 1000L);
        assertThat(named).isEqualTo(1);
    }

    @Test
    void repairsAreFastAgainAfterAQuietTime() {
        spacing.after(true, ms(1), ms(0));
        spacing.after(true, ms(1), ms(10));
        spacing.after(true, ms(1), ms(6000));
        assertThat(spacing.pause(ms(6000))).isEqualTo(ms(20));
    }

    @Test
    void passesUseAFifthOfTheTime() {
        spacing.after(false, ms(50), ms(1000));
        assertThat(spacing.pause(ms(1000))).isEqualTo(ms(200));
    }

    @Test
    void slowPassesDelayRepairsFiveSecondsAtMost() {
        spacing.after(false, ms(30_000), ms(31_000));
        assertThat(spacing.pause(ms(31_000))).isEqualTo(ms(5000));
    }
}
