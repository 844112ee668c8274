package io.onlink.observe;

import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.LinkCounters;
import io.onlink.linux.model.Via;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Source;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Traffic of the tunnel, and by carrier since the agent's start. Any thread.
 *
 * <p>The kernel counts by link, and links come and go. So each read adds what a link has counted since the last one to
 * the totals of its carrier. The counters are read at each scrape, and before a link is created or deleted.
 */
public final class TrafficMetrics implements Source {
    private static final Logger LOG = LoggerFactory.getLogger(TrafficMetrics.class);

    private final String tunnel;
    private final Links links;
    private final Readings totals = new Readings();

    /** The carrier of each link. It is kept while the link exists, because a peer may still send through an unused one. */
    private final Map<String, Carrier.Format> formats = new HashMap<>();

    /** The counters of each link up to which the totals go; a link that is missing here counts from 0. */
    private final Map<String, LinkCounters> counted = new HashMap<>();

    private volatile List<Hop> hops = List.of();

    /** Reads the counters of all links, by name. */
    public interface Links {
        Map<String, LinkCounters> counters() throws KernelException;
    }

    /** Leaves out what the links have counted so far: after a restart, Prometheus would take it for a burst. */
    public TrafficMetrics(String tunnel, Links links) {
        this.tunnel = tunnel;
        this.links = links;
        try {
            counted.putAll(links.counters());
        } catch (KernelException e) {
            LOG.debug("{}", e.text()); // a scrape warns
        }
    }

    /** Wraps the kernel, so that the counters are read before a link is created or deleted. */
    public Kernel watching(Kernel kernel) {
        return new Kernel() {
            @Override
            public Dump dump() throws KernelException {
                return kernel.dump();
            }

            @Override
            public List<Failure> apply(List<Change> changes) throws KernelException {
                if (changes.stream().anyMatch(TrafficMetrics::resetsCounters)) {
                    try {
                        collect();
                    } catch (KernelException e) {
                        LOG.debug("{}", e.text()); // a scrape warns
                    }
                }
                return kernel.apply(changes);
            }

            @Override
            public void close() {
                kernel.close();
            }
        };
    }

    /** A new link may have the name of a deleted one, whose counters must be forgotten first. */
    private static boolean resetsCounters(Change change) {
        return change instanceof Change.DeleteLink
                || change instanceof Change.WriteDevice
                || change instanceof Change.CreateLink;
    }

    /** After each pass. An idle pass reads nothing and waits for no scrape. */
    public void update(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null) {
            boolean first = hops.isEmpty() && !result.hops().isEmpty();
            hops = result.hops();
            if (first || !result.applied().isEmpty()) {
                learnLinks();
            }
        }
    }

    private synchronized void learnLinks() {
        formats.put(tunnel, SharedIpip.FORMAT);
        for (Hop hop : hops) {
            for (Way way : hop.ways()) {
                // A direct route uses a link of the underlay, which has other traffic too.
                if (way.via().form() != Via.Form.GATEWAY) {
                    formats.put(way.via().linkOr(tunnel), way.carrier().format());
                }
            }
        }
    }

    /** Brings the totals up to date. Returns the counters of the tunnel. */
    private synchronized LinkCounters collect() throws KernelException {
        learnLinks();
        Map<String, LinkCounters> all = links.counters();
        formats.forEach((link, format) -> {
            LinkCounters now = all.getOrDefault(link, LinkCounters.ZERO);
            LinkCounters last = counted.getOrDefault(link, LinkCounters.ZERO);
            // Counters that fell are those of a new link with the same name.
            LinkCounters from = now.receivePackets() < last.receivePackets()
                            || now.receiveBytes() < last.receiveBytes()
                            || now.transmitPackets() < last.transmitPackets()
                            || now.transmitBytes() < last.transmitBytes()
                    ? LinkCounters.ZERO
                    : last;
            add(
                    format,
                    "receive",
                    now.receivePackets() - from.receivePackets(),
                    now.receiveBytes() - from.receiveBytes());
            add(
                    format,
                    "transmit",
                    now.transmitPackets() - from.transmitPackets(),
                    now.transmitBytes() - from.transmitBytes());
            counted.put(link, now);
        });
        formats.keySet().retainAll(all.keySet());
        counted.keySet().retainAll(all.keySet());
        return all.getOrDefault(tunnel, LinkCounters.ZERO);
    }

    private void add(Carrier.Format format, String direction, long packets, long bytes) {
        totals.add(Metric.CARRIER_PACKETS, (double) packets, format.name(), direction);
        totals.add(Metric.CARRIER_BYTES, (double) bytes, format.name(), direction);
        totals.add(Metric.CARRIER_OVERHEAD, (double) packets * format.overhead(), format.name(), direction);
    }

    @Override
    public synchronized void measure(Readings to) throws KernelException {
        Map<String, Set<NodeName>> peers = new HashMap<>();
        for (Hop hop : hops) {
            peers.computeIfAbsent(hop.way().carrier().format().name(), carrier -> new HashSet<>())
                    .add(hop.peer().name());
        }
        to.set(Metric.CARRIER_PEERS, 0, SharedIpip.FORMAT.name());
        peers.forEach((carrier, names) -> to.set(Metric.CARRIER_PEERS, names.size(), carrier));
        measureTunnel(collect(), to);
        to.setAll(totals);
    }

    private static void measureTunnel(LinkCounters link, Readings to) {
        to.set(Metric.TUNNEL_RECEIVE_BYTES, (double) link.receiveBytes());
        to.set(Metric.TUNNEL_RECEIVE_PACKETS, (double) link.receivePackets());
        to.set(Metric.TUNNEL_RECEIVE_ERRORS, (double) link.receiveErrors());
        to.set(Metric.TUNNEL_RECEIVE_DROPPED, (double) link.receiveDropped());
        to.set(Metric.TUNNEL_TRANSMIT_BYTES, (double) link.transmitBytes());
        to.set(Metric.TUNNEL_TRANSMIT_PACKETS, (double) link.transmitPackets());
        to.set(Metric.TUNNEL_TRANSMIT_ERRORS, (double) link.transmitErrors());
        to.set(Metric.TUNNEL_TRANSMIT_DROPPED, (double) link.transmitDropped());
        to.set(Metric.TUNNEL_TRANSMIT_CARRIER_ERRORS, (double) link.transmitCarrierErrors());
        to.set(Metric.TUNNEL_TRANSMIT_LOOPS, (double) link.transmitLoops());
        double header = SharedIpip.FORMAT.overhead();
        to.set(Metric.TUNNEL_OVERHEAD, header * link.receivePackets(), "receive");
        to.set(Metric.TUNNEL_OVERHEAD, header * link.transmitPackets(), "transmit");
    }
}
