package io.onlink.feature.path.probe;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.guard.rules.GuardCounts;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The node IPs that this host has sent traffic to lately, not counting probes.
 *
 * @param answered those that have sent something too
 * @param unanswered those that have sent nothing. The path may be broken
 */
public record Flows(Set<Ipv4> answered, Set<Ipv4> unanswered) {
    public boolean isEmpty() {
        return answered.isEmpty() && unanswered.isEmpty();
    }

    /**
     * Compares two readings of the packet guard's counters.
     *
     * @param probes how many of the packets to each node IP were probes or replies
     */
    public static Flows between(
            Map<Ipv4, GuardCounts.Traffic> before, Map<Ipv4, GuardCounts.Traffic> after, Map<Ipv4, Integer> probes) {
        Flows flows = new Flows(new HashSet<>(), new HashSet<>());
        after.forEach((peer, now) -> {
            GuardCounts.Traffic then = before.getOrDefault(peer, GuardCounts.Traffic.NONE);
            if (now.transmitPackets() - then.transmitPackets() > probes.getOrDefault(peer, 0)) {
                (now.receivePackets() == then.receivePackets() ? flows.unanswered : flows.answered).add(peer);
            }
        });
        return flows;
    }
}
