package io.onlink.observe;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.Departure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the hosts that get and lose their routes. A restart of a peer's agent is no such event. Times are nanoseconds of a monotonic clock. Any thread. */
public final class MemberEvents {
    private final Map<String, Long> counts = new HashMap<>(Map.of("join", 0L, "leave", 0L, "fail", 0L, "flap", 0L));

    /** When hosts lost their routes for silence. */
    private final Map<NodeName, Long> silentAt = new HashMap<>();

    /** This map has the boot id of the agent with which each short-lived host has last joined. */
    private final Map<NodeName, Long> shortLived = new HashMap<>();

    /**
     * A host that returns while it is still listed as dead is a flap too. A short-lived host flaps only if the same
     * agent returns, because an autoscaler gives the name of a deleted machine to a new one.
     */
    synchronized void joined(NodeName host, Optional<Advertisement> agent) {
        count("join");
        boolean isSameHost = true;
        if (agent.isPresent() && agent.get().isEphemeral()) {
            Long earlier = shortLived.put(host, agent.get().boot());
            isSameHost = earlier != null && earlier == agent.get().boot();
        }
        if (silentAt.remove(host) != null && isSameHost) {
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
        } else {
            shortLived.remove(host);
        }
    }

    synchronized void forgetOld(long now) {
        for (NodeName host : List.copyOf(silentAt.keySet())) {
            if (now - silentAt.getOrDefault(host, now) >= DeadHost.LISTED.toNanos()) {
                silentAt.remove(host);
                shortLived.remove(host);
            }
        }
    }

    private void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** By the label {@code event}. */
    public synchronized Map<String, Long> counts() {
        return Map.copyOf(counts);
    }
}
