package io.onlink.feature.path;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.path.probe.Flows;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Finds out where traffic flows, from the packet guard's counters. One thread. */
final class TrafficWatch {
    private final Supplier<Map<Ipv4, GuardCounts.Traffic>> guard;
    private final LongSupplier linkPackets;

    /** Probes and replies to each node IP since {@link #counted}. */
    private final Map<Ipv4, Integer> probes = new HashMap<>();

    private Map<Ipv4, GuardCounts.Traffic> counted = Map.of();
    private long sentByLinks;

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
        return flows;
    }
}
