package io.onlink.observe;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.Departure;
import java.util.HashMap;
import java.util.Map;

/** Counts the hosts that get and lose their routes. A restart of a peer's agent is no such event. Times are nanoseconds of a monotonic clock. Any thread. */
public final class MemberEvents {
    private final Map<String, Long> counts = new HashMap<>(Map.of("join", 0L, "leave", 0L, "fail", 0L, "flap", 0L));

    /** When hosts lost their routes for silence. */
    private final Map<NodeName, Long> silentAt = new HashMap<>();

    /** A host that returns while it is still listed as dead is a flap too. */
    synchronized void joined(NodeName host) {
        count("join");
        if (silentAt.remove(host) != null) {
            count("flap");
        }
    }

    synchronized void departed(NodeName host, Departure.Cause cause, long now) {
        count(
                switch (cause) {
                    case LEFT, DELETED, REMOVED, FORGOTTEN, EXPELLED -> "leave";
                    case NO_ANSWER, REPLACED, EXPIRED -> "fail";
                });
        if (cause == Departure.Cause.NO_ANSWER) {
            silentAt.put(host, now);
        }
    }

    synchronized void forgetOld(long now) {
        silentAt.values().removeIf(since -> now - since >= DeadHost.LISTED.toNanos());
    }

    private void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** By the label {@code event}. */
    public synchronized Map<String, Long> counts() {
        return Map.copyOf(counts);
    }
}
