package io.onlink.feature.kubernetes;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Pauses that double from two seconds to half a minute. Each is up to half shorter, so that agents do not ask in step. */
final class Backoff {
    private static final long FIRST = TimeUnit.SECONDS.toNanos(2);
    private static final long LONGEST = TimeUnit.SECONDS.toNanos(30);

    private final RandomGenerator random;
    private long pause;

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    /** In nanoseconds. */
    long next() {
        pause = Math.min(LONGEST, Math.max(FIRST, 2 * pause));
        return pause - random.nextLong(pause / 2);
    }

    void reset() {
        pause = 0;
    }
}
