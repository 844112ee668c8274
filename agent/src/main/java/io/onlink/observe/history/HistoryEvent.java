package io.onlink.observe.history;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One change.
 *
 * @param number counts entries since the start, from 1
 * @param at host's clock, for display
 * @param what kind of change
 * @param peer the peer it is about; empty if none
 * @param text what happened and why, at most {@value #MAX_TEXT} characters
 * @param details the same facts by key, in order
 */
public record HistoryEvent(long number, Instant at, What what, String peer, String text, Map<String, String> details) {
    /** Longer texts and details are cut. */
    public static final int MAX_TEXT = 512;

    /** Kinds of changes. */
    public enum What {
        /** A peer got its first route. */
        JOINED,
        /** A peer announced its leave. */
        LEFT,
        /** A peer's agent and host are silent. */
        DIED,
        /** A peer's host answers, but its agent was silent for longer than the hold time. */
        EXPIRED,
        /** A peer has none of the mesh keys that remain after a deletion. */
        EXPELLED,
        /** A peer lost its routes for another reason. */
        WITHDRAWN,
        /** A peer's node IP changed. */
        READDRESSED,
        /** A peer's subnets changed. */
        RESIZED,
        /** A claim is refused and gets no route. */
        REFUSED,
        /** Another program changed a route, link or address. It is restored. */
        REPAIRED,
        /** The underlay's MTU changed. The tunnel's follows. */
        MTU,
        /** Another program changed the packet guard. It is restored. */
        GUARD_REPAIRED,
        /** Traffic with a peer is now encrypted, or is not. */
        ENCRYPTION_CHANGED,
        /** Packets to a peer take another carrier. */
        CARRIER_CHANGED,
        /** A problem that has no kind of its own here has begun. */
        PROBLEM,
        /** Such a problem has ended. */
        RESOLVED,
        /** Another program's route has the destination of one of ours. */
        BLOCKED,
        /** That route is gone. */
        UNBLOCKED,
        /** This host may be isolated, so the routes of lost peers stay. */
        GUARDED,
        /** This host is connected again. */
        RELEASED,
        /** A peer has another node key. */
        NODE_KEY,
        /** A step of a rotation. */
        MESH_KEY,
        /** This host has learned of a removal. */
        REMOVED;

        /** The value of {@code change} in JSON and in the log. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public HistoryEvent {
        text = cut(text);
        Map<String, String> copy = new LinkedHashMap<>();
        details.forEach((key, value) -> copy.put(key, cut(value)));
        details = Collections.unmodifiableMap(copy);
    }

    private static String cut(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT - 3) + "...";
    }
}
