package io.onlink.core.gossip.swim;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How long members take to answer: the smoothed round trip and its deviation over all pings (RFC 6298 section 2). Answers
 * that come too late for their probe count too, so the timeout rises with the first late answer. It falls again within some
 * tens of prompt ones.
 *
 * <p>A ping is resent with the same number, and its round trip counts from the first. That may give too long a time, never
 * too short a one.
 */
final class RoundTrips {
    /** The maximum number of pings whose answers are awaited; beyond it the oldest are forgotten. */
    static final int MAX_PENDING = 1024;

    private record Pending(long sentAt, long target) {}

    private final Map<Integer, Pending> pending = new LinkedHashMap<>();
    private long smoothed;
    private long deviation;
    private boolean measured;

    /** A ping with that number was sent to the member with that boot id. */
    void sent(long now, int seq, long target) {
        Iterator<Pending> oldest = pending.values().iterator();
        while (oldest.hasNext()
                && (now - oldest.next().sentAt > Timing.MAX_ROUND_TRIP || pending.size() >= MAX_PENDING)) {
            oldest.remove();
        }
        pending.put(seq, new Pending(now, target));
    }

    /** An ack has arrived. It counts only if it comes from the target: a helper's ack took another path. */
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

    /** This process was paused for {@code nanos}, which is no part of any round trip. */
    void postpone(long nanos) {
        pending.replaceAll((seq, ping) -> new Pending(ping.sentAt + nanos, ping.target));
    }

    /** The smoothed round trip plus four deviations, in nanoseconds; 0 before the first answer. */
    long responseTimeout() {
        return smoothed + 4 * deviation;
    }
}
