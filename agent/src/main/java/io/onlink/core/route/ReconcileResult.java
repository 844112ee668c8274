package io.onlink.core.route;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one pass.
 *
 * @param view the peers to route to
 * @param plan the ways to those peers, and what is left over after the pass
 * @param dump the kernel's state before routes were changed
 * @param desired the desired routes and nexthop objects
 * @param applied successful changes, in order
 * @param failures refused changes
 * @param tunnelUp whether the tunnel exists, is up and has its address
 * @param hops the carrier of each peer and family
 * @param workloadMtu the largest packet in bytes that every carrier in normal use takes; 0 without a tunnel
 */
public record ReconcileResult(
        PeerView view,
        Plan plan,
        Dump dump,
        Table desired,
        List<Change> applied,
        List<Failure> failures,
        boolean tunnelUp,
        List<Hop> hops,
        int workloadMtu) {
    public ReconcileResult {
        applied = List.copyOf(applied);
        failures = List.copyOf(failures);
    }

    /** Whether the kernel is as desired, except for conflicts with foreign routes and for single links that do not forward. */
    public boolean good() {
        return tunnelUp
                && failures.stream()
                        .allMatch(failure -> failure.foreign()
                                || (failure.change() instanceof Change.EnableForwarding enable
                                        && !enable.link().isEmpty()));
    }

    /** Whether the kernel is now as desired. */
    public boolean settled() {
        return tunnelUp && failures.isEmpty();
    }

    /** The refused changes that leave a subnet without its route. */
    public Map<Prefix, Failure> missing() {
        Map<Prefix, Failure> missing = new HashMap<>();
        failures.forEach(failure -> failure.change().destination().ifPresent(dst -> missing.putIfAbsent(dst, failure)));
        return missing;
    }

    /** Changes that the kernel refused for any reason. */
    public Set<Change> refused() {
        return failures.stream().map(Failure::change).collect(Collectors.toUnmodifiableSet());
    }

    /** Number of desired routes that are in the kernel now. */
    public int installed() {
        return tunnelUp ? Math.max(0, desired.routes().size() - missing().size()) : 0;
    }

    /** The names of the links that encapsulate: the tunnel, and those of other carriers. */
    public List<String> tunnelLinks(String tunnel) {
        return Stream.concat(Stream.of(tunnel), dump.devices().stream().map(Device::name))
                .toList();
    }
}
