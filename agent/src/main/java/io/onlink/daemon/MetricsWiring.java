package io.onlink.daemon;

import io.onlink.agent.Agent;
import io.onlink.gossip.GossipCounters;
import io.onlink.gossip.GossipDriver;
import io.onlink.gossip.GossipSockets;
import io.onlink.gossip.swim.Counts;
import io.onlink.gossip.swim.SuspicionStats;
import io.onlink.linux.netlink.NetlinkCounts;
import io.onlink.linux.rtnetlink.KernelMonitor;
import io.onlink.log.Logging;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.GossipCounts;
import io.onlink.observe.metrics.Metric;
import io.onlink.subsystem.KeyReloader;
import io.onlink.thread.InputFaults;
import java.util.Map;
import java.util.stream.Collectors;

/** Connects the counters of other parts to the metrics. They are read only when metrics are scraped. */
final class MetricsWiring {
    private static final double NANOS_PER_SECOND = 1e9;

    private final AgentMetrics metrics;

    MetricsWiring(AgentMetrics metrics) {
        this.metrics = metrics;
        metrics.read(Metric.LOG_EVENTS, Logging::events);
        metrics.read(Metric.INPUT_FAULTS, InputFaults::counts);
    }

    void keys(KeyReloader keys) {
        metrics.keys(keys::state);
        metrics.figure(Metric.GOSSIP_KEY_READ, keys::readSeconds);
    }

    void gossip(GossipSockets sockets, GossipDriver driver) {
        metrics.gossip(() -> counts(sockets.counters(), driver.suspicions()));
        Counts counts = driver.counts();
        counts.onRoundTrip(metrics::roundTrip);
        metrics.figure(Metric.MEMBERS_SUSPECTED, counts::suspects);
        metrics.read(Metric.MEMBER_EVENTS, counts::events);
        metrics.read(Metric.GOSSIP_MESSAGES, counts::messages);
        metrics.read(Metric.GOSSIP_MESSAGE_BYTES, counts::bytes);
        metrics.read(Metric.GOSSIP_PROBES, counts::probes);
        metrics.figure(Metric.GOSSIP_HEALTH_SCORE, counts::health);
        metrics.figure(Metric.GOSSIP_QUEUE_MESSAGES, counts::queuedBroadcasts);
        metrics.read(Metric.SEED_JOIN_ATTEMPTS, counts::joinAttempts);
    }

    void kernel(NetlinkCounts counts, KernelMonitor monitor) {
        metrics.read(Metric.NETLINK_REQUESTS, counts::requests);
        metrics.read(Metric.NETLINK_ERRORS, counts::errors);
        metrics.figure(Metric.NETLINK_DUMP_RETRIES, counts::interruptedDumps);
        metrics.figure(Metric.NETLINK_OVERRUNS, monitor::overruns);
    }

    void loops(Agent agent, GossipDriver driver) {
        metrics.read(Metric.LOOP_LAG, () -> {
            long now = System.nanoTime();
            return Map.of(
                    "gossip",
                    driver.counts().lag().worst(now) / NANOS_PER_SECOND,
                    "reconcile",
                    agent.lag().worst(now) / NANOS_PER_SECOND);
        });
    }

    private static GossipCounts counts(GossipCounters c, SuspicionStats suspicions) {
        return new GossipCounts(
                c.datagramsReceived(),
                c.bytesReceived(),
                c.datagramsSent(),
                c.bytesSent(),
                c.sessions(),
                c.refused().entrySet().stream()
                        .collect(Collectors.toMap(refused -> refused.getKey().label(), Map.Entry::getValue)),
                c.unknownKeys(),
                new GossipCounts.Suspicions(suspicions.own(), suspicions.reported(), suspicions.declaredDead()));
    }
}
