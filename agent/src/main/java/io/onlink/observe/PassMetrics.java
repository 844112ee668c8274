package io.onlink.observe;

import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Link;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Source;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Turns pass reports into metrics. Any thread. */
public final class PassMetrics implements Source {
    private final AgentMetrics metrics;
    private final String tunnel;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final long startedAt;
    private long succeededAt;

    /** Counters, and gauges that keep their last value while the kernel cannot be read. */
    private final Readings kept = new Readings();

    private Supplier<Set<NodeName>> routed = Set::of;
    private Status status = Status.STARTING;
    private PassReport.Members members = new PassReport.Members(0, 0, 0, 0);

    /** The clock is the host's, for the time of the last successful pass. Ages come from {@code nanos}. */
    public PassMetrics(AgentMetrics metrics, String tunnel, InstantSource clock, LongSupplier nanos) {
        this.metrics = metrics;
        this.tunnel = tunnel;
        this.clock = clock;
        this.nanos = nanos;
        this.startedAt = nanos.getAsLong();
        this.succeededAt = startedAt;
    }

    public synchronized void count(PassReport report) {
        metrics.passed(report.trigger().label(), Math.max(0, report.nanos()));
        status = report.status();
        members = report.members();
        ReconcileResult result = report.result();
        // A conflict with another program's route is no error.
        boolean ok = result != null && result.failures().stream().allMatch(Failure::foreign);
        kept.add(Metric.RECONCILES, 1, ok ? "ok" : "error");
        if (ok) {
            kept.set(Metric.RECONCILE_LAST_SUCCESS, clock.millis() / 1e3);
            succeededAt = nanos.getAsLong();
        }
        kept.add(Metric.NETLINK_RESYNCS, report.overrun() ? 1 : 0);
        report.repairs().forEach(this::countDrift);
        if (result != null) {
            result.applied().forEach(change -> countOperation(change, "ok"));
            int conflicts = 0;
            for (Failure failure : result.failures()) {
                countOperation(failure.change(), "error");
                kept.add(Metric.ROUTE_ERRORS, 1, failure.errno());
                conflicts += failure.foreign() ? 1 : 0;
            }
            kept.set(Metric.ROUTE_CONFLICTS, conflicts, "foreign_proto");
            kept.set(
                    Metric.TUNNEL_MTU, result.dump().link(tunnel).map(Link::mtu).orElse(0));
            routed = report::routedPeers;
            metrics.peers(result.view().peers());
        }
    }

    private void countOperation(Change change, String result) {
        if (!change.operation().isEmpty()) {
            kept.add(Metric.ROUTE_OPERATIONS, 1, change.operation(), result);
        }
    }

    /** An unreachable route carries no traffic, and systemd-networkd deletes it at each {@code netplan apply}. */
    private void countDrift(Change repair) {
        if (repair.changedRoute().isPresent() || repair instanceof Change.ReplaceNexthop) {
            kept.add(Metric.ROUTE_DRIFT_REPAIRS, 1, HistoryRecorder.kind(repair));
        }
    }

    @Override
    public synchronized void measure(Readings to) {
        to.setAll(kept);
        long now = nanos.getAsLong();
        to.set(Metric.UPTIME, (now - startedAt) / 1e9);
        to.set(Metric.RECONCILE_AGE, (now - succeededAt) / 1e9);
        to.set(Metric.MEMBERS, members.alive(), "alive");
        to.set(Metric.MEMBERS, members.silent(), "held");
        to.set(Metric.MEMBERS, members.left(), "left");
        to.set(Metric.MEMBERS_GUARDED, members.guarded());
        to.set(Metric.MEMBERS_REMEMBERED, status.cachedPeers());
        to.set(
                Metric.MEMBERSHIP_VIEW_INFO,
                1,
                String.format("%016x", status.viewHash().getAsLong()));
        to.set(Metric.ROUTES_DESIRED, status.routesDesired());
        to.set(Metric.ROUTES_INSTALLED, status.routesInstalled());
        to.set(Metric.TUNNEL_UP, status.tunnelUp() ? 1 : 0);
        status.view()
                .rejections()
                .forEach(claim ->
                        to.add(Metric.CLAIMS_REJECTED, 1, claim.reason().label()));
        Set<NodeName> installed = to.peers().isEmpty() ? Set.of() : routed.get();
        for (Peer peer : to.peers()) {
            to.set(
                    Metric.PEER_ROUTE_INSTALLED,
                    installed.contains(peer.name()) ? 1 : 0,
                    peer.name().text());
        }
    }
}
