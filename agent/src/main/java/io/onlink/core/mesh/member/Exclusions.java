package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The exclusions say which hosts' advertisements must be refused, after {@code onlink remove} or a rotation of the mesh
 * key. The thread {@code onlink-orders} writes the exclusions, and the loop reads them.
 */
public final class Exclusions {
    /** At most this many removals of hosts are kept. Beyond that, the oldest removal is forgotten. */
    public static final int MAX_REMOVALS = 256;

    /**
     * For this long after the removal of any host, no absent peer gets its routes back, because a kernel's answer to a
     * liveness probe does not prove membership. The time is long enough for a pass to apply the removal.
     */
    private static final Duration LATELY = Duration.ofSeconds(10);

    private final Consumer<List<Removal>> store;
    private List<Removal> removals = List.of();
    private volatile Map<NodeName, List<Removal>> byName = Map.of();
    private Optional<Set<NodeName>> kept = Optional.empty();
    private OptionalLong removedAt = OptionalLong.empty();
    private boolean news;
    private volatile List<Advertisement> heard = List.of();

    /** Starts with the host removals saved in {@code stored}. {@code store} saves each new list, without blocking. */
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

    /** Returns the records of the hosts that were removed from the mesh, beginning with the oldest. */
    public synchronized List<Removal> removals() {
        return removals;
    }

    /**
     * Records a host's removal from the mesh, which must not be among {@link #removals} yet. {@code now} is the current
     * time in nanoseconds of a monotonic clock.
     */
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

    public boolean isRemoved(Advertisement advert) {
        return byName.containsKey(advert.name()) && isRemoved(KnownNode.of(advert, 0));
    }

    /** Returns the advertisements of the removed hosts whose agents gossip still hears. */
    public List<Advertisement> heard() {
        return heard;
    }

    public void heard(List<Advertisement> adverts) {
        heard = List.copyOf(adverts);
    }

    /** Returns whether this agent has learned of a host's removal within the last ten seconds. */
    public synchronized boolean hasRemovedLately(long now) {
        return removedAt.isPresent() && now - removedAt.getAsLong() < LATELY.toNanos();
    }

    /**
     * Notes that a rotation has ended, and that only the named hosts are known to have the new mesh key. The next pass
     * removes the routes to all other hosts.
     */
    public synchronized void keepOnly(Set<NodeName> names) {
        kept = Optional.of(names);
        news = true;
    }

    /** Returns whether a host was removed, or a rotation has ended, since the loop last called {@link #takeNews}. */
    public synchronized boolean hasNews() {
        return news;
    }

    /**
     * Marks all host removals and rotations so far as applied by the loop. If a rotation has ended since the last call,
     * returns the names of the hosts that have the new mesh key.
     */
    synchronized Optional<Set<NodeName>> takeNews() {
        Optional<Set<NodeName>> names = kept;
        kept = Optional.empty();
        news = false;
        return names;
    }
}
