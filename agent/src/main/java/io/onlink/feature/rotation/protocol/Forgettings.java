package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.member.Forgetting;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * This class keeps the results of the latest {@code onlink forget} commands. Hosts that return get these results, so
 * that they do not bring the forgotten names back.
 */
public final class Forgettings {
    /** At most this many {@code forget} commands are kept, and passed to a host that joins or returns. */
    static final int MAX_RUNS = 64;

    /** The commands before the latest have at most this many names in total, because each joining host gets them. */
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

    /** Stores a {@code forget} command. Returns false if it is too old to keep, and so may have been applied. */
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
