package io.onlink.observe;

import io.onlink.agent.PassReport;
import io.onlink.agent.Status;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Rejection;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Gauges;
import io.onlink.observe.metrics.Pass;
import io.onlink.observe.metrics.PeerRoutes;
import io.onlink.route.Change;
import io.onlink.route.Failure;
import io.onlink.route.Link;
import io.onlink.route.ReconcileResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns pass reports into metrics. One thread. */
public final class PassMetrics {
    private final AgentMetrics metrics;
    private final String tunnel;

    // These keep their last value while the kernel cannot be read.
    private int mtu;
    private int conflicts;

    public PassMetrics(AgentMetrics metrics, String tunnel) {
        this.metrics = metrics;
        this.tunnel = tunnel;
    }

    public void count(PassReport report) {
        ReconcileResult result = report.result();
        metrics.record(new Pass(
                report.trigger(),
                Math.max(0, report.nanos()),
                result != null && result.failures().stream().allMatch(Failure::foreign),
                appliedByOperation(result),
                result == null ? List.of() : result.failures(),
                driftByKind(report.repairs())));
        if (report.overrun()) {
            metrics.resync();
        }
        if (result != null) {
            mtu = result.dump().link(tunnel).map(Link::mtu).orElse(0);
            conflicts =
                    (int) result.failures().stream().filter(Failure::foreign).count();
            Set<NodeName> routed = report.routedPeers();
            metrics.peers(result.view().peers().stream()
                    .map(peer -> new PeerRoutes(peer.name().text(), peer.nodeIp(), routed.contains(peer.name())))
                    .toList());
        }
        metrics.gauges(gauges(report));
    }

    private static Map<String, Long> appliedByOperation(@Nullable ReconcileResult result) {
        return result == null
                ? Map.of()
                : result.applied().stream()
                        .map(Change::operation)
                        .filter(operation -> !operation.isEmpty())
                        .collect(Collectors.groupingBy(operation -> operation, Collectors.counting()));
    }

    private static Map<String, Integer> driftByKind(List<Change> repairs) {
        Map<String, Integer> drift = new HashMap<>();
        for (Change change : repairs) {
            String kind = change instanceof Change.AddRoute || change instanceof Change.SetUnreachable
                    ? "missing"
                    : change instanceof Change.DeleteRoute
                            ? "extra"
                            : change.operation().equals("replace") ? "changed" : "";
            if (!kind.isEmpty()) {
                drift.merge(kind, 1, Integer::sum);
            }
        }
        return drift;
    }

    private Gauges gauges(PassReport report) {
        Status status = report.status();
        Map<String, Integer> rejected = new HashMap<>();
        for (Rejection rejection : status.view().rejections()) {
            rejected.merge(rejection.reason().label(), 1, Integer::sum);
        }
        return new Gauges(
                report.members().alive(),
                report.members().held(),
                report.members().guarded(),
                report.members().left(),
                status.routesDesired(),
                status.routesInstalled(),
                status.tunnelUp(),
                mtu,
                rejected,
                conflicts,
                status.viewHash());
    }
}
