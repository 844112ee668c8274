package io.onlink.feature.rotation;

import io.onlink.core.state.FactsFile;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Has the fingerprints of the mesh keys that rotations have retired. A host that has joined since learns them from
 * other members, so that it recognizes a host from an outdated image. They only serve reports. It is thread-safe.
 */
public final class RetiredKeys {
    private static final int MAX_HEARD = 256;

    private final Consumer<List<String>> listener;
    private Consumer<List<String>> store = fingerprints -> {};
    private List<String> own = List.of();
    private List<String> inUse = List.of();
    private List<String> heard = List.of();

    RetiredKeys(Consumer<List<String>> listener) {
        this.listener = listener;
    }

    /** Sets the keys that this host has retired itself, and those that it uses. */
    synchronized void update(List<String> retired, List<String> current) {
        own = retired;
        inUse = current;
        listener.accept(all());
    }

    /** Takes what earlier runs have heard, and stores what this one hears. */
    public synchronized void keepIn(FactsFile facts) {
        hear(facts.get(FactsFile.Fact.RETIRED_KEYS).stream());
        store = fingerprints -> facts.keepAndRetry(FactsFile.Fact.RETIRED_KEYS, fingerprints);
    }

    /** Adds the fingerprints that other members have named. Other text is ignored. */
    public synchronized void hear(Stream<String> fingerprints) {
        heard = Stream.concat(heard.stream(), fingerprints.filter(one -> one.matches("[0-9a-f]{8}")))
                .distinct()
                .limit(MAX_HEARD)
                .toList();
        store.accept(heard);
        listener.accept(all());
    }

    public synchronized List<String> all() {
        Set<String> all = new LinkedHashSet<>(own);
        all.addAll(heard);
        inUse.forEach(all::remove);
        return List.copyOf(all);
    }
}
