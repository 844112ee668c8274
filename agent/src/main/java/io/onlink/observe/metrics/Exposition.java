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
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Micrometer's registry with the metrics of the process and the JVM, and the formats of its page. */
final class Exposition {
    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), Clock.SYSTEM);
    private final ExpositionFormats formats = ExpositionFormats.init();

    /** Native memory tracking and allocation listeners are left out to save memory. */
    Exposition(List<MultiCollector> collectors) {
        PrometheusRegistry registry = meters.getPrometheusRegistry();
        collectors.forEach(registry::register);
        ProcessMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
    }

    /** Adds a series with these label values. */
    void gauge(Metric metric, Supplier<Number> value, String... labels) {
        Gauge.builder(metric.family(), value)
                .description(metric.help())
                .tags(tags(metric, List.of(labels)))
                .register(meters);
    }

    /** The same for a counter. The caller must keep a reference to it. */
    void counter(Metric metric, AtomicLong count, List<String> labels) {
        FunctionCounter.builder(metric.family(), count, AtomicLong::doubleValue)
                .description(metric.help())
                .tags(tags(metric, labels))
                .register(meters);
    }

    private static Tags tags(Metric metric, List<String> values) {
        Tags tags = Tags.empty();
        for (int i = 0; i < values.size(); i++) {
            tags = tags.and(metric.labels().get(i).name(), values.get(i));
        }
        return tags;
    }

    String scrape(String acceptHeader) {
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
