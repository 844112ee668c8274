package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.Removal;
import io.onlink.proto.v1.Signed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings the results of {@code onlink remove} and {@code onlink forget} to the hosts that have missed the command.
 *
 * <p>The hosts form a ring in the order of their names. Each host tells its followers, which are the next few hosts in
 * the ring: when it has news, and when a host becomes its follower. So the news goes all the way round. A few random
 * receivers make that fast. Random receivers alone are not enough: with eight of them, one of 1,000 hosts is missed in
 * about a quarter of the cases.
 */
final class News {
    /** The followers end with this many hosts that pass news on. Removed hosts between them are followers too. */
    private static final int FOLLOWERS = 3;

    /** News also goes to this many random hosts. */
    private static final int SHORTCUTS = 2;

    private static final int MAX_PASSED_ON = 16 * Exclusions.MAX_REMOVALS;

    private final Coordinator.Parts parts;
    private final RandomGenerator random;

    /** An entry is news only once. Otherwise hosts with full lists could displace each other's entries for ever. */
    private final Set<Record> passedOn = new HashSet<>();

    /** The followers at the last call of {@link #spread}. They have been told. */
    private Set<HostEntry> told = Set.of();

    News(Coordinator.Parts parts, RandomGenerator random) {
        this.parts = parts;
        this.random = random;
    }

    /** Sends nothing unless there is news, or a follower is new or has returned. */
    void spread() {
        Set<NodeName> arrived = Set.copyOf(parts.hosts().register.takeArrived());
        List<Removal> removals = parts.hosts().exclusions.removals();
        List<Forgetting> runs = parts.hosts().forgettings.all();
        if (removals.isEmpty() && runs.isEmpty()) {
            return;
        }
        List<HostEntry> ring = ring();
        Set<HostEntry> followers = followers(ring);
        Set<HostEntry> receivers = new LinkedHashSet<>(followers);
        if (!hasNews(Stream.<Record>concat(removals.stream(), runs.stream()).collect(Collectors.toSet()))) {
            receivers.removeIf(host -> told.contains(host) && !arrived.contains(host.name()));
        } else if (!ring.isEmpty()) {
            random.ints(SHORTCUTS, 0, ring.size()).mapToObj(ring::get).forEach(receivers::add);
        }
        told = followers;
        if (!removals.isEmpty()) {
            tell(receivers, () -> Coordinator.removals(parts, removals));
        }
        if (!runs.isEmpty()) {
            receivers.removeIf(host -> host.state() == HostEntry.State.REMOVED);
            tell(receivers, () -> Forget.order(parts, runs));
        }
    }

    private boolean hasNews(Set<Record> stored) {
        if (passedOn.size() > MAX_PASSED_ON) {
            passedOn.retainAll(stored);
        }
        return passedOn.addAll(stored);
    }

    /**
     * Returns the hosts that can get an order, beginning after this host. Removed hosts that still gossip are among
     * them, because they leave when they learn of their removal.
     */
    private List<HostEntry> ring() {
        NodeName self = parts.self().name();
        List<HostEntry> ring = new ArrayList<>(parts.hosts().all());
        ring.removeIf(host -> Hosts.obstacle(host).isPresent());
        ring.addAll(parts.hosts().removed());
        ring.sort(Comparator.comparing((HostEntry host) -> host.name().compareTo(self) < 0)
                .thenComparing(HostEntry::name));
        return ring;
    }

    private Set<HostEntry> followers(List<HostEntry> ring) {
        Set<HostEntry> followers = new LinkedHashSet<>();
        int passers = 0;
        for (HostEntry host : ring) {
            followers.add(host);
            if (host.state() == HostEntry.State.ALIVE && ++passers == FOLLOWERS) {

                break;
            }
        }
        return followers;
    }

    /** The repeats also cover the time in which a receiver ignores this host, because gossip has not named it yet. */
    private void tell(Set<HostEntry> hosts, Supplier<Signed> news) {
        if (!hosts.isEmpty()) {
            Signed order = news.get();
            parts.orders().send(hosts, host -> order, Orders.UNNOTICED_OUTAGE, any -> {});
        }
    }
}
