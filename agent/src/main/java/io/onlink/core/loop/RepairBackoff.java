package io.onlink.core.loop;

import java.time.Duration;

/**
 * Delays passes that only kernel notifications ask for. A busy routing daemon, or a program that keeps undoing Onlink's
 * changes, must not keep the loop busy. The first notification after a quiet time is handled at once.
 *
 * <p>Times are nanoseconds of a monotonic clock, passed in.
 */
final class RepairBackoff {
    static final Duration SHORTEST = Duration.ofMillis(20);

    /** While another program keeps undoing Onlink's changes, the delay between repairs doubles up to this limit. */
    static final Duration LONGEST = Duration.ofSeconds(1);

    /** Caps the delay that {@link #SHARE} demands after a slow pass, because the process may only have been paused. */
    static final Duration LONGEST_AFTER_SLOW_PASS = Duration.ofSeconds(5);

    /** Passes that kernel notifications cause may take at most 1/SHARE of the loop's time. */
    private static final int SHARE = 5;

    /** After this many nanoseconds without a repair of drift, the backoff between repairs starts again at 20 ms. */
    private static final long QUIET = Duration.ofSeconds(5).toNanos();

    private long delay = SHORTEST.toNanos();
    private long repairedAt;
    private boolean repaired;
    private long notBefore;
    private boolean started;

    /** Returns how many nanoseconds must still go by before a kernel notification may cause a pass, or 0. */
    long pause(long now) {
        return started ? Math.max(0, notBefore - now) : 0;
    }

    /**
     * Records a finished pass, and sets the {@link #pause} before a kernel notification may cause the next pass.
     *
     * @param repair whether only notifications asked for the pass, and it had to change something
     * @param tookNanos the duration of the pass
     * @return whether repeated repairs have just raised the pause to {@link #LONGEST}: another program keeps undoing
     *     them
     */
    boolean after(boolean repair, long tookNanos, long now) {
        long before = delay;
        if (repair) {
            boolean again = repaired && now - repairedAt < QUIET;
            delay = again ? Math.min(delay * 2, LONGEST.toNanos()) : SHORTEST.toNanos();
            repairedAt = now;
            repaired = true;
        }
        long afterSlowPass = Math.min(LONGEST_AFTER_SLOW_PASS.toNanos(), tookNanos * (SHARE - 1));
        notBefore = now + Math.max(delay, afterSlowPass);
        started = true;
        return delay == LONGEST.toNanos() && before != delay;
    }
}
