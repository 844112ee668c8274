package io.onlink.feature.path;

import io.onlink.core.status.PathStatus;
import io.onlink.feature.path.probe.Prober;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;

/** The metrics of probes and paths. */
public final class PathMetrics {
    private PathMetrics() {}

    public static void measure(Prober.Counts counts, Readings to) {
        to.add(Metric.PROBES_SENT, (double) counts.sent());
        to.add(Metric.PROBES_ANSWERED, (double) counts.answered());
        to.add(Metric.PROBES_SERVED, (double) counts.served());
    }

    /** Unknown values have no series. */
    public static void measure(PathStatus path, Readings to) {
        to.add(Metric.PATHS, 1, path.verdict().label());
        String peer = path.peer().text();
        if (!to.shows(peer, path.severity() > 1)) {
            return;
        }
        if (path.up() || path.down()) {
            to.set(Metric.PEER_UP, path.up() ? 1 : 0, peer);
        }
        to.set(Metric.PEER_PROBE_LOSS, path.loss(), peer);
        if (path.roundTripNanos() > 0) {
            to.set(Metric.PEER_RTT, path.roundTripNanos() / 1e9, peer);
        }
        if (path.mtu() > 0) {
            to.set(Metric.PEER_PATH_MTU, path.mtu(), peer);
        }
        // The other verdicts would add ten series with 0 for each peer.
        to.set(Metric.PEER_VERDICT, 1, peer, path.verdict().label());
    }
}
