package io.onlink.feature.path.probe;

import java.util.concurrent.TimeUnit;

/**
 * When to search for a larger MTU on a path that carries less than the tunnel (PMTU_RAISE_TIMER, RFC 8899 section
 * 5.1.1). The interval doubles from 30 s up to 5 min.
 */
final class MtuRaiseTimer {
    private static final long FIRST = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX = TimeUnit.MINUTES.toNanos(5);

    private long interval = FIRST;
    private long dueAt;

    /** Starts the timer after a search that ended below the tunnel's MTU. */
    void start(long now) {
        dueAt = now + interval;
        interval = Math.min(2 * interval, MAX);
    }

    void expireAt(long time) {
        dueAt = time;
    }

    /** The path carries the tunnel's MTU: the next interval is the shortest again. */
    void reset() {
        interval = FIRST;
    }

    boolean isDue(long now) {
        return now - dueAt >= 0;
    }
}
