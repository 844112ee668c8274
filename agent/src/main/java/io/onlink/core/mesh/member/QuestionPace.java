package io.onlink.core.mesh.member;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Limits how many silent hosts are asked for a sign of life at once. Times are nanoseconds of a monotonic clock. */
public final class QuestionPace {
    /** The maximum number of hosts asked in a {@link #ROUND}. Each question opens about 17 sockets, and larger bursts would delay gossip. */
    static final int MAX_ASKED = 100;

    /** The same for hosts that are unlikely to answer: absent ones, and those that an isolated host asks again. */
    static final int MAX_ASKED_ALONE = 3;

    static final Duration ROUND = Duration.ofMillis(625);

    /** Each question moves this time by its share of a {@link #ROUND}. It may be one round ahead. */
    private OptionalLong usedUntil = OptionalLong.empty();

    /** Whether due hosts wait for {@link #usedUntil}. */
    private boolean waiting;

    /** The first of these hosts, as many as may be asked now. {@code alone} selects those that count against {@link #MAX_ASKED_ALONE}. */
    public <T> List<T> allowed(List<T> due, Predicate<T> alone, long now) {
        long used = Math.max(0, usedUntil.orElse(now) - now);
        long full = ROUND.toNanos() - ROUND.toNanos() / MAX_ASKED;
        int count = 0;
        for (; count < due.size() && used <= full; count++) {
            used += ROUND.toNanos() / (alone.test(due.get(count)) ? MAX_ASKED_ALONE : MAX_ASKED);
        }
        usedUntil = OptionalLong.of(now + used);
        waiting = count < due.size();
        return due.subList(0, count);
    }

    /** When a host can be asked whose question is due at that time. */
    public long notBefore(long due) {
        return waiting && usedUntil.orElse(due) - due > 0 ? usedUntil.getAsLong() : due;
    }
}
