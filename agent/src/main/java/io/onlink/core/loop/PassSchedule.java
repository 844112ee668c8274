package io.onlink.core.loop;

import io.onlink.base.thread.Deadline;
import io.onlink.core.route.ReconcileResult;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Says when a pass is due without an event, and how long the loop rests before it takes the next event. Times are nanoseconds of a monotonic clock. */
final class PassSchedule {
    /** The loop's rest after a pass, for each peer: half a second with 5,000. News of that time shares the next pass. */
    private static final Duration REST = Duration.ofNanos(100_000);

    /** The same after events that needed no pass. */
    private static final Duration SHORT_REST = REST.dividedBy(5);

    private static final Duration LATER = Duration.ofSeconds(5);

    private final RetrySchedule retries;
    private final Deadline wanted = new Deadline();
    private long restUntil;

    PassSchedule(Duration resync, RandomGenerator random, long now) {
        this.retries = new RetrySchedule(resync, random, now);
        this.restUntil = now;
    }

    /** See {@link RetrySchedule#wants}. */
    void wants(Object goal) {
        retries.wants(goal);
    }

    /** Asks for a pass within five seconds. */
    void passLater(long now) {
        wanted.within(LATER, now);
    }

    /** Events have needed no pass. */
    void skipped(int peers, long now) {
        restUntil = now + SHORT_REST.toNanos() * peers;
    }

    /**
     * A pass has ended.
     *
     * @param result null if it has failed
     * @param linksDueAt when the links of carriers need the next one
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

    /** The rest that is left; negative if it is over. */
    long rest(long now) {
        return restUntil - now;
    }
}
