package io.onlink.core.gossip;

import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.swim.Contact;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of the seeds. DNS names are resolved regularly, on a thread that exists only while it is needed.
 *
 * <p>If a lookup fails, the previous addresses stay valid. An isolated host often has no DNS either, and needs the
 * seeds' addresses to find out that it is isolated.
 */
final class Seeds {
    /** The maximum number of IP addresses that are used for a seed that is given as a DNS name. */
    static final int MAX_ADDRESSES = 16;

    /** Resolves a DNS name. May block. */
    interface Lookup {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(Seeds.class);
    private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final List<Seed> seeds;
    private final Contact self;
    private final Ipv4 publicIp;
    private final Lookup lookup;
    private final Worker resolver = new Worker("onlink-resolver");
    private final AtomicBoolean resolving = new AtomicBoolean();

    /** The seeds whose last DNS lookup failed, kept so that each is logged once. Only the resolver thread uses it. */
    private final Set<Seed> unresolved = new HashSet<>();

    /** Each seed's addresses from its last good DNS lookup, used if one fails. Only the resolver thread uses it. */
    private final Map<Seed, List<Ipv4>> answers = new HashMap<>();

    private volatile Set<Contact> endpoints = Set.of();

    /** Whether one of the configured seeds is this node itself. */
    private volatile boolean selfIsSeed;

    private volatile boolean allResolved;
    private volatile Set<Ipv4> named = Set.of();

    /** The seeds that were found at run time, such as Kubernetes nodes, except this node. */
    private volatile Set<Contact> discovered = Set.of();

    private volatile boolean awaitsDiscovery;

    /** When the seeds' next DNS lookup is due, in nanoseconds. Only the gossip thread uses it and {@link #backoff}. */
    private long nextLookupAt;

    private long backoff = MIN_BACKOFF_NANOS;

    Seeds(List<Seed> seeds, Contact self, Lookup lookup) {
        this(seeds, self, self.ip(), lookup);
    }

    /** Creates the seed list. A seed at {@code self}, or at {@code publicIp} on the same port, counts as this node. */
    Seeds(List<Seed> seeds, Contact self, Ipv4 publicIp, Lookup lookup) {
        this.publicIp = publicIp;
        this.lookup = lookup;
        this.seeds = seeds;
        this.self = self;
        Set<Contact> literals = new LinkedHashSet<>();
        for (Seed seed : seeds) {
            seed.address().ifPresent(address -> literals.add(new Contact(address, seed.port(), 0)));
        }
        selfIsSeed = literals.removeIf(this::isSelf);
        endpoints = Set.copyOf(literals);
        allResolved = !hasNames();
    }

    /** Returns whether a seed is this node. Loopback counts, as /etc/hosts often maps the own name to 127.0.1.1. */
    private boolean isSelf(Contact seed) {
        boolean loopback = seed.ip().isLoopback() && !self.ip().isLoopback();
        return seed.port() == self.port()
                && (loopback || seed.ip().equals(self.ip()) || seed.ip().equals(publicIp));
    }

    /** Returns the gossip addresses of the configured and the discovered seeds, except this node. */
    Set<Contact> endpoints() {
        return discovered.isEmpty()
                ? endpoints
                : Stream.concat(endpoints.stream(), discovered.stream()).collect(Collectors.toSet());
    }

    void awaitDiscovery() {
        awaitsDiscovery = true;
    }

    /** Replaces the seeds found at run time, such as Kubernetes nodes. They must use this node's gossip port. */
    void discovered(Set<Ipv4> addresses) {
        discovered = addresses.stream()
                .map(address -> new Contact(address, self.port(), 0))
                .filter(seed -> !isSelf(seed))
                .collect(Collectors.toSet());
        awaitsDiscovery = false;
    }

    /** Returns the known IP addresses of the configured seeds, including this node if it is one. */
    Set<Ipv4> addresses() {
        Set<Ipv4> addresses = endpoints.stream().map(Contact::ip).collect(Collectors.toCollection(HashSet::new));
        if (selfIsSeed) {
            addresses.add(self.ip());
        }
        return addresses;
    }

    /** Returns the IP addresses that the last lookup found for the seeds with DNS names; none if it failed. */
    Set<Ipv4> named() {
        return named;
    }

    /** Returns whether this node has no seed but itself, and no DNS lookup or discovery may still find another. */
    boolean onlySelf() {
        return allResolved && !awaitsDiscovery && endpoints().isEmpty();
    }

    /** Whether any seed is given as a DNS name. */
    boolean hasNames() {
        return seeds.stream().anyMatch(seed -> seed.address().isEmpty());
    }

    /**
     * Starts a DNS lookup of the seeds' names if it is due. Returns at once.
     *
     * @param alone whether this node knows no other member; lookups are then more frequent
     * @param changed called on the resolver thread if the addresses have changed
     * @return the nanoseconds after which to call this method again
     */
    long refresh(long now, boolean alone, Runnable changed) {
        if (now - nextLookupAt >= 0 && resolving.compareAndSet(false, true)) {
            startLookup(now, alone, changed);
        }
        return Math.max(
                MIN_BACKOFF_NANOS / 4, Math.min(nextLookupAt - now, alone ? MIN_BACKOFF_NANOS : MAX_BACKOFF_NANOS));
    }

    private void startLookup(long now, boolean alone, Runnable changed) {
        backoff = alone ? Math.min(backoff * 2, MAX_BACKOFF_NANOS) : MAX_BACKOFF_NANOS;
        // Full jitter, so that hosts do not all return at the same time to a DNS server that was down.
        nextLookupAt = now + (alone ? ThreadLocalRandom.current().nextLong(backoff) : backoff);
        resolver.execute(() -> {
            resolve(changed);
            resolving.set(false);
        });
    }

    private void resolve(Runnable changed) {
        Set<Contact> found = new LinkedHashSet<>();
        List<Ipv4> latest = new ArrayList<>();
        boolean all = true;
        for (Seed seed : seeds) {
            List<Ipv4> current = lookUp(seed);
            if (!current.isEmpty()) {
                answers.put(seed, current);
                latest.addAll(seed.address().isEmpty() ? current : List.of());
            }
            List<Ipv4> addresses = answers.getOrDefault(seed, List.of());
            all &= !addresses.isEmpty();
            for (Ipv4 address : addresses) {
                found.add(new Contact(address, seed.port(), 0));
            }
        }
        named = Set.copyOf(latest);
        selfIsSeed = found.removeIf(this::isSelf);
        if (!found.equals(endpoints) || all != allResolved) {
            endpoints = Set.copyOf(found);
            allResolved = all;
            changed.run();
        }
    }

    private List<Ipv4> lookUp(Seed seed) {
        List<Ipv4> addresses = new ArrayList<>();
        try {
            for (InetAddress address : lookup.addresses(seed.host())) {
                if (address instanceof Inet4Address && addresses.size() < MAX_ADDRESSES) {
                    addresses.add(Ip.of(address.getAddress()).v4());
                }
            }
        } catch (UnknownHostException e) {
            LOG.debug("seed {}: {}", seed, e.getMessage());
        }
        if (addresses.isEmpty() && unresolved.add(seed)) {
            LOG.warn(
                    "seed {} does not resolve to an IPv4 address; {}",
                    seed,
                    answers.containsKey(seed) ? "using its previous address" : "trying again until it does");
            seed.warning().ifPresent(LOG::warn);
        } else if (!addresses.isEmpty() && unresolved.remove(seed)) {
            LOG.info("seed {} resolves to {}", seed, addresses);
        }
        return addresses;
    }

    void close() {
        resolver.close();
    }
}
