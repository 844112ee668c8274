package io.onlink.feature.path;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.path.probe.Flows;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Finds out where traffic flows, from the packet guard's counters. One thread. */
final class TrafficWatch {
    /** Between two readings without traffic, and with it. A broken path is probed after two readings at most. */
    static final Duration IDLE_PAUSE = Duration.ofSeconds(2);

    private static final Duration BUSY_PAUSE = Duration.ofMillis(500);

    /** The cost of a reading grows with the mesh, so the pause does too. */
    private static final int MILLIS_PER_PEER = 5;

    private static final int LONGEST_MILLIS = 4000;

    /** After traffic, so many readings have the short pause. */
    private static final int BUSY_READINGS = 10;

    private final Supplier<Map<Ipv4, GuardCounts.Traffic>> guard;
    private final LongSupplier linkPackets;

    /** Probes and replies to each node IP since {@link #counted}. */
    private final Map<Ipv4, Integer> probes = new HashMap<>();

    private Map<Ipv4, GuardCounts.Traffic> counted = Map.of();
    private long sentByLinks;
    private int busyReadings;

    /** {@code guard} has the counters by node IP, and {@code linkPackets} the sum of the packets that all tunnel links have sent. */
    TrafficWatch(Supplier<Map<Ipv4, GuardCounts.Traffic>> guard, LongSupplier linkPackets) {
        this.guard = guard;
        this.linkPackets = linkPackets;
    }

    /**
     * The flows since the last call. The guard has counters for thousands of peers, so it is not read if the links have sent only probes.
     *
     * @param sent adds the probes and replies to each node IP since the last call
     */
    Flows read(Consumer<Map<Ipv4, Integer>> sent) {
        busyReadings = Math.max(0, busyReadings - 1);
        long before = sentByLinks;
        sentByLinks = linkPackets.getAsLong();
        Map<Ipv4, Integer> latest = new HashMap<>();
        sent.accept(latest);
        latest.forEach((peer, packets) -> probes.merge(peer, packets, Integer::sum));
        long own = latest.values().stream().mapToLong(Integer::longValue).sum();
        if (sentByLinks >= before && sentByLinks - before <= own && probes.size() <= PeerView.MAX_MEMBERS) {
            return new Flows(Set.of(), Set.of());
        }
        Map<Ipv4, GuardCounts.Traffic> now = guard.get();
        Flows flows = Flows.between(counted, now, probes);
        counted = now;
        probes.clear();
        busyReadings = flows.isEmpty() ? busyReadings : BUSY_READINGS;
        return flows;
    }

    /** The time until the next {@link #read}, for a host with so many peers. */
    Duration pause(int peers) {
        long least = (busyReadings > 0 ? BUSY_PAUSE : IDLE_PAUSE).toMillis();
        return Duration.ofMillis(Math.max(least, Math.min(LONGEST_MILLIS, peers * MILLIS_PER_PEER)));
    }
}
