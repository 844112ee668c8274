package io.onlink.host.preflight;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects that this host's node IP has changed. An address that returns within {@link #SETTLED} has not changed. */
public final class NodeIpWatch {
    /** How long a new node IP must last. */
    public static final Duration SETTLED = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(NodeIpWatch.class);

    /** Finds a node IP that differs from the current one. {@code heard} means that another host has answered. */
    public interface Finder {
        Optional<Ipv4> other(Dump dump, boolean heard) throws KernelException;
    }

    private final Finder finder;
    private final boolean newHost;
    private final Runnable checkLater;
    private OptionalLong since = OptionalLong.empty();

    /** Whether another host has answered while the route to the seed had the node IP. An answer alone may have come by a late route. */
    private boolean confirmed;

    /** Calls {@code checkLater} to ask for another check after {@link #SETTLED}. A {@code newHost} has had no peer yet. */
    public NodeIpWatch(Finder finder, boolean newHost, Runnable checkLater) {
        this.newHost = newHost;
        this.finder = finder;
        this.checkLater = checkLater;
    }

    /** Returns the new node IP once it has lasted long enough. {@code now} is monotonic, in nanoseconds. */
    public Optional<Ipv4> check(Dump dump, boolean heard, long now) {
        Optional<Ipv4> other;
        try {
            other = finder.other(dump, confirmed);
        } catch (KernelException e) {
            LOG.debug("cannot check the node IP: {}", e.text());
            return Optional.empty();
        }
        confirmed |= heard && other.isEmpty();
        if (other.isEmpty()) {
            since = OptionalLong.empty();
        } else if (since.isEmpty()) {
            since = OptionalLong.of(now);
            checkLater.run();
        }
        return other.filter(found -> movesAtOnce() || now - since.orElse(now) >= SETTLED.toNanos());
    }

    /** A new host has no traffic to lose. If it waited, its first packets would take the wrong network. */
    public boolean movesAtOnce() {
        return newHost && !confirmed;
    }
}
