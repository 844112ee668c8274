package io.onlink.core.gossip.swim;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Estimates how long members take to answer, from the smoothed round-trip time of all pings and its deviation (RFC 6298
 * section 2). Acks that come too late for their probe count too, so the timeout rises with the first late ack. It falls
 * again within some tens of prompt acks.
 *
 * <p>A resent ping keeps its sequence number, and its round trip counts from the first sending. So the estimate may be
 * too long, but is never too short.
 */
final class RoundTrips {
    /** The most unanswered pings whose sending time is kept to measure round trips. The oldest is forgotten first. */
    static final int MAX_PENDING = 1024;

    private record Pending(long sentAt, long target) {}

    private final Map<Integer, Pending> pending = new LinkedHashMap<>();
    private long smoothed;
    private long deviation;
    private boolean measured;

    /** Starts measuring the round trip of the ping {@code seq} to the member with the boot id {@code target}. */
    void sent(long now, int seq, long target) {
        Iterator<Pending> oldest = pending.values().iterator();
        while (oldest.hasNext()
                && (now - oldest.next().sentAt > Timing.MAX_ROUND_TRIP || pending.size() >= MAX_PENDING)) {
            oldest.remove();
        }
        pending.put(seq, new Pending(now, target));
    }

    /** Measures the round trip of ping {@code seq}, if the ack's sender, the boot id {@code from}, was its target. */
    void answered(long now, int seq, long from) {
        Pending ping = pending.get(seq);
        if (ping == null || ping.target != from) {
            return;
        }
        pending.remove(seq);
        long roundTrip = now - ping.sentAt;
        if (roundTrip > Timing.MAX_ROUND_TRIP) {
            return;
        }
        deviation = measured ? deviation + (Math.abs(smoothed - roundTrip) - deviation) / 4 : roundTrip / 2;
        smoothed = measured ? smoothed + (roundTrip - smoothed) / 8 : roundTrip;
        measured = true;
    }

    /** Excludes a pause of this process, {@code nanos} long, from the round trips of all unanswered pings. */
    void postpone(long nanos) {
        pending.replaceAll((seq, ping) -> new Pending(ping.sentAt + nanos, ping.target));
    }

    /** Returns how many ns an ack can take: the smoothed round trip plus four deviations; 0 before the first ack. */
    long responseTimeout() {
        return smoothed + 4 * deviation;
    }
}
