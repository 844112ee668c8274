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

/** The peers in one state, whose hosts are asked for a sign of life in turns and at a limited rate. Times are nanoseconds of a monotonic clock. */
final class QuestionQueue {
    /** The maximum number of hosts asked in a {@link #ROUND}. Each question opens about 17 sockets, and larger bursts would delay gossip. */
    static final int MAX_ASKED = 100;

    /** The same for hosts that are unlikely to answer: absent ones, and those that an isolated host asks again. */
    static final int MAX_ASKED_ALONE = 3;

    static final Duration ROUND = Duration.ofMillis(625);

    /** Each question moves this time by its share of a {@link #ROUND}. It may be one round ahead. */
    private OptionalLong usedUntil = OptionalLong.empty();

    /** Whether due hosts wait for {@link #usedUntil}. */
    private boolean waiting;

    private final Set<PeerRecord> peers = new LinkedHashSet<>();
    private long turns;

    void include(PeerRecord peer, boolean included) {
        if (included) {
            peers.add(peer);
        } else {
            peers.remove(peer);
        }
    }

    Stream<PeerRecord> peers() {
        return peers.stream();
    }

    int size() {
        return peers.size();
    }

    /** The hosts to ask now. {@code alone} selects those that count against {@link #MAX_ASKED_ALONE}. */
    List<Advertisement> due(Predicate<PeerRecord> alone, long now) {
        List<PeerRecord> due = peers().filter(peer -> dueAt(peer) - now <= 0)
                .sorted(Comparator.comparingLong(peer -> peer.rank(now)))
                .toList();
        if (due.isEmpty()) {
            return List.of();
        }
        long used = Math.max(0, usedUntil.orElse(now) - now);
        long full = ROUND.toNanos() - ROUND.toNanos() / MAX_ASKED;
        List<Advertisement> asked = new ArrayList<>();
        while (asked.size() < due.size() && used <= full) {
            PeerRecord peer = due.get(asked.size());
            used += ROUND.toNanos() / (alone.test(peer) ? MAX_ASKED_ALONE : MAX_ASKED);
            asked.add(peer.ask(++turns, now));
        }
        usedUntil = OptionalLong.of(now + used);
        waiting = asked.size() < due.size();
        return asked;
    }

    /** The time until each host is due. */
    LongStream waits(long now) {
        return peers().mapToLong(peer -> Math.max(0, dueAt(peer) - now));
    }

    private long dueAt(PeerRecord peer) {
        long due = peer.nextQuestion();
        return waiting && usedUntil.orElse(due) - due > 0 ? usedUntil.getAsLong() : due;
    }
}
