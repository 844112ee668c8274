package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Records when this host last heard another node, and which nodes it heard. That distinguishes a dead peer from this
 * host being cut off. Only the gossip thread uses this class.
 */
public final class Hearing {
    private static final long CUT_OFF_AFTER = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier clock;
    private final LongSupplier responseTimeout;
    private long heardAt;

    /** The two nodes that were heard last, the latest first. With two, {@link #latestBesides} can skip one. */
    private List<Contact> latest = List.of();

    /** {@code clock} is monotonic. {@code responseTimeout} says how long an ack may take. Both count nanoseconds. */
    public Hearing(LongSupplier clock, LongSupplier responseTimeout) {
        this.clock = clock;
        this.responseTimeout = responseTimeout;
        this.heardAt = clock.getAsLong();
    }

    /** Notes that a message has come straight from the node at {@code from}. */
    public void heard(Contact from) {
        heardHost();
        Contact node = from.anyBoot();
        if (latest.isEmpty() || !latest.get(0).equals(node)) {
            latest = latest.isEmpty() ? List.of(node) : List.of(node, latest.get(0));
        }
    }

    /** Notes a sign of life from any other host, such as its kernel's answer to a liveness probe. */
    public void heardHost() {
        heardAt = clock.getAsLong();
    }

    public boolean hasHeardSince(long time) {
        return heardAt - time > 0;
    }

    /** Returns whether no other host has been heard for 5 s, so that this host is probably cut off. */
    public boolean hearsNobody() {
        return clock.getAsLong() - heardAt > CUT_OFF_AFTER;
    }

    /**
     * Returns the node heard last, other than {@code node}. When {@code node} is silent, the caller sends the result a
     * liveness probe. An answer shows that this host is not cut off.
     */
    public Optional<Contact> latestBesides(Contact node) {
        return latest.stream().filter(other -> !other.equals(node)).findFirst();
    }

    /** How long the answer to a gossip message may take at present, in nanoseconds. */
    public long responseTimeout() {
        return responseTimeout.getAsLong();
    }
}
