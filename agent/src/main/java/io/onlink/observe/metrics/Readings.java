package io.onlink.observe.metrics;

import io.onlink.core.mesh.Peer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Values of series. One thread at a time.
 *
 * <p>Label values come in the order of {@link Metric}. One that is not listed there counts as {@value Label#OTHER}. If the
 * label has no such value, or the number of values is wrong, the methods throw IllegalArgumentException.
 */
public final class Readings {
    private final Map<Metric, Map<List<String>, Double>> values = new EnumMap<>(Metric.class);
    private final List<Peer> peers;
    private final int maxWorst;
    private final Set<String> worst = new HashSet<>();

    /** For a source that keeps its own totals. */
    public Readings() {
        this(List.of(), 0);
    }

    /** {@code maxWorst} is the number of further peers that get series because they have a fault. */
    Readings(List<Peer> peers, int maxWorst) {
        this.peers = peers;
        this.maxWorst = maxWorst;
    }

    /** The peers that get series of their own: none above {@code metrics-peer-series}. Other nodes' series are dropped. */
    public List<Peer> peers() {
        return peers;
    }

    /** Whether any peer gets series of its own. If not, a source can skip reading them. */
    public boolean perPeer() {
        return !peers.isEmpty();
    }

    /**
     * Returns whether this peer gets series of its own. Above {@code metrics-peer-series}, only the first few peers
     * with a fault do, so ask for the worst one first.
     */
    public boolean shows(String peer, boolean hasFault) {
        if (hasFault && worst.size() < maxWorst) {
            worst.add(peer);
        }
        return perPeer() || worst.contains(peer);
    }

    public void set(Metric metric, double value, String... labelValues) {
        series(metric).put(metric.listed(labelValues), value);
    }

    /** Sets all series of a metric. The keys are label values; several are joined by a slash. */
    public void set(Metric metric, Map<String, ? extends Number> byLabels) {
        series(metric).clear();
        byLabels.forEach((key, value) ->
                add(metric, value.doubleValue(), key.split("/", metric.labels().size())));
    }

    public void add(Metric metric, double amount, String... labelValues) {
        series(metric).merge(metric.listed(labelValues), amount, Double::sum);
    }

    /** Returns the value of a series, or nothing if it has not been set. */
    public OptionalDouble get(Metric metric, String... labelValues) {
        Double value = series(metric).get(metric.listed(labelValues));
        return value == null ? OptionalDouble.empty() : OptionalDouble.of(value);
    }

    /** Sets every series that the other has. */
    public void setAll(Readings other) {
        other.values.forEach((metric, series) -> series(metric).putAll(series));
        worst.addAll(other.worst);
    }

    /** Takes the metrics that were not written here from an earlier scrape. */
    void fillFrom(Readings earlier) {
        earlier.values.forEach(values::putIfAbsent);
    }

    void dropOtherPeers() {
        Set<String> names = peers.stream().map(peer -> peer.name().text()).collect(Collectors.toSet());
        values.forEach((metric, series) -> {
            if (metric.labels().contains(Label.peer())) {
                series.keySet().removeIf(labels -> !names.contains(labels.get(0)) && !worst.contains(labels.get(0)));
            }
        });
    }

    /** The values of a metric by their label values. */
    Map<List<String>, Double> series(Metric metric) {
        return values.computeIfAbsent(metric, absent -> new HashMap<>());
    }
}
