package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What this host has heard from other nodes lately. That tells a dead peer from a host that is cut off itself. For the thread of gossip. */
public final class Hearing {
    private static final long CUT_OFF_AFTER = TimeUnit.SECONDS.toNanos(5);

    private final LongSupplier clock;
    private final LongSupplier responseTimeout;
    private long heardAt;

    /** The two nodes that were heard last, the latest first. */
    private List<Contact> latest = List.of();

    /** Both suppliers count nanoseconds, and the clock is monotonic. */
    public Hearing(LongSupplier clock, LongSupplier responseTimeout) {
        this.clock = clock;
        this.responseTimeout = responseTimeout;
        this.heardAt = clock.getAsLong();
    }

    /** A message has come straight from this node. */
    public void heard(Contact from) {
        heardHost();
        Contact node = from.anyBoot();
        if (latest.isEmpty() || !latest.get(0).equals(node)) {
            latest = latest.isEmpty() ? List.of(node) : List.of(node, latest.get(0));
        }
    }

    /** The kernel of another node has answered. */
    public void heardHost() {
        heardAt = clock.getAsLong();
    }

    public boolean hasHeardSince(long time) {
        return heardAt - time > 0;
    }

    /** Whether no node has been heard for so long that this host is probably cut off. */
    public boolean hearsNobody() {
        return clock.getAsLong() - heardAt > CUT_OFF_AFTER;
    }

    /** The node that was heard last, apart from this one. */
    public Optional<Contact> latestBesides(Contact node) {
        return latest.stream().filter(other -> !other.equals(node)).findFirst();
    }

    /** How long the answer to a gossip message may take at present, in nanoseconds. */
    public long responseTimeout() {
        return responseTimeout.getAsLong();
    }
}
