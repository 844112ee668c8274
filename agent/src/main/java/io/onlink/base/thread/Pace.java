package io.onlink.base.thread;

import java.time.Duration;

/**
 * Limits how often work runs whose cost grows with the mesh. A lone event finds the pace rested and does not wait; the
 * events of a stream share their work. Times are nanoseconds of a monotonic clock. This class is not thread-safe.
 */
public final class Pace {
    /** The average pause grows with the number of peers, and is this long from 5,000 on. */
    private static final long LONGEST = Duration.ofMillis(3500).toNanos();

    /** After a quiet time, the work runs this many times without waiting. */
    private static final int BURST = 4;

    /** Among this many peers, the work costs little more than the event itself. */
    private static final int FEW_PEERS = 20;

    private static final int MANY_PEERS = 5000;

    private long notBefore;

    public Pace(long now) {
        this.notBefore = now - BURST * LONGEST;
    }

    /** Returns the nanoseconds until the work may run again; the result is not positive if it may run now. */
    public long until(long now) {
        return notBefore - now;
    }

    /** Lets the work run at this time at the latest. */
    public void allowAt(long time) {
        notBefore = time + Math.min(0, notBefore - time);
    }

    /** Records a run. One that did not wait for its turn delays the next one by no more than one pause. */
    public void ran(int peers, long now) {
        long pause = LONGEST * Math.max(0, Math.min(peers, MANY_PEERS) - FEW_PEERS) / (MANY_PEERS - FEW_PEERS);
        if (pause > 0) {
            notBefore = now + Math.max(Math.min(0, notBefore - now), (1 - BURST) * pause) + pause;
        }
    }
}
