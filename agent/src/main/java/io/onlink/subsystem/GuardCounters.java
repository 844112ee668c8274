package io.onlink.subsystem;

import io.onlink.guard.DroppedSource;
import io.onlink.guard.Guard;
import io.onlink.guard.GuardCounts;
import io.onlink.mesh.Peer;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.PeerSeries;
import io.onlink.route.KernelException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packet guard's counters, read from the kernel when metrics are scraped. Any thread.
 *
 * <p>If they cannot be read, the last values stay. Prometheus would take a drop to 0 and back for a burst of packets.
 */
final class GuardCounters {
    private static final Logger LOG = LoggerFactory.getLogger(GuardCounters.class);

    private final Guard guard;
    private GuardCounts last = GuardCounts.NONE;
    private boolean readable = true;

    GuardCounters(Guard guard) {
        this.guard = guard;
    }

    /** Dropped packets by the label of the reason. */
    Map<String, Long> dropped() {
        Map<String, Long> dropped = new HashMap<>();
        read(false).dropped().forEach((reason, packets) -> dropped.put(reason.label(), packets));
        return dropped;
    }

    /** Adds the traffic of these peers. Peers without counters get no series: a 0 would be wrong. */
    void addTraffic(PeerSeries series, List<Peer> peers) {
        Map<?, GuardCounts.Traffic> counted = read(true).peers();
        for (Peer peer : peers) {
            GuardCounts.Traffic traffic = counted.get(peer.nodeIp());
            if (traffic != null) {
                series.add(Metric.PEER_RECEIVE_BYTES, peer.nodeIp(), (double) traffic.receiveBytes());
                series.add(Metric.PEER_RECEIVE_PACKETS, peer.nodeIp(), (double) traffic.receivePackets());
                series.add(Metric.PEER_TRANSMIT_BYTES, peer.nodeIp(), (double) traffic.transmitBytes());
                series.add(Metric.PEER_TRANSMIT_PACKETS, peer.nodeIp(), (double) traffic.transmitPackets());
            }
        }
    }

    /** Sources of recently dropped packets; empty if they cannot be read. */
    Set<DroppedSource> droppedSources() {
        try {
            return guard.droppedSources();
        } catch (KernelException e) {
            LOG.debug("cannot read the sources of dropped packets: {}", e.text());
            return Set.of();
        }
    }

    private synchronized GuardCounts read(boolean peers) {
        try {
            GuardCounts now = guard.counts(peers);
            last = new GuardCounts(now.dropped(), peers ? now.peers() : last.peers());
            readable = true;
        } catch (KernelException e) {
            if (readable) {
                LOG.warn("cannot read the packet guard's counters; their metrics keep the last values: {}", e.text());
            }
            readable = false;
        }
        return last;
    }
}
