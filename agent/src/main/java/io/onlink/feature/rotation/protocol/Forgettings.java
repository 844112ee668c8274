package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.member.Forgetting;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * This class stores which unreachable hosts the latest {@code onlink forget} commands have dropped from the mesh. A
 * member that was offline gets these lists when it returns, so that it does not reintroduce the dropped hosts.
 */
public final class Forgettings {
    /**
     * Each run of {@code onlink forget} yields a list of hosts that are permanently gone. At most this many such lists
     * are stored, and sent to a host that joins or returns.
     */
    static final int MAX_RUNS = 64;

    /**
     * The stored {@code forget} commands, apart from the latest, list at most this many host names in total, because
     * they are all sent to each joining host.
     */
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

    /**
     * Stores an {@code onlink forget} command. Returns false if the command is too old to keep. The caller must then
     * not apply the command, because this host may have applied it before.
     */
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
