package io.onlink.base.http;

import java.util.concurrent.TimeUnit;

/** Spreads work over time. Each piece of work uses up some time, and the next piece is due when that time has passed. One thread. */
public final class Budget {
    /** So much unused time is saved, in nanoseconds. */
    private static final long SAVED = TimeUnit.SECONDS.toNanos(2);

    private long usedUntil;

    /** A full budget. All times are nanoseconds of a monotonic clock. */
    public Budget(long now) {
        usedUntil = now - SAVED;
    }

    public void spend(long nanos, long now) {
        usedUntil = now + Math.max(-SAVED, usedUntil - now) + nanos;
    }

    /** 0 if the next piece of work is due. */
    public long untilDue(long now) {
        return Math.max(0, usedUntil - now);
    }
}
