package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.member.Forgetting;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The latest runs of {@code onlink forget}. Hosts that return are told of them, so that they do not bring the names back. */
public final class Forgettings {
    /** The maximum number of runs that are kept, and passed to a host that joins or returns. */
    static final int MAX_RUNS = 64;

    /** The maximum number of names in all runs but the latest. Each host that joins gets them all. */
    static final int MAX_OLDER_NAMES = 1024;

    private static final Comparator<Forgetting> LATEST_FIRST = Comparator.comparingLong(Forgetting::number)
            .thenComparing(Forgetting::statement)
            .reversed();

    private final NavigableSet<Forgetting> runs = new TreeSet<>(LATEST_FIRST);
    private final Consumer<List<Forgetting>> store;

    public Forgettings(Stored<Forgetting> stored) {
        runs.addAll(stored.last());
        store = stored.keep();
    }

    List<Forgetting> all() {
        return List.copyOf(runs);
    }

    boolean contains(Forgetting run) {
        return runs.contains(run);
    }

    long nextNumber() {
        return runs.isEmpty() ? 1 : Math.min(runs.first().number() + 1, Forgetting.MAX_NUMBER);
    }

    /** Returns false if the run is too old to be kept. This host may then have carried it out before. */
    boolean add(Forgetting run) {
        runs.add(run);
        while (runs.size() > MAX_RUNS
                || runs.stream().skip(1).mapToInt(one -> one.names().size()).sum() > MAX_OLDER_NAMES) {
            runs.pollLast();
        }
        store.accept(all());
        return runs.contains(run);
    }
}
