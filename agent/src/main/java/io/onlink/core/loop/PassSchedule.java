package io.onlink.core.loop;

import io.onlink.base.thread.Deadline;
import io.onlink.base.thread.Pace;
import io.onlink.core.route.ReconcileResult;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Says when a pass is due without an event, and how long the loop rests: it lets events wait for a while after a pass,
 * so that they share the next one. Times are nanoseconds of a monotonic clock.
 */
final class PassSchedule {
    /** The loop rests this long per peer after a pass (0.5 s with 5,000 peers), so that events share a pass. */
    private static final Duration REST = Duration.ofNanos(100_000);

    /** After events that needed no pass, the loop waits this long per peer before it takes further events. */
    private static final Duration SHORT_REST = REST.dividedBy(5);

    private static final Duration LATER = Duration.ofSeconds(5);

    private final Pace pace;
    private final RetrySchedule retries;
    private final Deadline wanted = new Deadline();
    private long restUntil;

    PassSchedule(Duration resync, RandomGenerator random, long now) {
        this.retries = new RetrySchedule(resync, random, now);
        this.restUntil = now;
        this.pace = new Pace(now);
    }

    /** Resets the retry backoff if {@code goal}, the advertisements that a pass wants routes for, has changed. */
    void wants(Object goal) {
        retries.wants(goal);
    }

    /** Asks for a pass within five seconds, for news that changes only the status and no route. */
    void passLater(long now) {
        wanted.within(LATER, now);
    }

    /** Asks for a pass after this many nanoseconds, or later if the pace demands it. */
    void passAfter(long nanos, long now) {
        wanted.within(Duration.ofNanos(nanos), now);
    }

    /** Counts a pass that news of peers has caused. Other passes must not make a lone join wait. */
    void paced(int peers, long now) {
        pace.ran(peers, now);
    }

    /** Returns the nanoseconds until the pace allows a pass; the result is not positive if it does so now. */
    long untilAllowed(long now) {
        return pace.until(now);
    }

    /**
     * Lets a pass run after the present rest. Gossip paces its snapshots itself, so the pass for one waits only for the
     * results of the liveness probes that it has asked for.
     */
    void allowAfterRest() {
        pace.allowAt(restUntil);
    }

    /** Notes that events needed no pass. The loop then waits 20 microseconds per peer before it takes more events. */
    void skipped(int peers, long now) {
        restUntil = now + SHORT_REST.toNanos() * peers;
    }

    /**
     * Schedules the resync or retry after a pass, and makes the loop wait 0.1 ms per peer before it takes more events.
     *
     * @param result null if the pass has failed
     * @param linksDueAt when a pass must run to update the carriers' links, such as to delete an unused one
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

    /** Returns the nanoseconds that the loop must still wait before it takes events; negative if it need not wait. */
    long rest(long now) {
        return restUntil - now;
    }
}
