package io.onlink.core.loop;

import io.onlink.core.mesh.claim.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs refused claims: at most one line a minute for each member and reason, so that no member can flood the log. A
 * change within that minute is logged later, so the last line about a member ends up showing its current state.
 */
final class RejectionLog {
    /** The shortest time between two log lines that say that one member's claim is refused for the same reason. */
    static final Duration PERIOD = Duration.ofMinutes(1);

    /** The log reports refused claims for at most this many pairs of member and reason. Others share one line. */
    static final int MAX_TOPICS = 256;

    private static final Logger LOG = LoggerFactory.getLogger(RejectionLog.class);

    private static final Topic OTHERS = new Topic("other members", null);

    private final Map<Topic, Entry> topics = new LinkedHashMap<>();

    private record Topic(String member, Rejection.@Nullable Reason reason) {}

    private static final class Entry {
        /** Why the member's claim was refused, as the last log line gave it; empty if the claim was accepted then. */
        String logged = "";

        /** Why the member's claim was refused in the last pass, logged or not; empty if the claim was accepted. */
        String previous = "";

        long loggedAt;
        boolean everLogged;
        int changesNotLogged;

        boolean isDue(long nowNanos) {
            return !everLogged || nowNanos - loggedAt >= PERIOD.toNanos();
        }

        boolean isObsolete(long nowNanos) {
            return previous.isEmpty() && logged.isEmpty() && isDue(nowNanos);
        }
    }

    /**
     * Logs which claims are newly refused, refused with another text, or accepted again, as the rate limit allows.
     *
     * @param rejections all claims that are refused now
     * @param nowNanos the time of a monotonic clock
     * @return the rejections that got a line, with the text of that line
     */
    List<Rejection> pass(List<Rejection> rejections, long nowNanos) {
        Map<Topic, String> texts = textByTopic(rejections);
        texts.keySet().forEach(topic -> topics.computeIfAbsent(topic, t -> new Entry()));
        List<Rejection> logged = new ArrayList<>();
        topics.forEach((topic, entry) -> {
            String now = texts.getOrDefault(topic, "");
            if (log(topic, entry, now, nowNanos) && !now.isEmpty() && topic.reason != null) {
                logged.add(new Rejection(topic.member, topic.reason, refused(topic, now)));
            }
        });
        topics.values().removeIf(entry -> entry.isObsolete(nowNanos));
        return logged;
    }

    private Map<Topic, String> textByTopic(List<Rejection> rejections) {
        Map<Topic, List<String>> texts = new LinkedHashMap<>();
        int free = MAX_TOPICS - topics.size();
        for (Rejection rejection : rejections) {
            Topic topic = new Topic(rejection.member(), rejection.reason());
            if (!topics.containsKey(topic) && !texts.containsKey(topic) && free-- <= 0) {
                topic = OTHERS;
            }
            texts.computeIfAbsent(topic, t -> new ArrayList<>()).add(rejection.text());
        }
        Map<Topic, String> joined = new LinkedHashMap<>();
        texts.forEach((topic, all) -> joined.put(topic, topic.equals(OTHERS) ? all.size() + " claims" : join(all)));
        return joined;
    }

    private static String join(List<String> texts) {
        return texts.get(0) + (texts.size() == 1 ? "" : ", and " + (texts.size() - 1) + " more");
    }

    private static boolean log(Topic topic, Entry entry, String now, long nowNanos) {
        boolean changed = !entry.previous.equals(now);
        entry.previous = now;
        if (entry.logged.equals(now) && entry.changesNotLogged == 0) {
            return false;
        }
        if (!entry.isDue(nowNanos)) {
            entry.changesNotLogged += changed ? 1 : 0;
            return false;
        }
        int missed = entry.changesNotLogged - (changed ? 0 : 1); // this line reports the last change
        String label = topic.reason == null ? "" : " (" + topic.reason.label() + ")";
        String more = missed > 0 ? "; changes not logged: " + missed : "";
        if (now.isEmpty()) {
            String before = entry.logged.isEmpty() ? "for a short time" : entry.logged;
            LOG.info("resolved: {}{}{}", refused(topic, before), label, more);
        } else {
            LOG.warn("{}{}{}", refused(topic, now), label, more);
        }
        entry.logged = now;
        entry.loggedAt = nowNanos;
        entry.everLogged = true;
        entry.changesNotLogged = 0;
        return true;
    }

    private static String refused(Topic topic, String text) {
        return "claim of " + topic.member + " refused: " + text;
    }
}
