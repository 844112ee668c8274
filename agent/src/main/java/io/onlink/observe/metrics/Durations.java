package io.onlink.observe.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A histogram of durations with fixed labels. It counts before the client library is loaded. Any thread. */
final class Durations implements MultiCollector {
    private final Metric metric;
    private final double[] bounds;
    private final Map<List<String>, Series> byLabels = new HashMap<>();

    private final class Series {
        final long[] counts = new long[bounds.length];
        double sum;
    }

    /** Takes the upper bounds of the buckets in seconds, ascending. */
    Durations(Metric metric, double... bounds) {
        this.metric = metric;
        this.bounds = Arrays.copyOf(bounds, bounds.length + 1);
        this.bounds[bounds.length] = Double.POSITIVE_INFINITY;
        metric.combinations().forEach(labels -> byLabels.put(labels, new Series()));
    }

    synchronized void observe(long nanos, String... labelValues) {
        double seconds = nanos / 1e9;
        int bucket = 0;
        while (seconds > bounds[bucket]) {
            bucket++;
        }
        Series series = Objects.requireNonNull(byLabels.get(metric.listed(labelValues)));
        series.counts[bucket]++;
        series.sum += seconds;
    }

    @Override
    public synchronized MetricSnapshots collect() {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(metric.family()).help(metric.help());
        byLabels.forEach((labels, series) -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                .labels(Labels.of(metric.labelNames(), labels))
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, series.counts))
                .sum(series.sum)
                .build()));
        return MetricSnapshots.of(histogram.build());
    }
}
