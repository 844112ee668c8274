package io.onlink.core.loop;

import io.onlink.base.thread.Deadline;
import io.onlink.core.route.ReconcileResult;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Says when a pass is due without an event, and how long the loop rests before it takes the next event. Times are nanoseconds of a monotonic clock. */
final class PassSchedule {
    /** The loop rests this long per peer after a pass (0.5 s with 5,000 peers), so that events share a pass. */
    private static final Duration REST = Duration.ofNanos(100_000);

    /** The loop rests this long per peer after events that needed no pass. */
    private static final Duration SHORT_REST = REST.dividedBy(5);

    private static final Duration LATER = Duration.ofSeconds(5);

    private final RetrySchedule retries;
    private final Deadline wanted = new Deadline();
    private long restUntil;

    PassSchedule(Duration resync, RandomGenerator random, long now) {
        this.retries = new RetrySchedule(resync, random, now);
        this.restUntil = now;
    }

    /** Sets what the next pass is to achieve. A changed goal resets the delay of retries to the shortest one. */
    void wants(Object goal) {
        retries.wants(goal);
    }

    /** Asks for a pass within five seconds. */
    void passLater(long now) {
        wanted.within(LATER, now);
    }

    /** Starts the short rest that follows events which needed no pass. */
    void skipped(int peers, long now) {
        restUntil = now + SHORT_REST.toNanos() * peers;
    }

    /**
     * Starts the rest after a pass, and schedules the next resync or retry.
     *
     * @param result null if the pass has failed
     * @param linksDueAt when the links of carriers need the next pass
     */
    void passed(@Nullable ReconcileResult result, OptionalLong linksDueAt, int peers, long now) {
        restUntil = now + REST.toNanos() * peers;
        wanted.cancel();
        if (result == null) {
            retries.afterBroken(now);
            return;
        }
        retries.after(result.settled(), result.refused(), now);
        if (result.tunnelUp()) {
            linksDueAt.ifPresent(at -> wanted.within(Duration.ofNanos(at - now), now));
        }
    }

    long untilPass(long now) {
        return Math.min(retries.next() - now, wanted.until(now));
    }

    /** Returns the nanoseconds for which the loop must still rest; negative if the rest is over. */
    long rest(long now) {
        return restUntil - now;
    }
}
