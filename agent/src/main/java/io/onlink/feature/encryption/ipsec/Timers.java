package io.onlink.feature.encryption.ipsec;

/** The time of a pass, and the earliest time that one pair waits for. In nanoseconds of a monotonic clock. */
final class Timers {
    final long now;
    private long wait;

    Timers(long now, long longestWait) {
        this.now = now;
        this.wait = longestWait;
    }

    /** Whether that time has come. If not, there will be a pass then. */
    boolean reached(long time) {
        if (time - now <= 0) {
            return true;
        }
        wait = Math.min(wait, time - now);
        return false;
    }

    /** Asks for a pass after this delay, and returns its time. */
    long after(long delay) {
        wait = Math.min(wait, delay);
        return now + delay;
    }

    long nextPass() {
        return now + wait;
    }
}
