package io.onlink.feature.fastpath;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.feature.guard.rules.GuardCounts.Traffic;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * This class adds the packets of the fast path to the metrics of the tunnel and the peers, whose counters in the kernel
 * miss those packets. Any thread may call it.
 *
 * <p>The kernel's counters outlast the agent, but those of the fast path start again with it. Their plain sum would
 * fall by a part at each restart, which Prometheus takes for a burst of the whole rest. So each series counts only what
 * the kernel's counter has added since the first scrape.
 */
final class FastTraffic {
    private static final String RECEIVE = "receive";
    private static final String TRANSMIT = "transmit";

    /** This is the traffic with hosts that are no longer peers. */
    private Traffic ofFormerPeers = Traffic.NONE;

    /** This map has each series of the last scrape. It is null before the first scrape. */
    private @Nullable Map<List<?>, Sum> sums;

    /** A sum has the last values of both counters, and what they have added in total. */
    private record Sum(double normal, double fast, double total) {
        /** A counter that has fallen has started again. */
        Sum next(double newNormal, double newFast) {
            return new Sum(
                    newNormal,
                    newFast,
                    total + newNormal - (newNormal < normal ? 0 : normal) + newFast - (newFast < fast ? 0 : fast));
        }
    }

    /** Keeps the traffic of a host whose counters are deleted. */
    synchronized void addFormerPeer(Traffic traffic) {
        ofFormerPeers = ofFormerPeers.plus(traffic);
    }

    /** Returns all traffic of the fast path, given that of the present peers. */
    synchronized Traffic total(Map<Ipv4, Traffic> byPeer) {
        return byPeer.values().stream().reduce(ofFormerPeers, Traffic::plus);
    }

    /** Corrects a scrape that has the values of all other sources. The bytes in {@code byPeer} include outer headers. */
    synchronized void addTo(Readings all, Map<Ipv4, Traffic> byPeer) {
        Scrape scrape = new Scrape(all);
        Traffic total = total(byPeer);
        scrape.addTunnel(
                RECEIVE,
                total.receivePackets(),
                total.receiveBytes(),
                Metric.TUNNEL_RECEIVE_PACKETS,
                Metric.TUNNEL_RECEIVE_BYTES);
        scrape.addTunnel(
                TRANSMIT,
                total.transmitPackets(),
                total.transmitBytes(),
                Metric.TUNNEL_TRANSMIT_PACKETS,
                Metric.TUNNEL_TRANSMIT_BYTES);
        for (Peer peer : all.peers()) {
            Traffic fast = byPeer.getOrDefault(peer.nodeIp(), Traffic.NONE);
            String name = peer.name().text();
            scrape.add(Metric.PEER_RECEIVE_PACKETS, fast.receivePackets(), name);
            scrape.add(Metric.PEER_RECEIVE_BYTES, fast.receiveBytes(), name);
            scrape.add(Metric.PEER_TRANSMIT_PACKETS, fast.transmitPackets(), name);
            scrape.add(Metric.PEER_TRANSMIT_BYTES, fast.transmitBytes(), name);
        }
        sums = scrape.next;
    }

    private final class Scrape {
        private final Readings all;
        private final Map<List<?>, Sum> next = new HashMap<>();

        Scrape(Readings all) {
            this.all = all;
        }

        void addTunnel(String direction, long packets, long bytes, Metric ofPackets, Metric ofBytes) {
            long headers = packets * SharedIpip.FORMAT.overhead();
            add(ofPackets, packets);
            add(ofBytes, bytes - headers);
            add(Metric.TUNNEL_OVERHEAD, headers, direction);
            // These series start with the agent anyway.
            String carrier = SharedIpip.FORMAT.name();
            all.add(Metric.CARRIER_PACKETS, (double) packets, carrier, direction);
            all.add(Metric.CARRIER_BYTES, (double) (bytes - headers), carrier, direction);
            all.add(Metric.CARRIER_OVERHEAD, (double) headers, carrier, direction);
            all.set(Metric.FAST_PATH_PACKETS, (double) packets, direction);
        }

        /** A series that no other source has stays missing, because the fast packets alone would be wrong. */
        void add(Metric metric, long fast, String... labels) {
            OptionalDouble normal = all.get(metric, labels);
            if (normal.isPresent()) {
                List<?> series = List.of(metric, List.of(labels));
                Sum before = sums == null
                        ? new Sum(normal.getAsDouble(), 0, 0)
                        : sums.getOrDefault(series, new Sum(0, 0, 0));
                Sum sum = before.next(normal.getAsDouble(), (double) fast);
                next.put(series, sum);
                all.set(metric, sum.total, labels);
            }
        }
    }
}
