package io.onlink.core.gossip.swim;

import java.util.concurrent.TimeUnit;

/**
 * Records how late a thread has recently woken for its timers. The longest delay is reported for 30 to 60 seconds, so
 * that every scrape of the metrics sees it. The class is thread-safe. Times are nanoseconds of one monotonic clock.
 */
public final class Lag {
    private static final long WINDOW = TimeUnit.SECONDS.toNanos(30);

    private long windowStart;
    private long worst;
    private long worstBefore;

    /** Records that a timer of the measured thread ran {@code nanos} late. A negative value counts as 0. */
    public synchronized void late(long now, long nanos) {
        advance(now);
        worst = Math.max(worst, nanos);
    }

    /** Returns the most nanoseconds by which a timer of the measured thread was late in the last 30 to 60 s. */
    public synchronized long worst(long now) {
        advance(now);
        return Math.max(worst, worstBefore);
    }

    private void advance(long now) {
        long age = now - windowStart;
        if (age >= WINDOW) {
            worstBefore = age < 2 * WINDOW ? worst : 0;
            worst = 0;
            windowStart = now;
        }
    }
}
