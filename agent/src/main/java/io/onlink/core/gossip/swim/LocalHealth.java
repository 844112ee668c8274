package io.onlink.core.gossip.swim;

/**
 * Lifeguard's local health multiplier (section IV-A; memberlist's {@code awareness.go}).
 *
 * <p>A node that is late, or that hears from no member at all, is itself the likely cause of failed probes. It multiplies
 * its own timeouts by the score plus one.
 *
 * <p>The time between its probes grows too. Otherwise many starved agents keep each other busy with probes.
 */
final class LocalHealth {
    /** The worst local health score; 0 is healthy. A node multiplies its probe timeouts by its score plus one. */
    static final int WORST = 4;

    /** The factor by which probe timeouts grow when the {@link Overload} delay is at its maximum. */
    private static final double OVERLOADED = 10;

    final Overload overload = new Overload();

    private int score;

    void better() {
        score = Math.max(0, score - 1);
    }

    void worse() {
        score = Math.min(WORST, score + 1);
    }

    /** Lengthens a timeout for poor local health: up to 5 times, or up to 10 times if CPU time is short. */
    long scaled(long nanos) {
        return Math.max(nanos * (score + 1), (long) (nanos * OVERLOADED * overload.delay() / Overload.MAX_DELAY));
    }

    /** Returns the local health, from 0 (healthy) to {@value #WORST}. Probe timeouts grow with it. */
    int score() {
        return score;
    }
}
