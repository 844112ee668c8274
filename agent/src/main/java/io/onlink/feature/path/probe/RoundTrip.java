package io.onlink.feature.path.probe;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** The round-trip time to a peer, and how long to wait for a reply. */
final class RoundTrip {
    /** So many packets at the {@link #pace} fit into one {@link #timeout}. */
    static final int IN_FLIGHT = 4;

    /** Timeout before the first measurement. */
    private static final long FIRST_TIMEOUT = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_TIMEOUT = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long MAX_TIMEOUT = TimeUnit.SECONDS.toNanos(3);

    private final long[] samples = new long[8];
    private int next;
    private long smoothed;

    void measured(long sample) {
        if (smoothed == 0) {
            Arrays.fill(samples, sample);
        }
        samples[next] = sample;
        next = (next + 1) % samples.length;
        smoothed = smoothed == 0 ? sample : smoothed + (sample - smoothed) / 8;
    }

    /** The lowest of the last samples, because each includes the time that both agents wait for a CPU. Nanoseconds; 0 before the first one. */
    long nanos() {
        return Arrays.stream(samples).min().orElseThrow();
    }

    /** Nanoseconds after which a probe without a reply counts as lost. */
    long timeout() {
        return smoothed == 0 ? FIRST_TIMEOUT : Math.min(MAX_TIMEOUT, Math.max(MIN_TIMEOUT, 4 * smoothed));
    }

    /** Nanoseconds between packets that follow up a loss: one round trip, but 100 to 750 ms. */
    long pace() {
        return timeout() / IN_FLIGHT;
    }
}
