package io.onlink.feature.report;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Report;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Remembers which peers say that they refuse this host's subnet. They then have no route back, which looks like a
 * firewall from here. Their own settings decide that, so this host can learn it only from their reports. Thread-safe.
 */
public final class Refusals {
    private final NodeName self;
    private final Predicate<NodeName> isUnreachable;
    private volatile Map<NodeName, String> reasons = Map.of();

    /** {@code isUnreachable} says whether the probes to a peer fail at present. */
    public Refusals(NodeName self, Predicate<NodeName> isUnreachable) {
        this.self = self;
        this.isUnreachable = isUnreachable;
    }

    /** Returns whether this peer should be asked for its report. */
    public boolean concerns(NodeName peer) {
        return isUnreachable.test(peer);
    }

    /** Replaces what is known by these reports of the peers. */
    public void hear(Map<NodeName, Report> reports) {
        Map<NodeName, String> now = new TreeMap<>();
        reports.forEach((peer, report) -> report.paths().stream()
                .filter(path -> path.peer().equals(self.text()) && path.isUnrouted())
                .forEach(path -> now.put(peer, path.text())));
        reasons = now;
    }

    /** Adds an error for the first peer that refuses this host, and still does not answer its probes. */
    public void describe(NodeStatus.Builder to) {
        reasons.entrySet().stream()
                .filter(refusal -> concerns(refusal.getKey()))
                .findFirst()
                .ifPresent(refusal -> to.problem(Code.OWN_CLAIM
                        .error(refusal.getKey() + " has no route to this host, and says: " + refusal.getValue())
                        .advise("correct this host's subnet, or see 'onlink status " + refusal.getKey() + "'")));
    }
}
