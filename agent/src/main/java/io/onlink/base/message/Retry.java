package io.onlink.base.message;

import java.time.Duration;

/**
 * The pauses between the attempts to send a message: short at first, and longer once the receiver seems to be gone.
 *
 * @param times how many attempts are followed by the pause {@code first}
 */
public record Retry(Duration first, int times, Duration later) {
    /** The pause in nanoseconds after the attempt with this number, counted from 0. */
    public long nanosAfter(int attempt) {
        return (attempt < times ? first : later).toNanos();
    }
}
