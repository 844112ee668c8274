package io.onlink.base.crypto;

import java.util.Arrays;

/**
 * A sliding replay window (RFC 4303 section 3.4.3): accepts each sequence number of a sender once, and none that is too
 * old.
 *
 * <p>A sender uses one sequence for all receivers. The window is therefore wide enough for the packets that it sends to
 * others while one packet to this agent is under way.
 */
final class ReplayWindow {
    /** Width of the window. */
    static final int SIZE = 4096;

    /**
     * How far one packet may advance the window: one year in which a member sends two packets per second to others and
     * none to this agent. The packet that ends such a silence must not be lost, because it may be a leave, which is
     * sent once.
     */
    static final int MAX_STEP = 1 << 26;

    private final long[] bits = new long[SIZE / Long.SIZE];
    private final long floor;
    private long highest;

    /** Rejects all numbers up to and including {@code start}. */
    ReplayWindow(long start) {
        floor = start;
        highest = start;
    }

    /** Whether this number is in or ahead of the window and has not been accepted. */
    boolean isNew(long number) {
        if (number > highest) {
            return true;
        }
        return number > floor && highest - number < SIZE && (bits[word(number)] & bit(number)) == 0;
    }

    /** Whether this number is at most {@link #MAX_STEP} ahead of the window. */
    boolean isWithinStep(long number) {
        return number - highest <= MAX_STEP;
    }

    /** The highest number accepted. */
    long highest() {
        return highest;
    }

    /** Marks a number as received. Call {@link #isNew} first. */
    void accept(long number) {
        if (number - highest >= SIZE) {
            Arrays.fill(bits, 0);
        } else {
            for (long skipped = highest + 1; skipped < number; skipped++) {
                bits[word(skipped)] &= ~bit(skipped);
            }
        }
        highest = Math.max(highest, number);
        bits[word(number)] |= bit(number);
    }

    private static int word(long number) {
        return (int) (number % SIZE) / Long.SIZE;
    }

    private static long bit(long number) {
        return 1L << number;
    }
}
