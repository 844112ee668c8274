package io.onlink.observe.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Per-peer series, up to a number of peers. A mesh of n nodes has n(n-1) series of each metric, which can overload
 * Prometheus. Above the limit no peer has series, and {@link Metric#PEER_SERIES_LIMITED} is 1.
 */
final class PerPeer implements MultiCollector {
    private static final Logger LOG = LoggerFactory.getLogger(PerPeer.class);

    private final List<PeerSource> sources = new CopyOnWriteArrayList<>();

    /** Sources that failed at the last scrape. A failure is logged once. */
    private final Set<PeerSource> failed = new HashSet<>();

    private volatile int limit = Integer.MAX_VALUE;
    private volatile List<PeerRoutes> peers = List.of();
    private PeerSeries.Peers labelled = PeerSeries.Peers.NONE;

    void limit(int most) {
        limit = most;
    }

    void source(PeerSource source) {
        sources.add(source);
    }

    void peers(List<PeerRoutes> now) {
        peers = List.copyOf(now);
    }

    @Override
    public synchronized MetricSnapshots collect() {
        if (!peers.equals(labelled.all())) {
            labelled = PeerSeries.Peers.of(peers);
        }
        PeerSeries.Peers now = labelled;
        boolean limited = now.all().size() > limit;
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        all.metricSnapshot(GaugeSnapshot.builder()
                .name(Metric.PEER_SERIES_LIMITED.family())
                .help(Metric.PEER_SERIES_LIMITED.help())
                .dataPoint(
                        GaugeDataPointSnapshot.builder().value(limited ? 1 : 0).build())
                .build());
        if (!limited) {
            PeerSeries series = new PeerSeries(now);
            now.all().forEach(peer -> series.add(Metric.PEER_ROUTE_INSTALLED, peer.name(), peer.installed() ? 1 : 0));
            sources.forEach(source -> add(source, series));
            series.render(all);
        }
        return all.build();
    }

    private void add(PeerSource source, PeerSeries series) {
        try {
            source.addTo(series);
            failed.remove(source);
        } catch (RuntimeException e) {
            if (failed.add(source)) {
                LOG.warn("cannot read metrics of the peers; leaving them out until that works", e);
            }
        }
    }
}
