package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.Removal;
import io.onlink.proto.v1.Signed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Brings the results of {@code onlink remove} and {@code onlink forget} to the hosts that have missed the command. */
final class News {
    private static final int MAX_PASSED_ON = 16 * Exclusions.MAX_REMOVALS;

    private final Coordinator.Parts parts;
    private final Ring ring;

    /** An entry is news only once. Otherwise hosts with full lists could displace each other's entries for ever. */
    private final Set<Record> passedOn = new HashSet<>();

    News(Coordinator.Parts parts, RandomGenerator random) {
        this.parts = parts;
        this.ring = new Ring(random);
    }

    /** Sends nothing unless there is news, or a follower is new or has returned. */
    void spread(Set<NodeName> arrived) {
        List<Removal> removals = parts.hosts().exclusions.removals();
        List<Forgetting> runs = parts.hosts().forgettings.all();
        if (removals.isEmpty() && runs.isEmpty()) {
            return;
        }
        boolean hasNews =
                hasNews(Stream.<Record>concat(removals.stream(), runs.stream()).collect(Collectors.toSet()));
        Set<HostEntry> receivers = ring.toTell(parts.self().name(), reachable(), hasNews, arrived);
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

    /** Removed hosts that still gossip get the news too, because they leave when they learn of their removal. */
    private List<HostEntry> reachable() {
        List<HostEntry> hosts = new ArrayList<>(parts.hosts().all());
        hosts.removeIf(host -> Hosts.obstacle(host).isPresent());
        hosts.addAll(parts.hosts().removed());
        return hosts;
    }

    /** The repeats also cover the time in which a receiver ignores this host, because gossip has not named it yet. */
    private void tell(Set<HostEntry> hosts, Supplier<Signed> news) {
        if (!hosts.isEmpty()) {
            Signed order = news.get();
            parts.orders().send(hosts, host -> order, Orders.UNNOTICED_OUTAGE, any -> {});
        }
    }
}
