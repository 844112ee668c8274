package io.onlink.route;

import io.onlink.mesh.PeerView;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of one reconcile pass.
 *
 * @param view the peers to route to
 * @param dump the kernel's state before routes were changed
 * @param desired the desired routes and nexthop objects
 * @param applied successful changes, in order
 * @param failures refused changes
 * @param settled whether the kernel is now as desired
 * @param tunnelUp whether the tunnel exists, is up and has its address
 * @param hops the carrier of each peer and family
 * @param workloadMtu the largest packet in bytes that every carrier in normal use takes; 0 without a tunnel
 */
public record ReconcileResult(
        PeerView view,
        Dump dump,
        Table desired,
        List<Change> applied,
        List<Failure> failures,
        boolean settled,
        boolean tunnelUp,
        List<Hop> hops,
        int workloadMtu) {
    /** Without knowledge of carriers. */
    public ReconcileResult(
            PeerView view,
            Dump dump,
            Table desired,
            List<Change> applied,
            List<Failure> failures,
            boolean settled,
            boolean tunnelUp) {
        this(view, dump, desired, applied, failures, settled, tunnelUp, List.of(), 0);
    }

    public ReconcileResult {
        applied = List.copyOf(applied);
        failures = List.copyOf(failures);
    }

    /** Whether the kernel is as desired, except for routes that conflict with foreign ones. Those may be intended. */
    public boolean good() {
        return tunnelUp && failures.stream().allMatch(Failure::foreign);
    }

    /** Changes that the kernel refused for any reason. */
    public Set<Change> refused() {
        return failures.stream().map(Failure::change).collect(Collectors.toUnmodifiableSet());
    }

    /** The first problem, for people; empty if there is none. */
    public String trouble() {
        return failures.stream().findFirst().map(Failure::toString).orElse(tunnelUp ? "" : "the tunnel is not up");
    }

    /** Number of desired routes that are in the kernel now. */
    public int installed() {
        long refused = failures.stream()
                .filter(f -> f.change().destination().isPresent())
                .count();
        return tunnelUp ? (int) Math.max(0, desired.routes().size() - refused) : 0;
    }

    /** The names of the links that encapsulate: the tunnel, and those of other carriers. */
    public List<String> tunnelLinks(String tunnel) {
        return Stream.concat(Stream.of(tunnel), dump.devices().stream().map(Device::name))
                .toList();
    }
}
