package io.onlink.core.loop;

import io.onlink.linux.model.Change;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Says when the next pass is due without an event: the periodic resync, or a retry after a failure.
 *
 * <p>Retries start at {@link #FIRST_RETRY} and double up to the resync period. Each delay is shortened by up to a
 * quarter at random, so that many agents do not retry in step. New peers and new failures start the retries again from
 * the shortest delay. Passes that could not read the kernel are counted separately.
 *
 * <p>Times are nanoseconds of a monotonic clock, passed in.
 */
final class RetrySchedule {
    static final Duration FIRST_RETRY = Duration.ofMillis(500);

    /** While the kernel cannot be read, the delay before the next pass doubles this often, from 0.5 s to 8 s. */
    private static final int MAX_DOUBLINGS_UNREADABLE = 4;

    private final long resyncNanos;
    private final RandomGenerator random;
    private Object wanted = List.of();
    private Set<Change> refused = Set.of();
    private int failures;
    private int unreadable;
    private long next;

    RetrySchedule(Duration resync, RandomGenerator random, long nowNanos) {
        this.resyncNanos = resync.toNanos();
        this.random = random;
        this.next = nowNanos;
    }

    /** Resets the retry backoff if {@code goal}, the advertisements that a pass wants routes for, has changed. */
    void wants(Object goal) {
        if (!goal.equals(wanted)) {
            failures = 0;
        }
        // An equal goal is stored too: the next goal shares objects with it, which makes the comparison fast.
        wanted = goal;
    }

    /** Schedules a retry after a pass that could not read or write the kernel at all. */
    void afterBroken(long nowNanos) {
        int doublings = Math.min(unreadable, MAX_DOUBLINGS_UNREADABLE);
        plan(Math.min(resyncNanos, FIRST_RETRY.toNanos() << doublings), nowNanos);
        unreadable++;
    }

    /**
     * Schedules the next pass: a resync if the last pass left nothing to do ({@code settled}), or else an earlier retry
     * with backoff. {@code refusals} are the changes that the kernel has refused; a new one resets the backoff.
     */
    void after(boolean settled, Set<Change> refusals, long nowNanos) {
        unreadable = 0;
        int before = refused.containsAll(refusals) ? failures : 0;
        failures = settled ? 0 : Math.min(before + 1, 20);
        refused = refusals;
        long wait = settled ? resyncNanos : Math.min(resyncNanos, FIRST_RETRY.toNanos() << (failures - 1));
        plan(wait, nowNanos);
    }

    private void plan(long wait, long nowNanos) {
        next = nowNanos + wait - (long) (wait * 0.25 * random.nextDouble());
    }

    long next() {
        return next;
    }
}
