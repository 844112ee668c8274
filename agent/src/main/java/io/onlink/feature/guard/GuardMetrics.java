package io.onlink.feature.guard;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Peer;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.metrics.CounterTotals;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exports what the counters of the packet guard have added since the agent's start. Any thread may call it. */
final class GuardMetrics {
    private final Guard guard;
    private final boolean countsDirectRoutes;
    private final CounterTotals<Series> ofHost = new CounterTotals<>();
    private final CounterTotals<PeerSeries> ofPeers = new CounterTotals<>();

    private record Series(Metric metric, List<String> labels) {}

    private record PeerSeries(Metric metric, Ipv4 nodeIp) {}

    GuardMetrics(Guard guard, boolean countsDirectRoutes) {
        this.guard = guard;
        this.countsDirectRoutes = countsDirectRoutes;
    }

    /** Reads the kernel, and writes the totals. {@code perPeer} says whether the counters of each peer are followed. */
    synchronized void measure(Readings to, boolean perPeer) throws KernelException {
        long table = guard.tableHandle();
        GuardCounts counts = guard.counts(perPeer || countsDirectRoutes);
        Map<Series, Long> host = new HashMap<>();
        Map<PeerSeries, Long> peers = new HashMap<>();
        counts.dropped()
                .forEach((reason, packets) ->
                        host.put(new Series(Metric.GUARD_DROPPED, List.of(reason.label())), packets));
        counts.peers().forEach((nodeIp, traffic) -> {
            if (nodeIp.equals(GuardCounts.DIRECT)) {
                host.put(direct(Metric.CARRIER_BYTES, "receive"), traffic.receiveBytes());
                host.put(direct(Metric.CARRIER_PACKETS, "receive"), traffic.receivePackets());
                host.put(direct(Metric.CARRIER_BYTES, "transmit"), traffic.transmitBytes());
                host.put(direct(Metric.CARRIER_PACKETS, "transmit"), traffic.transmitPackets());
            } else if (perPeer) {
                peers.put(new PeerSeries(Metric.PEER_RECEIVE_BYTES, nodeIp), traffic.receiveBytes());
                peers.put(new PeerSeries(Metric.PEER_RECEIVE_PACKETS, nodeIp), traffic.receivePackets());
                peers.put(new PeerSeries(Metric.PEER_TRANSMIT_BYTES, nodeIp), traffic.transmitBytes());
                peers.put(new PeerSeries(Metric.PEER_TRANSMIT_PACKETS, nodeIp), traffic.transmitPackets());
            }
        });
        ofHost.follow(table, host)
                .forEach(
                        (series, total) -> to.set(series.metric, (double) total, series.labels.toArray(String[]::new)));
        Map<Ipv4, String> names = new HashMap<>();
        for (Peer peer : to.peers()) {
            names.put(peer.nodeIp(), peer.name().text());
        }
        // A peer without counters gets no series, because a 0 would be wrong.
        ofPeers.follow(perPeer ? table : CounterTotals.NO_TABLE, peers).forEach((series, total) -> {
            String name = names.get(series.nodeIp);
            if (name != null) {
                to.set(series.metric, (double) total, name);
            }
        });
    }

    private static Series direct(Metric metric, String direction) {
        return new Series(metric, List.of("direct", direction));
    }
}
