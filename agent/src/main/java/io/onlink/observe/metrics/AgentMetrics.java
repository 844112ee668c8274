package io.onlink.observe.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.PairStatus;
import io.onlink.mesh.NodeName;
import io.onlink.probe.Path;
import io.onlink.probe.Prober;
import io.onlink.route.Failure;
import io.onlink.route.LinkCounters;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The agent's metrics, and those of the process and the JVM ({@code process_*}, {@code jvm_*}).
 *
 * <p>The agent's thread reports passes. Any thread may scrape.
 */
public final class AgentMetrics {
    private static final double[] DURATION_BUCKETS = {.001, .005, .025, .1, .5, 2};
    private static final double[] CONVERGENCE_BUCKETS = {.01, .05, .1, .25, .5, 1, 2.5, 5, 10};
    private static final double[] RTT_BUCKETS = {.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1};
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), Clock.SYSTEM);
    private final ExpositionFormats formats = ExpositionFormats.init();
    private final InstantSource clock;
    private final ScrapeTime scrapeTime;
    private final PerPeer perPeer = new PerPeer();
    private final GuardSeries guardSeries = new GuardSeries();
    private final Readings readings = new Readings();
    private final Histogram durations;
    private final Histogram convergence;
    private final Histogram roundTrips;
    private volatile Gauges gauges = Gauges.NONE;
    private final AtomicBoolean scraped = new AtomicBoolean();
    private volatile long lastSuccessMillis;

    /**
     * All series start at 0.
     *
     * @param revision commit of this build
     * @param tunnelCounters called at each scrape; must be fast and return {@link LinkCounters#ZERO} without a tunnel
     * @param clock the host's clock, for the time of the last successful pass
     */
    public AgentMetrics(String version, String revision, Supplier<LinkCounters> tunnelCounters, InstantSource clock) {
        this.clock = clock;
        String java = Runtime.version().toString();
        Labels build = Labels.of("version", version, "revision", revision, "java", java);
        this.scrapeTime = new ScrapeTime(build, tunnelCounters, () -> gauges);
        PrometheusRegistry registry = meters.getPrometheusRegistry();
        registry.register(scrapeTime);
        registry.register(perPeer);
        registry.register(guardSeries);
        registry.register(readings);
        this.durations = histogram(registry, Metric.RECONCILE_DURATION, DURATION_BUCKETS);
        this.convergence = histogram(registry, Metric.CONVERGENCE, CONVERGENCE_BUCKETS);
        this.roundTrips = histogram(registry, Metric.GOSSIP_PROBE_RTT, RTT_BUCKETS);
        registerGauges();
        registerCounters();
    }

    public void record(Pass pass) {
        durations.labelValues(pass.trigger()).observe(pass.nanos() / NANOS_PER_SECOND);
        counter(Metric.RECONCILES, pass.ok() ? "ok" : "error").increment();
        if (pass.ok()) {
            lastSuccessMillis = clock.millis();
        }
        pass.appliedByOp()
                .forEach((op, n) -> counter(Metric.ROUTE_OPERATIONS, op, "ok").increment(n));
        pass.driftByKind()
                .forEach((kind, n) -> counter(Metric.ROUTE_DRIFT_REPAIRS, kind).increment(n));
        pass.failures().forEach(this::count);
    }

    private void count(Failure failure) {
        String errno = Metric.ROUTE_ERRORS.knows(0, failure.errno()) ? failure.errno() : Label.OTHER;
        counter(Metric.ROUTE_ERRORS, errno).increment();
        String op = failure.change().operation();
        if (!op.isEmpty()) {
            counter(Metric.ROUTE_OPERATIONS, op, "error").increment();
        }
    }

    public void gauges(Gauges now) {
        gauges = now;
    }

    /** Counts a pass that was triggered by lost kernel notifications. */
    public void resync() {
        counter(Metric.NETLINK_RESYNCS).increment();
    }

    /** Records the time from news to route. The kind is join or leave. Any thread. */
    public void converged(String kind, long nanos) {
        convergence.labelValues(kind).observe(nanos / NANOS_PER_SECOND);
    }

    /** Records the round-trip time of a gossip probe. Any thread. */
    public void roundTrip(long nanos) {
        roundTrips.observe(nanos / NANOS_PER_SECOND);
    }

    public void node(String name, Ipv4 nodeIp, List<Prefix> subnets) {
        String all = subnets.stream().map(Prefix::toString).collect(Collectors.joining(","));
        scrapeTime.node(Labels.of("node", name, "node_ip", nodeIp.toString(), "subnet", all));
    }

    // The suppliers below are called at each scrape, on the scraping thread. Until they are set, the metrics are 0.

    /** Connects a metric with labels. The keys are label values; two labels are joined by a slash. */
    public void read(Metric metric, Supplier<? extends Map<String, ? extends Number>> values) {
        readings.source(metric, values);
    }

    /** Connects a metric without labels. */
    public void figure(Metric metric, DoubleSupplier value) {
        readings.source(metric, () -> Map.of("", value.getAsDouble()));
    }

    public void gossip(Supplier<GossipCounts> counts) {
        scrapeTime.gossip(counts);
    }

    /** Number of problems on this host, by kind. */
    public void obstacles(Supplier<Map<String, Integer>> byKind) {
        scrapeTime.obstacles(byKind);
    }

    public void memory(Supplier<MemoryCounts> counts) {
        scrapeTime.memory(counts);
    }

    public void paths(Supplier<List<Path>> source, Supplier<Prober.Counts> counts) {
        perPeer(new PathSeries(source));
        read(
                Metric.PATHS,
                () -> source.get().stream()
                        .collect(Collectors.groupingBy(path -> path.verdict().label(), Collectors.counting())));
        figure(Metric.PROBES_SENT, () -> counts.get().sent());
        figure(Metric.PROBES_ANSWERED, () -> counts.get().answered());
        figure(Metric.PROBES_SERVED, () -> counts.get().served());
    }

    /** The state of encryption with each peer. */
    public void encryption(Supplier<Map<NodeName, PairStatus>> pairs) {
        perPeer(series -> pairs.get().forEach((peer, pair) -> {
            if (pair.kind() != PairStatus.Kind.OFF) {
                series.add(Metric.PEER_ENCRYPTION, peer.text(), pair.kind().label(), 1);
            }
            if (pair.kind() == PairStatus.Kind.ENCRYPTED) {
                series.add(Metric.PEER_ENCRYPTED_SINCE, peer.text(), (double) pair.since());
            }
        }));
        read(
                Metric.ENCRYPTION_PEERS,
                () -> pairs.get().values().stream()
                        .collect(Collectors.groupingBy(pair -> pair.kind().label(), Collectors.counting())));
    }

    /** Whether the prober works. Without a prober there is no series. */
    public void probing(BooleanSupplier up) {
        Gauge.builder(Metric.PROBE_UP.family(), () -> up.getAsBoolean() ? 1 : 0)
                .description(Metric.PROBE_UP.help())
                .register(meters);
    }

    public void keys(Supplier<KeyState> keys) {
        scrapeTime.keys(keys);
    }

    /** With more peers than this, no peer has its own series. 0 means never. */
    public void peerLimit(int most) {
        perPeer.limit(most);
    }

    /** Sets the current peers. The series of all others end. */
    public void peers(List<PeerRoutes> now) {
        perPeer.peers(now);
    }

    /** Adds a source of per-peer series. */
    public void perPeer(PeerSource source) {
        perPeer.source(source);
    }

    public void guard(Supplier<GuardState> state) {
        guardSeries.from(state);
    }

    /** Returns the page in the format of the Accept header: OpenMetrics 1.0 or the Prometheus text format 0.0.4. */
    public String scrape(String acceptHeader) {
        if (scraped.compareAndSet(false, true)) {
            registerProcess(meters.getPrometheusRegistry());
        }
        return meters.scrape(texts(acceptHeader));
    }

    /** Content type of {@link #scrape} for this header. */
    public String contentType(String acceptHeader) {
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

    private static Histogram histogram(PrometheusRegistry registry, Metric metric, double... bounds) {
        Histogram histogram = Histogram.builder()
                .name(metric.family())
                .help(metric.help())
                .labelNames(metric.labels().stream().map(Label::name).toArray(String[]::new))
                .classicOnly()
                .classicUpperBounds(bounds)
                .register(registry);
        metric.labels().forEach(label -> label.values().forEach(histogram::initLabelValues));
        return histogram;
    }

    private void registerGauges() {
        gauge(Metric.MEMBERS, Tags.of("state", "alive"), Gauges::alive);
        gauge(Metric.MEMBERS, Tags.of("state", "held"), Gauges::held);
        gauge(Metric.MEMBERS, Tags.of("state", "left"), Gauges::left);
        gauge(Metric.MEMBERS_GUARDED, Tags.empty(), Gauges::guarded);
        gauge(Metric.ROUTES_DESIRED, Tags.empty(), Gauges::routesDesired);
        gauge(Metric.ROUTES_INSTALLED, Tags.empty(), Gauges::routesInstalled);
        gauge(Metric.ROUTE_CONFLICTS, Tags.of("reason", "foreign_proto"), Gauges::foreignConflicts);
        gauge(Metric.TUNNEL_UP, Tags.empty(), now -> now.tunnelUp() ? 1 : 0);
        gauge(Metric.TUNNEL_MTU, Tags.empty(), Gauges::tunnelMtu);
        Gauge.builder(Metric.RECONCILE_LAST_SUCCESS.family(), () -> lastSuccessMillis / 1e3)
                .description(Metric.RECONCILE_LAST_SUCCESS.help())
                .register(meters);
    }

    private void gauge(Metric metric, Tags tags, ToIntFunction<Gauges> figure) {
        Gauge.builder(metric.family(), () -> figure.applyAsInt(gauges))
                .description(metric.help())
                .tags(tags)
                .register(meters);
    }

    private void registerCounters() {
        for (String result : Metric.RECONCILES.labels().get(0).values()) {
            counter(Metric.RECONCILES, result);
            for (String op : Metric.ROUTE_OPERATIONS.labels().get(0).values()) {
                counter(Metric.ROUTE_OPERATIONS, op, result);
            }
        }
        Metric.ROUTE_ERRORS.labels().get(0).values().forEach(errno -> counter(Metric.ROUTE_ERRORS, errno));
        Metric.ROUTE_DRIFT_REPAIRS.labels().get(0).values().forEach(kind -> counter(Metric.ROUTE_DRIFT_REPAIRS, kind));
        counter(Metric.NETLINK_RESYNCS);
    }

    /** Returns the counter with these label values. */
    private Counter counter(Metric metric, String... values) {
        Tags tags = Tags.empty();
        for (int i = 0; i < values.length; i++) {
            tags = tags.and(metric.labels().get(i).name(), values[i]);
        }
        return Counter.builder(metric.family())
                .description(metric.help())
                .tags(tags)
                .register(meters);
    }

    /**
     * Called at the first scrape, because loading java.management would slow down the start. Native memory tracking and
     * allocation listeners are left out to save memory.
     */
    private static void registerProcess(PrometheusRegistry registry) {
        ProcessMetrics.builder().register(registry);
        JvmRuntimeInfoMetric.builder().register(registry);
        JvmMemoryMetrics.builder().register(registry);
        JvmBufferPoolMetrics.builder().register(registry);
        JvmGarbageCollectorMetrics.builder().register(registry);
        JvmThreadsMetrics.builder().register(registry);
    }
}
