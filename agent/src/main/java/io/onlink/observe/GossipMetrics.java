package io.onlink.observe;

import io.onlink.core.gossip.swim.Counts;
import io.onlink.core.gossip.swim.SuspicionStats;
import io.onlink.core.gossip.transport.GossipCounters;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Source;
import java.util.Map;
import java.util.function.Supplier;

/** The counters of gossip's sockets and of its protocol, and those of the hosts, as metrics. */
public record GossipMetrics(
        Supplier<GossipCounters> sockets, Supplier<SuspicionStats> suspicions, Counts counts, MemberEvents hosts)
        implements Source {
    @Override
    public void measure(Readings to) {
        GossipCounters io = sockets.get();
        to.set(Metric.GOSSIP_DATAGRAMS, Map.of("receive", io.datagramsReceived(), "transmit", io.datagramsSent()));
        to.set(Metric.GOSSIP_BYTES, Map.of("receive", io.bytesReceived(), "transmit", io.bytesSent()));
        to.set(Metric.GOSSIP_SESSIONS, (double) io.sessions());
        io.refused().forEach((reason, packets) -> to.set(Metric.GOSSIP_REJECTED, (double) packets, reason.label()));
        to.set(Metric.GOSSIP_UNKNOWN_KEY, io.unknownKeys());

        SuspicionStats suspected = suspicions.get();
        to.set(Metric.GOSSIP_SUSPICIONS, Map.of("own_probe", suspected.own(), "others", suspected.reported()));
        to.set(Metric.GOSSIP_LOST, (double) suspected.declaredDead());

        to.set(Metric.MEMBERS_SUSPECTED, counts.suspects());
        to.set(Metric.MEMBER_EVENTS, counts.events());
        hosts.counts().forEach((event, count) -> to.set(Metric.MEMBER_EVENTS, (double) count, event));
        to.set(Metric.GOSSIP_MESSAGES, counts.messages());
        to.set(Metric.GOSSIP_MESSAGE_BYTES, counts.bytes());
        to.set(Metric.GOSSIP_PROBES, counts.probes());
        to.set(Metric.GOSSIP_HEALTH_SCORE, counts.health());
        to.set(Metric.GOSSIP_QUEUE_MESSAGES, counts.queuedBroadcasts());
        to.set(Metric.SEED_JOIN_ATTEMPTS, counts.joinAttempts());
    }
}
