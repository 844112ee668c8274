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
    /** Highest score. */
    static final int WORST = 4;

    /** Factor of timeouts at the highest overload. */
    private static final double OVERLOADED = 10;

    final Overload overload = new Overload();

    private int score;

    void better() {
        score = Math.max(0, score - 1);
    }

    void worse() {
        score = Math.min(WORST, score + 1);
    }

    /** The timeout multiplied by 1 to {@value #WORST} + 1, or by up to {@value #OVERLOADED} under overload. */
    long scaled(long nanos) {
        return Math.max(nanos * (score + 1), (long) (nanos * OVERLOADED * overload.delay() / Overload.MAX_DELAY));
    }

    /** From 0, healthy, to {@value #WORST}. */
    int score() {
        return score;
    }
}
