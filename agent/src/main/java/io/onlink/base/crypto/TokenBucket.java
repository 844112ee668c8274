package io.onlink.base.crypto;

import java.util.concurrent.TimeUnit;

/** Limits packets to a rate, and to a burst after a quiet period. */
public final class TokenBucket {
    private final long nanosPerToken;
    private final int burst;

    /** Time up to which all tokens are used; earlier than now if some are left. */
    private long usedUntil;

    /** A full bucket. */
    public TokenBucket(int perSecond, int burst, long now) {
        this.nanosPerToken = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.burst = burst;
        this.usedUntil = now - burst * nanosPerToken;
    }

    public boolean hasToken(long now) {
        return now - nextTokenAt() >= 0;
    }

    /** Takes a token; false if there is none. Allocates nothing. */
    public boolean take(long now) {
        if (!hasToken(now)) {
            return false;
        }
        long full = now - burst * nanosPerToken;
        usedUntil = (usedUntil - full < 0 ? full : usedUntil) + nanosPerToken;
        return true;
    }

    public long nextTokenAt() {
        return usedUntil + nanosPerToken;
    }
}
