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
    /** The score of the least healthy node. A healthy node has the score 0. */
    static final int WORST = 4;

    /** The factor by which timeouts grow at the highest {@link Overload}. */
    private static final double OVERLOADED = 10;

    final Overload overload = new Overload();

    private int score;

    void better() {
        score = Math.max(0, score - 1);
    }

    void worse() {
        score = Math.min(WORST, score + 1);
    }

    /** Returns a timeout multiplied by the score plus one, or by up to {@value #OVERLOADED} under overload. */
    long scaled(long nanos) {
        return Math.max(nanos * (score + 1), (long) (nanos * OVERLOADED * overload.delay() / Overload.MAX_DELAY));
    }

    /** Returns the score, from 0 (healthy) to {@value #WORST}. */
    int score() {
        return score;
    }
}
