package io.onlink.core.gossip.swim;

import java.util.concurrent.TimeUnit;

/**
 * Extra time that a probed or suspected member gets to answer because this process was paused. One pause counts in
 * full, however long it was; several together count up to 10 s. Without that limit, a node that is always late would
 * never declare any member dead.
 */
final class StallAllowance {
    static final long MAX_TOTAL = TimeUnit.SECONDS.toNanos(10);

    private long granted;

    /** Returns how much of a pause of {@code nanos} still fits into the allowance, and counts that part as used. */
    long grant(long nanos) {
        long more = Math.max(0, Math.min(nanos, Math.max(MAX_TOTAL, nanos) - granted));
        granted += more;
        return more;
    }
}
