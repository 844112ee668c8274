package io.onlink.extension.underlay;

import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Worker;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the seeds for an agent's start or a command, in parallel, because each name takes long without DNS. */
public final class SeedLookup {
    /** Names that are resolved at the same time. */
    private static final int AT_ONCE = 16;

    /** Enough for two silent name servers and a third that answers, and shorter than the hold time of the peers. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(SeedLookup.class);

    private final Resolver resolver;
    private final Duration timeout;

    /** Resolves a name. May block. */
    interface Resolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    /** A seed and its first address that is not loopback. On Debian a host's own name resolves to 127.0.1.1. */
    public record Found(Seed seed, Ipv4 address) {}

    /** A name that takes longer than the timeout has no address. */
    SeedLookup(Resolver resolver, Duration timeout) {
        this.resolver = resolver;
        this.timeout = timeout;
    }

    /** Returns a lookup that asks this host's resolver. */
    public static SeedLookup system() {
        return new SeedLookup(InetAddress::getAllByName, TIMEOUT);
    }

    /** The first seed that resolves to another host; empty if none does. */
    public Optional<Found> first(List<Seed> seeds) {
        try (Worker threads = new Worker("onlink-seeds", AT_ONCE)) {
            List<CompletableFuture<Optional<Ipv4>>> addresses = seeds.stream()
                    .map(seed -> seed.address().isPresent()
                            ? CompletableFuture.completedFuture(seed.address())
                            : resolveOn(threads, seed.host()))
                    .toList();
            for (int i = 0; i < seeds.size(); i++) {
                Optional<Ipv4> address = addresses.get(i).join().filter(found -> !found.isLoopback());
                if (address.isPresent()) {
                    return Optional.of(new Found(seeds.get(i), address.get()));
                }
            }
            return Optional.empty();
        }
    }

    private CompletableFuture<Optional<Ipv4>> resolveOn(Worker threads, String host) {
        CompletableFuture<Optional<Ipv4>> address = new CompletableFuture<>();
        threads.execute(() -> address.complete(addresses(host).stream().findFirst()));
        return address.completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns the IPv4 addresses of the name, without loopback addresses. It waits as long as the resolver does. */
    public List<Ipv4> addresses(String host) {
        try {
            return Arrays.stream(resolver.addresses(host))
                    .filter(Inet4Address.class::isInstance)
                    .map(address -> Ip.of(address.getAddress()).v4())
                    .filter(address -> !address.isLoopback())
                    .toList();
        } catch (UnknownHostException e) {
            LOG.debug("resolving {}", host, e);
            return List.of();
        }
    }
}
