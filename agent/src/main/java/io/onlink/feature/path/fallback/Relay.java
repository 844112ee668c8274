package io.onlink.feature.path.fallback;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Forwards for pairs of other nodes. A pair stays while both have routes here, until it has not been asked for during a lease in
 * which their agents and this one ran. So it outlasts a stop of any agent. Any thread.
 */
public final class Relay implements Protection {

    /** Below the node ports of Kubernetes and the ephemeral ports. Only packets from {@link Device#RELAY_PORT} are forwarded. */
    private static final int FIRST_PORT = 20_000;

    /** After a longer time between two calls of {@link #expire}, in nanoseconds, requests may have arrived unread. */
    private static final long PAUSE = 4 * Fallbacks.TICK.toNanos();

    private final RelayKernel kernel;
    private final int limit;

    /** When each pair was last asked for; empty if that time begins with the next {@link #expire}. */
    private final Map<RelayedPair, OptionalLong> pairs = new LinkedHashMap<>();

    /** The plan of the last pass. It can be newer than what the caller of {@link #grant} knows. */
    private Plan latest = Plan.EMPTY;

    /** The number of pairs for which the kernel has rules. */
    private int forwarded;

    private boolean adopted;

    /** Whether this node has the relay link itself. */
    private boolean relayed;

    private boolean mayBeInstalled = true;
    private String trouble = "";
    private long refused;
    private long expiredAt;

    /**
     * For status and metrics.
     *
     * @param refused requests since the start that were refused because of the limit
     * @param trouble why the kernel does not have the rules; empty if it has
     */
    public record State(int pairs, int limit, long refused, String trouble) {}

    /** {@code limit} is the most pairs. With 0 it only removes those of an earlier run. */
    public Relay(RelayKernel kernel, int limit) {
        this.kernel = kernel;
        this.limit = limit;
    }

    /** What a node advertises besides the features of its carriers. Neither feature needs WireGuard on its host. */
    public static Set<Feature> features(CarrierSettings settings, boolean hasIpv4Subnet) {
        if (settings.relay() == CarrierSettings.Relay.OFF) {
            return Set.of();
        }
        return settings.relayLimit() > 0 && hasIpv4Subnet
                ? Set.of(Feature.DETOURS, Feature.RELAYS)
                : Set.of(Feature.DETOURS);
    }

    public synchronized State state() {
        return new State(forwarded, limit, refused, trouble);
    }

    /** A failure does not end the pass: the routes of this node do not depend on these rules. */
    @Override
    public synchronized void widen(Plan plan) {
        latest = limit > 0 ? plan : Plan.EMPTY;
        relayed = plan.devices().containsKey(Device.wireGuard(Device.RELAY_LINK))
                || plan.kept().routes().stream()
                        .anyMatch(route -> route.via().link().equals(Device.RELAY_LINK));
        try {
            if (!adopted && limit > 0) {
                kernel.read().stream()
                        .sorted(Comparator.comparingInt(RelayedPair::port))
                        .limit(limit)
                        .forEach(pair -> pairs.put(pair, OptionalLong.empty()));
                forwarded = pairs.size();
            }
            adopted = true;
        } catch (KernelException e) {
            trouble = e.text();
            return;
        }
        if (!pairs.isEmpty()) {
            Set<Ip> routed = routed();
            pairs.keySet().removeIf(pair -> !routed.contains(pair.one()) || !routed.contains(pair.other()));
        }
        write();
    }

    @Override
    public synchronized boolean forwardsFor(Ip address) {
        return pairs.keySet().stream().anyMatch(pair -> address.equals(pair.one()) || address.equals(pair.other()));
    }

    /** The tunnel addresses to which this node has routes. */
    private Set<Ip> routed() {
        Set<Ip> routed = new HashSet<>();
        latest.peers().forEach(to -> to.peer().subnets().forEach(subnet -> routed.add(subnet.tunnelAddress())));
        latest.kept().routes().forEach(route -> routed.add(route.dst().tunnelAddress()));
        return routed;
    }

    @Override
    public synchronized void narrow(Plan plan) {
        if (mayBeInstalled) {
            widen(plan);
        } else if (limit > 0) {
            latest = plan;
        }
    }

    private void write() {
        try {
            if (relayed || !pairs.isEmpty()) {
                mayBeInstalled = true;
                kernel.write(pairs.keySet());
            } else if (mayBeInstalled) {
                kernel.delete();
                mayBeInstalled = false;
            }
            forwarded = pairs.size();
            trouble = "";
        } catch (KernelException e) {
            trouble = e.text();
        }
    }

    /**
     * Returns the port of a pair once the kernel forwards for it.
     *
     * @param reachable whether this node reaches both; only a new pair needs that
     */
    synchronized OptionalInt grant(Ipv4 asking, Ipv4 peer, boolean reachable, long now) {
        Ipv4 one = asking.compareTo(peer) < 0 ? asking : peer;
        Ipv4 other = one.equals(asking) ? peer : asking;
        RelayedPair pair = pairs.keySet().stream()
                .filter(known -> known.one().equals(one) && known.other().equals(other))
                .findFirst()
                .orElse(null);
        boolean known = pair != null;
        if (pair == null) {
            if (!adopted || !reachable || pairs.size() >= limit) {
                refused += adopted && reachable && forwarded >= limit ? 1 : 0;
                return OptionalInt.empty();
            }
            if (!routed().containsAll(List.of(one, other))) {
                return OptionalInt.empty();
            }
            pair = new RelayedPair(one, other, freePort());
        }
        pairs.put(pair, OptionalLong.of(now));
        if (!known || !trouble.isEmpty()) {
            write();
        }
        return trouble.isEmpty() ? OptionalInt.of(pair.port()) : OptionalInt.empty();
    }

    private int freePort() {
        Set<Integer> used = pairs.keySet().stream().map(RelayedPair::port).collect(Collectors.toSet());
        int port = FIRST_PORT;
        while (used.contains(port)) {
            port++;
        }
        return port;
    }

    /** Ends the pairs whose lease is over; returns whether any are left. {@code running} says whether gossip hears the agent at a tunnel address. */
    synchronized boolean expire(Predicate<Ipv4> running, long now) {
        boolean paused = now - expiredAt > PAUSE;
        expiredAt = now;
        pairs.replaceAll((pair, askedAt) -> !paused && running.test(pair.one()) && running.test(pair.other())
                ? OptionalLong.of(askedAt.orElse(now))
                : OptionalLong.empty());
        if (pairs.values().removeIf(askedAt -> now - askedAt.orElse(now) >= FallbackTiming.LEASE)) {
            write();
        }
        return !pairs.isEmpty();
    }
}
