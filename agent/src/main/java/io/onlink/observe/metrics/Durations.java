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

/** A histogram of durations with at most one label. It counts before the client library is loaded. Any thread. */
final class Durations implements MultiCollector {
    /** The label value of a metric without labels. */
    static final String NO_LABEL = "";

    private final Metric metric;
    private final double[] bounds;
    private final Map<String, Series> byLabel = new HashMap<>();

    private final class Series {
        final long[] counts = new long[bounds.length];
        double sum;
    }

    /** Takes the upper bounds of the buckets in seconds, ascending. */
    Durations(Metric metric, double... bounds) {
        this.metric = metric;
        this.bounds = Arrays.copyOf(bounds, bounds.length + 1);
        this.bounds[bounds.length] = Double.POSITIVE_INFINITY;
        for (String label : metric.labels().isEmpty()
                ? List.of(NO_LABEL)
                : metric.labels().get(0).values()) {
            byLabel.put(label, new Series());
        }
    }

    synchronized void observe(String label, long nanos) {
        double seconds = nanos / 1e9;
        int bucket = 0;
        while (seconds > bounds[bucket]) {
            bucket++;
        }
        Series series = byLabel.computeIfAbsent(label, unknown -> new Series());
        series.counts[bucket]++;
        series.sum += seconds;
    }

    @Override
    public synchronized MetricSnapshots collect() {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(metric.family()).help(metric.help());
        byLabel.forEach((label, series) -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                .labels(
                        label.equals(NO_LABEL)
                                ? Labels.EMPTY
                                : Labels.of(metric.labels().get(0).name(), label))
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, series.counts))
                .sum(series.sum)
                .build()));
        return MetricSnapshots.of(histogram.build());
    }
}
