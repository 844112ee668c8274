package io.onlink.observe.metrics;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.PairStatus;
import io.onlink.mesh.NodeName;
import io.onlink.probe.Path;
import io.onlink.probe.Prober;
import io.onlink.route.Failure;
import io.onlink.route.LinkCounters;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The agent's metrics, and those of the process and the JVM ({@code process_*}, {@code jvm_*}).
 *
 * <p>The agent's thread reports passes. Any thread may scrape. The libraries are loaded at the first scrape, so
 * that they do not delay the first route.
 */
public final class AgentMetrics {
    private static final double[] DURATION_BUCKETS = {.001, .005, .025, .1, .5, 2};
    private static final double[] CONVERGENCE_BUCKETS = {.01, .05, .1, .25, .5, 1, 2.5, 5, 10};
    private static final double[] RTT_BUCKETS = {.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1};

    private record Series(Metric metric, List<String> labels) {}

    private final Map<Series, AtomicLong> counters = new ConcurrentHashMap<>();
    private final InstantSource clock;
    private final ScrapeTime scrapeTime;
    private final PerPeer perPeer = new PerPeer();
    private final GuardSeries guardSeries = new GuardSeries();
    private final Readings readings = new Readings();
    private final Durations durations = new Durations(Metric.RECONCILE_DURATION, DURATION_BUCKETS);
    private final Durations convergence = new Durations(Metric.CONVERGENCE, CONVERGENCE_BUCKETS);
    private final Durations roundTrips = new Durations(Metric.GOSSIP_PROBE_RTT, RTT_BUCKETS);
    private volatile Gauges gauges = Gauges.NONE;
    private volatile @Nullable BooleanSupplier probing;
    private final AtomicBoolean probingAdded = new AtomicBoolean();
    private @Nullable Exposition exposition;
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
        this.scrapeTime = new ScrapeTime(
                () -> Labels.of(
                        "version",
                        version,
                        "revision",
                        revision,
                        "java",
                        Runtime.version().toString()),
                tunnelCounters,
                () -> gauges);
    }

    public void record(Pass pass) {
        durations.observe(pass.trigger(), pass.nanos());
        counter(Metric.RECONCILES, pass.ok() ? "ok" : "error").incrementAndGet();
        if (pass.ok()) {
            lastSuccessMillis = clock.millis();
        }
        pass.appliedByOp()
                .forEach((op, n) -> counter(Metric.ROUTE_OPERATIONS, op, "ok").addAndGet(n));
        pass.driftByKind()
                .forEach((kind, n) -> counter(Metric.ROUTE_DRIFT_REPAIRS, kind).addAndGet(n));
        pass.failures().forEach(this::count);
    }

    private void count(Failure failure) {
        String errno = Metric.ROUTE_ERRORS.knows(0, failure.errno()) ? failure.errno() : Label.OTHER;
        counter(Metric.ROUTE_ERRORS, errno).incrementAndGet();
        String op = failure.change().operation();
        if (!op.isEmpty()) {
            counter(Metric.ROUTE_OPERATIONS, op, "error").incrementAndGet();
        }
    }

    public void gauges(Gauges now) {
        gauges = now;
    }

    /** Counts a pass that was triggered by lost kernel notifications. */
    public void resync() {
        counter(Metric.NETLINK_RESYNCS).incrementAndGet();
    }

    /** Records the time from news to route. The kind is join or leave. Any thread. */
    public void converged(String kind, long nanos) {
        convergence.observe(kind, nanos);
    }

    /** Records the round-trip time of a gossip probe. Any thread. */
    public void roundTrip(long nanos) {
        roundTrips.observe(Durations.NO_LABEL, nanos);
    }

    public void node(String name, Ipv4 nodeIp, List<Prefix> subnets) {
        String all = subnets.stream().map(Prefix::toString).collect(Collectors.joining(","));
        scrapeTime.node(() -> Labels.of("node", name, "node_ip", nodeIp.toString(), "subnet", all));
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
        probing = up;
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
        Exposition page = exposition();
        BooleanSupplier up = probing;
        if (up != null && probingAdded.compareAndSet(false, true)) {
            page.gauge(Metric.PROBE_UP, () -> up.getAsBoolean() ? 1 : 0);
        }
        return page.scrape(acceptHeader);
    }

    /** Content type of {@link #scrape} for this header. */
    public String contentType(String acceptHeader) {
        return exposition().contentType(acceptHeader);
    }

    private synchronized Exposition exposition() {
        if (exposition == null) {
            exposition = new Exposition(
                    List.of(scrapeTime, perPeer, guardSeries, readings, durations, convergence, roundTrips));
            addGauges(exposition);
            addCounters(exposition);
        }
        return exposition;
    }

    private void addGauges(Exposition page) {
        page.gauge(Metric.MEMBERS, () -> gauges.alive(), "alive");
        page.gauge(Metric.MEMBERS, () -> gauges.held(), "held");
        page.gauge(Metric.MEMBERS, () -> gauges.left(), "left");
        page.gauge(Metric.MEMBERS_GUARDED, () -> gauges.guarded());
        page.gauge(Metric.ROUTES_DESIRED, () -> gauges.routesDesired());
        page.gauge(Metric.ROUTES_INSTALLED, () -> gauges.routesInstalled());
        page.gauge(Metric.ROUTE_CONFLICTS, () -> gauges.foreignConflicts(), "foreign_proto");
        page.gauge(Metric.TUNNEL_UP, () -> gauges.tunnelUp() ? 1 : 0);
        page.gauge(Metric.TUNNEL_MTU, () -> gauges.tunnelMtu());
        page.gauge(Metric.RECONCILE_LAST_SUCCESS, () -> lastSuccessMillis / 1e3);
    }

    private void addCounters(Exposition page) {
        for (String result : Metric.RECONCILES.labels().get(0).values()) {
            counter(Metric.RECONCILES, result);
            for (String op : Metric.ROUTE_OPERATIONS.labels().get(0).values()) {
                counter(Metric.ROUTE_OPERATIONS, op, result);
            }
        }
        Metric.ROUTE_ERRORS.labels().get(0).values().forEach(errno -> counter(Metric.ROUTE_ERRORS, errno));
        Metric.ROUTE_DRIFT_REPAIRS.labels().get(0).values().forEach(kind -> counter(Metric.ROUTE_DRIFT_REPAIRS, kind));
        counter(Metric.NETLINK_RESYNCS);
        counters.forEach((series, count) -> page.counter(series.metric(), count, series.labels()));
    }

    /** Returns the counter with these label values, which {@link Metric} must list. */
    private AtomicLong counter(Metric metric, String... values) {
        return counters.computeIfAbsent(new Series(metric, List.of(values)), series -> new AtomicLong());
    }
}
