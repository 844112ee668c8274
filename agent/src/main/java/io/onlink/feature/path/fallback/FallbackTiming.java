package io.onlink.feature.path.fallback;

import io.onlink.base.message.Retry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The times of offers and relays, in nanoseconds. They depend on each other; {@code TimingRelationsTest} says how. */
final class FallbackTiming {
    /** How long a need outlasts its reason, and a pairing its needs. A path has no result just after it has changed its carrier. */
    static final long LINGER = TimeUnit.SECONDS.toNanos(8);

    /** The time that a peer gets to write this node's WireGuard key to its kernel. */
    static final long HEAD_START = TimeUnit.MILLISECONDS.toNanos(500);

    static final Retry OFFERS = new Retry(Duration.ofMillis(450), 20, Duration.ofSeconds(5));

    static final Retry REQUESTS = new Retry(Duration.ofMillis(900), 14, Duration.ofSeconds(5));

    /** How long a new relay has for its first trial: WireGuard repeats a lost handshake after 5 s. */
    static final long PATIENCE = TimeUnit.SECONDS.toNanos(9);

    /** How long a relay is not chosen again, for each time that its trials have failed. It may agree, and drop the packets. */
    static final long AVOID = TimeUnit.SECONDS.toNanos(15);

    /** How long a relay forwards after a request, and how often the pair asks again. */
    static final long LEASE = TimeUnit.SECONDS.toNanos(30);

    static final long RENEWAL = TimeUnit.SECONDS.toNanos(10);

    private FallbackTiming() {}
}
