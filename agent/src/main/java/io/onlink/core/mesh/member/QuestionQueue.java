package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides which peers get a liveness probe next, and limits the rate of those probes. The {@link MemberTable} has one
 * queue for silent peers and one for absent peers. Times are nanoseconds of a monotonic clock.
 */
final class QuestionQueue<P extends PeerRecord.Unheard> {
    /** The most liveness probes per 625 ms. A probe opens about 17 sockets, which delays gossip. */
    static final int MAX_ASKED = 100;

    /** The most liveness probes per 625 ms for absent peers, and for silent peers while this host is isolated. */
    static final int MAX_ASKED_ALONE = 3;

    static final Duration ROUND = Duration.ofMillis(625);

    /**
     * The state of the rate limit: a point in time, in nanoseconds; empty before the first liveness probe. With a limit
     * of N probes per 625 ms, each probe moves this point 625 ms / N further into the future, counted from now at the
     * earliest. No probe is sent while the point is about 625 ms or more ahead.
     */
    private OptionalLong usedUntil = OptionalLong.empty();

    /** True while some liveness probes are due, but are delayed by the rate limit. */
    private boolean waiting;

    private final Set<P> peers = new LinkedHashSet<>();
    private long turns;

    void add(P peer) {
        peers.add(peer);
    }

    void remove(P peer) {
        peers.remove(peer);
    }

    Stream<P> peers() {
        return peers.stream();
    }

    int size() {
        return peers.size();
    }

    /**
     * Returns the hosts that get a liveness probe now, within the rate limit, and records those probes as sent.
     *
     * @param alone selects the peers with the low limit {@link #MAX_ASKED_ALONE}; the others have {@link #MAX_ASKED}
     */
    List<Advertisement> due(Predicate<P> alone, long now) {
        List<P> due = peers().filter(peer -> dueAt(peer) - now <= 0)
                .sorted(Comparator.comparingLong(peer -> peer.rank(now)))
                .toList();
        if (due.isEmpty()) {
            return List.of();
        }
        long used = Math.max(0, usedUntil.orElse(now) - now);
        long full = ROUND.toNanos() - ROUND.toNanos() / MAX_ASKED;
        List<Advertisement> asked = new ArrayList<>();
        while (asked.size() < due.size() && used <= full) {
            P peer = due.get(asked.size());
            used += ROUND.toNanos() / (alone.test(peer) ? MAX_ASKED_ALONE : MAX_ASKED);
            asked.add(peer.ask(++turns, now));
        }
        usedUntil = OptionalLong.of(now + used);
        waiting = asked.size() < due.size();
        return asked;
    }

    /** Returns for each host the nanoseconds until its next liveness probe. */
    LongStream waits(long now) {
        return peers().mapToLong(peer -> Math.max(0, dueAt(peer) - now));
    }

    private long dueAt(P peer) {
        long due = peer.nextQuestion();
        return waiting && usedUntil.orElse(due) - due > 0 ? usedUntil.getAsLong() : due;
    }
}
