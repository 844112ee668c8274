package io.onlink.feature.services;

import io.onlink.core.mesh.NodeName;
import io.onlink.feature.services.Listing.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * This class remembers the services that have lost their last instance without a drain. A loss ends when an instance
 * returns, or after two days. Any thread may call it. Times are those of {@link System#nanoTime}.
 */
final class LostServices {
    static final Duration REMEMBERED = Duration.ofDays(2);

    /** Each agent exports a series for each lost service, so it remembers only this many. */
    static final int MAX_LOST = 32;

    private record Loss(NodeName host, long at) {}

    /** This map has one host of each service that was in the answers at the last call. */
    private Map<String, NodeName> served = Map.of();

    private final Map<String, Loss> lost = new LinkedHashMap<>();

    /** Takes all instances of the mesh. */
    synchronized void follow(List<Listing> listings, long now) {
        Map<String, NodeName> before = served;
        served = new HashMap<>();
        for (Listing one : listings) {
            if (one.isOk()) {
                // All agents must name the same host, but each one lists its own instances first.
                served.merge(one.service(), one.host(), (first, other) -> first.compareTo(other) < 0 ? first : other);
            }
        }
        lost.keySet().removeAll(served.keySet());
        lost.values().removeIf(loss -> now - loss.at >= REMEMBERED.toNanos());
        before.forEach((service, host) -> {
            if (!served.containsKey(service) && !isDrained(service, host, listings) && lost.size() < MAX_LOST) {
                lost.put(service, new Loss(host, now));
            }
        });
    }

    private static boolean isDrained(String service, NodeName host, List<Listing> listings) {
        return listings.stream()
                .anyMatch(one -> one.state() == State.DRAINED
                        && one.service().equals(service)
                        && one.host().equals(host));
    }

    /** Returns the host of the last instance of each lost service. */
    synchronized Map<String, NodeName> lastHosts() {
        Map<String, NodeName> hosts = new HashMap<>();
        lost.forEach((service, loss) -> hosts.put(service, loss.host));
        return hosts;
    }
}
