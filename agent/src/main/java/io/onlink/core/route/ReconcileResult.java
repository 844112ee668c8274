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
 * What one pass has found in the kernel and changed there. Status, metrics and probes read it.
 *
 * @param view the peers to route to
 * @param plan the ways to those peers, and Onlink's routes and links that remain although no peer needs them
 * @param dump the kernel's state before routes were changed
 * @param desired the routes and nexthop objects that the kernel should have
 * @param applied the changes that the kernel has accepted, in order
 * @param failures the changes that the kernel has refused
 * @param tunnelUp whether the IPIP tunnel exists, is up and has its address
 * @param hops the way in use for each peer and address family
 * @param workloadMtu the MTU in bytes for a new network of workloads; 0 without a tunnel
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

    /**
     * Returns whether the tunnel is up and the kernel has accepted every change, with two exceptions: a conflicting
     * route may have blocked ours, and enabling IP forwarding on a single link may have failed.
     */
    public boolean good() {
        return tunnelUp
                && failures.stream()
                        .allMatch(failure -> failure.foreign()
                                || (failure.change() instanceof Change.EnableForwarding enable
                                        && !enable.link().isEmpty()));
    }

    /** Returns whether the tunnel is up and the kernel has accepted every change, so that no retry is needed. */
    public boolean settled() {
        return tunnelUp && failures.isEmpty();
    }

    /** Returns the destinations whose route the pass could not write, each with the kernel's first refusal. */
    public Map<Prefix, Failure> missing() {
        Map<Prefix, Failure> missing = new HashMap<>();
        failures.forEach(failure -> failure.change().destination().ifPresent(dst -> missing.putIfAbsent(dst, failure)));
        return missing;
    }

    /** Returns the changes that the kernel has refused in this pass, without their errors. */
    public Set<Change> refused() {
        return failures.stream().map(Failure::change).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns how many of the desired routes to peers are in the kernel after the pass; 0 if the tunnel is down. */
    public int installed() {
        return tunnelUp ? Math.max(0, desired.routes().size() - missing().size()) : 0;
    }

    /** Returns the names of all links that encapsulate: the IPIP link {@code tunnel}, and those of other carriers. */
    public List<String> tunnelLinks(String tunnel) {
        return Stream.concat(Stream.of(tunnel), dump.devices().stream().map(Device::name))
                .toList();
    }
}
