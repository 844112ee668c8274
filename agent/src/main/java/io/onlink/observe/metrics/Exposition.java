package io.onlink.observe.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Renders readings, and the metrics of the process and the JVM. One thread at a time.
 *
 * <p>Counters and gauges with fixed labels are Micrometer's meters. A collector renders the series that come and go.
 */
final class Exposition {
    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), Clock.SYSTEM);
    private final ExpositionFormats formats = ExpositionFormats.init();
    private Readings readings = new Readings();

    /** Native memory tracking and allocation listeners are left out to save memory. */
    Exposition(List<MultiCollector> histograms) {
        PrometheusRegistry registry = meters.getPrometheusRegistry();
        for (Metric metric : Metric.values()) {
            if (metric.isFixed() && metric.type() != Metric.Type.HISTOGRAM) {
                metric.combinations().forEach(labels -> addMeter(metric, labels));
            }
        }
        MultiCollector changing = this::changingSeries;
        registry.register(changing);
        histograms.forEach(registry::register);
        ProcessMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
    }

    private void addMeter(Metric metric, List<String> labels) {
        Tags tags = Tags.empty();
        for (int i = 0; i < labels.size(); i++) {
            tags = tags.and(metric.labels().get(i).name(), labels.get(i));
        }
        ToDoubleFunction<Exposition> value =
                page -> page.readings.series(metric).getOrDefault(labels, 0.0);
        if (metric.type() == Metric.Type.COUNTER) {
            FunctionCounter.builder(metric.family(), this, value)
                    .description(metric.help())
                    .tags(tags)
                    .register(meters);
        } else {
            Gauge.builder(metric.family(), this, value)
                    .description(metric.help())
                    .tags(tags)
                    .register(meters);
        }
    }

    private MetricSnapshots changingSeries() {
        return new MetricSnapshots(Arrays.stream(Metric.values())
                .filter(metric -> !metric.isFixed())
                .map(this::snapshot)
                .toList());
    }

    private MetricSnapshot snapshot(Metric metric) {
        MetricMetadata about = new MetricMetadata(metric.family(), metric.help());
        return switch (metric.type()) {
            case COUNTER ->
                new CounterSnapshot(
                        about, points(metric, (labels, n) -> new CounterDataPointSnapshot(n, labels, null, 0)));
            case GAUGE ->
                new GaugeSnapshot(about, points(metric, (labels, n) -> new GaugeDataPointSnapshot(n, labels, null)));
            case INFO -> new InfoSnapshot(about, points(metric, (labels, n) -> new InfoDataPointSnapshot(labels)));
            case HISTOGRAM -> throw new IllegalStateException(metric.series() + " needs fixed labels");
        };
    }

    private <T> List<T> points(Metric metric, BiFunction<Labels, Double, T> point) {
        List<String> names = metric.labelNames();
        return readings.series(metric).entrySet().stream()
                .map(series -> point.apply(Labels.of(names, series.getKey()), series.getValue()))
                .toList();
    }

    String page(Readings now, String acceptHeader) {
        readings = now;
        return meters.scrape(texts(acceptHeader));
    }

    String contentType(String acceptHeader) {
        return formats.findWriter(texts(acceptHeader)).getContentType();
    }

    /**
     * Removes protobuf from the header. Prometheus asks for it first if native histograms are enabled, and the client
     * library would choose it, but the code to write it is not included.
     */
    private static String texts(String acceptHeader) {
        return Arrays.stream(acceptHeader.split(","))
                .filter(type -> !type.contains("protobuf"))
                .collect(Collectors.joining(","));
    }
}
