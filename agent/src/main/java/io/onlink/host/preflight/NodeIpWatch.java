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
    private final Runnable checkLater;
    private OptionalLong since = OptionalLong.empty();

    /** Calls {@code checkLater} to ask for another check after {@link #SETTLED}. */
    public NodeIpWatch(Finder finder, Runnable checkLater) {
        this.finder = finder;
        this.checkLater = checkLater;
    }

    /** Returns the new node IP once it has lasted long enough. {@code now} is monotonic, in nanoseconds. */
    public Optional<Ipv4> check(Dump dump, boolean heard, long now) {
        Optional<Ipv4> other;
        try {
            other = finder.other(dump, heard);
        } catch (KernelException e) {
            LOG.debug("cannot check the node IP: {}", e.text());
            return Optional.empty();
        }
        if (other.isEmpty()) {
            since = OptionalLong.empty();
        } else if (since.isEmpty()) {
            since = OptionalLong.of(now);
            checkLater.run();
        }
        return other.filter(found -> now - since.orElse(now) >= SETTLED.toNanos());
    }
}
