package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The hosts that a command has taken out of the mesh. Orders write it, and the loop reads it. Any thread. */
public final class Exclusions {
    /** The maximum number of removals; the oldest is forgotten. */
    public static final int MAX_REMOVALS = 256;

    /** The loop has had a pass by then. */
    private static final Duration LATELY = Duration.ofSeconds(10);

    private final Consumer<List<Removal>> store;
    private List<Removal> removals = List.of();
    private volatile Map<NodeName, List<Removal>> byName = Map.of();
    private Optional<Set<NodeName>> kept = Optional.empty();
    private OptionalLong removedAt = OptionalLong.empty();
    private final Map<NodeName, Departure.Cause> dropped = new HashMap<>();
    private boolean news;
    private volatile List<Advertisement> heard = List.of();

    /** {@code store} keeps the removals for the next run, without waiting. */
    public Exclusions(List<Removal> stored, Consumer<List<Removal>> store) {
        this.store = store;
        use(stored);
    }

    public static Exclusions none() {
        return new Exclusions(List.of(), removals -> {});
    }

    private void use(List<Removal> all) {
        removals = List.copyOf(all.subList(Math.max(0, all.size() - MAX_REMOVALS), all.size()));
        byName = removals.stream()
                .collect(Collectors.groupingBy(removal -> removal.node().name()));
    }

    /** The oldest first. */
    public synchronized List<Removal> removals() {
        return removals;
    }

    /** Adds a removal that is not among {@link #removals}. The time is in nanoseconds of a monotonic clock. */
    public synchronized void add(Removal removal, long now) {
        List<Removal> all = new ArrayList<>(removals);
        all.add(removal);
        use(all);
        store.accept(removals);
        removedAt = OptionalLong.of(now);
        news = true;
    }

    public boolean isRemoved(KnownNode node) {
        return byName.getOrDefault(node.name(), List.of()).stream().anyMatch(removal -> removal.covers(node));
    }

    public boolean isRemoved(Advertisement claim) {
        return byName.containsKey(claim.name()) && isRemoved(KnownNode.of(claim, 0));
    }

    /** The removed runs that gossip still hears. */
    public List<Advertisement> heard() {
        return heard;
    }

    public void heard(List<Advertisement> runs) {
        heard = List.copyOf(runs);
    }

    /** Whether a removal has just arrived. */
    public synchronized boolean hasRemovedLately(long now) {
        return removedAt.isPresent() && now - removedAt.getAsLong() < LATELY.toNanos();
    }

    /** The old mesh keys are retired, and only these hosts are known to have the new one. */
    public synchronized void keepOnly(Set<NodeName> names) {
        kept = Optional.of(names);
        news = true;
    }

    /** Carries out {@code onlink forget} for these hosts without routes. */
    public void forget(Collection<NodeName> names) {
        drop(names, Departure.Cause.FORGOTTEN);
    }

    /** The mesh no longer expects these hosts back, if they have lost their routes. */
    public synchronized void drop(Collection<NodeName> names, Departure.Cause cause) {
        names.forEach(name -> dropped.put(name, cause));
        news = true;
    }

    /** Returns each host once. */
    synchronized Map<NodeName, Departure.Cause> takeDropped() {
        Map<NodeName, Departure.Cause> hosts = new HashMap<>(dropped);
        dropped.clear();
        return hosts;
    }

    /** Whether the loop has something to read. */
    public synchronized boolean hasNews() {
        return news;
    }

    /** Ends {@link #hasNews}, and returns the names of a {@link #keepOnly} since the last call. */
    synchronized Optional<Set<NodeName>> takeNews() {
        Optional<Set<NodeName>> names = kept;
        kept = Optional.empty();
        news = false;
        return names;
    }
}
