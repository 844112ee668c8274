package io.onlink.feature.path.probe;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Probes to one peer that wait for a reply. Lost ones are kept for 5 s, because a late reply still counts. */
final class PendingProbes {
    /** Age up to which a reply still counts. */
    private static final long MAX_AGE = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_COUNT = 32;

    /** A probe that was sent. */
    static final class Probe {
        final long number;
        final int size;
        final long sentAt;
        final boolean searching;
        private boolean lost;

        Probe(long number, int size, long sentAt, boolean searching) {
            this.number = number;
            this.size = size;
            this.sentAt = sentAt;
            this.searching = searching;
        }

        boolean lost() {
            return lost;
        }
    }

    private final Deque<Probe> probes = new ArrayDeque<>(1);

    void add(Probe probe) {
        if (probes.size() == MAX_COUNT) {
            probes.removeFirst();
        }
        probes.addLast(probe);
    }

    /** Whether there are none, not even lost ones. */
    boolean isEmpty() {
        return probes.isEmpty();
    }

    boolean isWaiting() {
        return oldestWaiting() != Long.MAX_VALUE;
    }

    /** Number of probes of that size that wait for a reply. */
    long waiting(int size) {
        return probes.stream()
                .filter(probe -> !probe.lost && probe.size == size)
                .count();
    }

    /** When the oldest probe that waits for a reply was sent; {@link Long#MAX_VALUE} if there is none. */
    long oldestWaiting() {
        for (Probe probe : probes) {
            if (!probe.lost) {
                return probe.sentAt;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Marks probes without a reply as lost after {@code timeout} nanoseconds, and returns them. */
    List<Probe> expire(long now, long timeout) {
        if (probes.isEmpty()) {
            return List.of();
        }
        List<Probe> lost = new ArrayList<>(1);
        for (Probe probe : probes) {
            if (!probe.lost && now - probe.sentAt >= timeout) {
                probe.lost = true;
                lost.add(probe);
            }
        }
        probes.removeIf(probe -> probe.lost && now - probe.sentAt >= MAX_AGE);
        return lost;
    }

    /** Removes and returns the probe with that number and size; null if there is none. */
    @Nullable
    Probe take(long number, int size) {
        Iterator<Probe> all = probes.iterator();
        while (all.hasNext()) {
            Probe probe = all.next();
            if (probe.number == number && probe.size == size) {
                all.remove();
                return probe;
            }
        }
        return null;
    }

    /** Removes the probes that are larger; false if there was none. */
    boolean removeLarger(int bytes) {
        return probes.removeIf(probe -> probe.size > bytes);
    }

    void removeWaiting() {
        probes.removeIf(probe -> !probe.lost);
    }

    void clear() {
        probes.clear();
    }
}
