package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.Seeded;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetryScheduleTest {
    private static final long NOW = Duration.ofSeconds(1000).toNanos();
    private static final Duration RESYNC = Duration.ofSeconds(30);

    /** The delay after a pass, in milliseconds. */
    private static double wait(RetrySchedule schedule, boolean settled) {
        schedule.after(settled, Set.of(), NOW);
        return (schedule.next() - NOW) / 1e6;
    }

    @Test
    void theFirstPassIsDueAtOnce() {
        assertThat(new RetrySchedule(RESYNC, new Random(1), NOW).next()).isEqualTo(NOW);
    }

    @Test
    void resyncsAreSpreadAtRandom() {
        Seeded.cases(200, random -> {
            RetrySchedule schedule = new RetrySchedule(RESYNC, random, NOW);
            assertThat(wait(schedule, true)).isBetween(22_500.0, 30_000.0);
        });
    }

    @Test
    void retriesBackOffUpToTheResync() {
        Seeded.cases(200, random -> {
            RetrySchedule schedule = new RetrySchedule(RESYNC, random, NOW);
            for (double longest : new double[] {500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000}) {
                assertThat(wait(schedule, false)).isBetween(longest * 0.75, longest);
            }
        });
    }

    @Test
    void retriesNeverStop() {
        RetrySchedule schedule = new RetrySchedule(Duration.ofHours(1), new Random(1), NOW);
        for (int i = 0; i < 10_000; i++) {
            assertThat(wait(schedule, false)).isBetween(0.0, 3_600_000.0);
        }
        assertThat(wait(schedule, false)).isGreaterThan(2_000_000.0);
    }

    @Test
    void successResetsTheRetries() {
        RetrySchedule schedule = new RetrySchedule(RESYNC, new Random(1), NOW);
        for (int i = 0; i < 9; i++) {
            wait(schedule, false);
        }
        wait(schedule, true);
        assertThat(wait(schedule, false)).isLessThanOrEqualTo(500.0);
    }

    @Test
    void aNewGoalResetsTheRetries() {
        RetrySchedule schedule = new RetrySchedule(RESYNC, new Random(1), NOW);
        for (int i = 0; i < 9; i++) {
            schedule.wants("b");
            wait(schedule, false);
        }
        schedule.wants("b");
        assertThat(wait(schedule, false)).isGreaterThan(20_000.0);
        schedule.wants("b and c");
        assertThat(wait(schedule, false)).isLessThanOrEqualTo(500.0);
    }

    @Test
    void anUnreadableKernelIsRetriedEveryEightSeconds() {
        RetrySchedule schedule = new RetrySchedule(RESYNC, new Random(1), NOW);
        for (int i = 0; i < 9; i++) {
            wait(schedule, false);
        }
        for (double longest : new double[] {500, 1000, 2000, 4000, 8000, 8000, 8000}) {
            schedule.afterBroken(NOW);
            assertThat((schedule.next() - NOW) / 1e6).isBetween(longest * 0.75, longest);
        }
        assertThat(wait(schedule, false)).isGreaterThan(20_000.0);
        schedule.afterBroken(NOW);
        assertThat((schedule.next() - NOW) / 1e6).isLessThanOrEqualTo(500.0);
    }

    @Test
    void aShortResyncLimitsTheRetries() {
        RetrySchedule schedule = new RetrySchedule(Duration.ofMillis(200), new Random(1), NOW);
        assertThat(wait(schedule, false)).isLessThanOrEqualTo(200.0);
    }
}
