package io.onlink.feature.services;

import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.Instance.Role;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.services.Listing.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * This class decides whether this host's instance of a single service serves, or waits as a standby.
 *
 * <p>The instance that serves goes on serving. A standby takes over only when this host has heard its peers, and none
 * of them offers the service. There is no quorum, so each side of a split network can have a serving instance. When
 * the sides meet, {@link ServiceDirectory} picks one, and this class makes the other a standby.
 *
 * <p>Times are nanoseconds of a monotonic clock. The class is not thread-safe.
 */
final class SingleServices {
    /** After the first peer is heard, the advertisements of the others get this time to arrive. */
    private static final long HEARING = TimeUnit.SECONDS.toNanos(3);

    /** A host that hears no peer waits this long, because the members may be about to find it. */
    private static final long ALONE = TimeUnit.SECONDS.toNanos(15);

    private final NodeName self;

    /** This map has the instance of this host that serves, by service. */
    private final Map<String, Instance> serving = new HashMap<>();

    private boolean hearsPeer;
    private OptionalLong since = OptionalLong.empty();
    private boolean settled;

    SingleServices(NodeName self) {
        this.self = self;
    }

    /** Lets those of the instances go on serving that were in the answers before the agent started. */
    void resume(List<Instance> instances, Predicate<Instance> wasInAnswers) {
        instances.stream().filter(wasInAnswers).forEach(one -> serving.putIfAbsent(one.service(), one));
    }

    /** Returns whether the result of {@link #assign} can change by time alone. */
    boolean isWaiting() {
        return !settled;
    }

    /** Notes whether this host hears a peer. Call it after each pass, also while this host has no single service. */
    void follow(ServiceDirectory mesh, long now) {
        if (since.isEmpty() || mesh.hearsPeer() != hearsPeer) {
            hearsPeer = mesh.hearsPeer();
            since = OptionalLong.of(now);
        }
    }

    /** Returns this host's healthy instances of single services with their roles. The oldest must come first. */
    List<Instance> assign(List<Instance> candidates, ServiceDirectory mesh, long now) {
        follow(mesh, now);
        long waited = now - since.orElseThrow();
        settled = candidates.isEmpty() || (hearsPeer ? mesh.complete() && waited >= HEARING : waited >= ALONE);
        serving.values().retainAll(candidates);
        if (candidates.isEmpty()) {
            return List.of();
        }
        Role role = settled && hearsPeer ? Role.SINGLE : Role.PRESUMED;
        List<Listing> own = serving.values().stream()
                .map(one -> Listing.of(one.as(role), self))
                .toList();
        Map<String, List<Listing>> byService = mesh.with(own).stream().collect(Collectors.groupingBy(Listing::service));
        List<Instance> assigned = new ArrayList<>();
        for (Instance one : candidates) {
            List<Listing> all = byService.getOrDefault(one.service(), List.of());
            if (all.stream().anyMatch(other -> other.host().equals(self) && other.state() == State.STANDBY)) {
                serving.remove(one.service());
            } else if (settled && all.stream().noneMatch(other -> comesFirst(other, mesh))) {
                serving.putIfAbsent(one.service(), one);
            }
            assigned.add(one.as(one.equals(serving.get(one.service())) ? role : Role.STANDBY));
        }
        return assigned;
    }

    /** Returns whether this instance keeps a standby of this host from taking over. */
    private boolean comesFirst(Listing other, ServiceDirectory mesh) {
        if (other.state() == State.STANDBY) {
            return other.host().compareTo(self) < 0 && !mesh.silent().containsKey(other.host());
        }
        // A host that does not answer counts until it has lost its routes.
        return other.isOk() || other.state() == State.UNREACHABLE;
    }
}
