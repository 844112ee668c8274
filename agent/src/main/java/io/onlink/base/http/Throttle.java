package io.onlink.base.http;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the CPU time that the clients of a server can cause. It lets the server's thread sleep, so further connections and bytes wait
 * in the kernel. The server must have no other clients.
 */
final class Throttle {
    static final Throttle NONE = new Throttle(false);

    /** What a connection, a read or a request costs at least, in nanoseconds. */
    private static final long STEP = TimeUnit.MILLISECONDS.toNanos(20);

    /** Pages get one part in so many of the time. */
    private static final int SHARE = 10;

    /** The longest sleep after a page, in nanoseconds. A pause of the whole process looks like a slow page. */
    private static final long LONGEST = TimeUnit.SECONDS.toNanos(5);

    private final Budget budget = new Budget(System.nanoTime());
    private volatile boolean active;

    Throttle(boolean active) {
        this.active = active;
    }

    /** Returns when the thread may take its next step. */
    void await() {
        while (active && budget.untilDue(System.nanoTime()) > 0) {
            LockSupport.parkNanos(STEP);
        }
        spend(STEP);
    }

    /** A page has taken so many nanoseconds. */
    void worked(long nanos) {
        spend(Math.min(LONGEST, SHARE * nanos));
    }

    private void spend(long nanos) {
        if (active) {
            budget.spend(nanos, System.nanoTime());
        }
    }

    /** The server closes, and clients must not delay that. Any thread. */
    void end() {
        active = false;
    }
}
