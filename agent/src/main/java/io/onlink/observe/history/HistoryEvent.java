package io.onlink.observe.history;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One change.
 *
 * @param number counts entries from 1, also across restarts
 * @param at host's clock, for display
 * @param what kind of change
 * @param peer the peer it is about; empty if none
 * @param text what happened and why, at most {@value #MAX_TEXT} characters
 * @param details the same facts by key, in order
 */
public record HistoryEvent(long number, Instant at, What what, String peer, String text, Map<String, String> details) {
    /** Longer texts and details are cut. */
    public static final int MAX_TEXT = 512;

    /** The words before the details in a line of the state file. */
    private static final int FIXED_WORDS = 5;

    /** Kinds of changes. Their names are part of the state file. */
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
        /** A peer's subnets changed, or its reserved subnet was given to another host. */
        RESIZED,
        /** A claim is refused and gets no route. */
        REFUSED,
        /** Another program changed a route, link or address. It is restored. */
        REPAIRED,
        /** The underlay's MTU changed. The tunnel's follows. */
        MTU,
        /** Another program changed the packet guard or the access rules. They are restored. */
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
        /** This host may be isolated, so the routes of silent peers stay. */
        GUARDED,
        /** This host is connected again. */
        RELEASED,
        /** A peer has another node key. */
        NODE_KEY,
        /** A step of a rotation. */
        MESH_KEY,
        /** This host has learned of a removal. */
        REMOVED,
        /** This host has taken a change of the mesh's settings. */
        MESH_SETTINGS;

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

    /** Reads a line of {@link #toString}. Throws {@link IllegalArgumentException} if it is none. */
    static HistoryEvent parse(String line) {
        List<String> words = Stream.of(line.split(" ", -1))
                .map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8))
                .toList();
        if (words.size() < FIXED_WORDS) {
            throw new IllegalArgumentException("a line is too short");
        }
        Map<String, String> details = new LinkedHashMap<>();
        for (int i = FIXED_WORDS; i + 1 < words.size(); i += 2) {
            details.put(words.get(i), words.get(i + 1));
        }
        return new HistoryEvent(
                Long.parseLong(words.get(0)),
                Instant.ofEpochMilli(Long.parseLong(words.get(1))),
                What.valueOf(words.get(2)),
                words.get(3),
                words.get(4),
                details);
    }

    /** Its line in the state file. The time is in milliseconds since 1970. */
    @Override
    public String toString() {
        return Stream.concat(
                        Stream.of(Long.toString(number), Long.toString(at.toEpochMilli()), what.name(), peer, text),
                        details.entrySet().stream().flatMap(one -> Stream.of(one.getKey(), one.getValue())))
                .map(word -> URLEncoder.encode(word, StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));
    }
}
