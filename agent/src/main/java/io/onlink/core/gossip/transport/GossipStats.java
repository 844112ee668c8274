package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.RejectReason;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic and rejections of the gossip sockets. {@link GossipCounters} is its snapshot. Thread-safe. */
final class GossipStats {
    final LongAdder datagramsReceived = new LongAdder();
    final LongAdder datagramsSent = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder bytesSent = new LongAdder();
    final LongAdder sessions = new LongAdder();
    final UnknownKeyLog unknownKeys = new UnknownKeyLog();

    private final Map<RejectReason, LongAdder> refused = new EnumMap<>(RejectReason.class);

    GossipStats() {
        for (RejectReason why : RejectReason.values()) {
            refused.put(why, new LongAdder());
        }
    }

    /** Counts a rejected packet or connection. Allocates nothing. */
    void refused(RejectReason why) {
        Objects.requireNonNull(refused.get(why)).increment();
    }

    GossipCounters snapshot() {
        Map<RejectReason, Long> byReason = new EnumMap<>(RejectReason.class);
        refused.forEach((why, count) -> byReason.put(why, count.sum()));
        return new GossipCounters(
                datagramsReceived.sum(),
                datagramsSent.sum(),
                bytesReceived.sum(),
                bytesSent.sum(),
                sessions.sum(),
                byReason,
                unknownKeys.counts(System.nanoTime()));
    }
}
