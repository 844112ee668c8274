package io.onlink.base.thread;

import java.time.Duration;

/** The time at which a task is due, if it is wanted at all. Times are nanoseconds of a monotonic clock, which may overflow. Not thread-safe. */
public final class Deadline {
    private boolean set;
    private long at;

    /** Makes the task due after the delay, unless it is due earlier. */
    public void within(Duration delay, long now) {
        if (delay.toNanos() < until(now)) {
            set = true;
            at = now + delay.toNanos();
        }
    }

    /** Whether the task is due. It is then no longer wanted. */
    public boolean take(long now) {
        boolean due = until(now) <= 0;
        set &= !due;
        return due;
    }

    public void cancel() {
        set = false;
    }

    /** The time until the task is due: negative if it is overdue, {@link Long#MAX_VALUE} if it is not wanted. */
    public long until(long now) {
        return set ? at - now : Long.MAX_VALUE;
    }
}
