package io.onlink.observe;

import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.route.ReconcileResult;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures convergence: the time from news about a member to the kernel's notification that its route was added or
 * deleted. The notification may arrive before or after the report of the pass.
 *
 * <p>Any thread. Times are nanoseconds of one monotonic clock.
 */
public final class ConvergenceTimer {
    /** Notifications that are remembered or awaited. Further ones are not measured. */
    private static final int MAX_NOTIFICATIONS = 20_000;

    private final ObjLongConsumer<String> observer;
    private final Map<Notification, Long> early = new HashMap<>();
    private final Map<Notification, Long> awaited = new HashMap<>();

    /** Time of the first news that no pass could act on yet. */
    private OptionalLong pendingSince = OptionalLong.empty();

    /** Changes that the kernel refused in the last pass, with the time of the news behind them, if any. */
    private Map<Notification, OptionalLong> refused = Map.of();

    /** The last pass had routes to these tunnel addresses only to probe lost hosts. They are no joins or leaves. */
    private Set<Prefix> probeRoutes = Set.of();

    private record Notification(Prefix dst, boolean added) {
        String kind() {
            return added ? "join" : "leave";
        }
    }

    /** The observer gets each measurement with its kind, join or leave. */
    public ConvergenceTimer(ObjLongConsumer<String> observer) {
        this.observer = observer;
    }

    /** The kernel has added or deleted one of our routes. */
    public synchronized void notified(Prefix dst, boolean added, long now) {
        Notification notification = new Notification(dst, added);
        Long since = awaited.remove(notification);
        if (since != null) {
            observer.accept(notification.kind(), now - since);
        } else if (early.size() < MAX_NOTIFICATIONS) {
            early.put(notification, now);
        }
    }

    /** The kernel has dropped notifications, perhaps awaited ones. */
    public synchronized void overrun() {
        awaited.clear();
    }

    /**
     * A pass has ended. A route that the kernel refused is measured from the same news when it is added later. If no route
     * could be written at all, everything that follows is measured from the first news since then.
     */
    public synchronized void record(PassReport report) {
        OptionalLong since = pendingSince.isPresent() ? pendingSince : newsAt(report);
        ReconcileResult result = report.result();
        if (result == null || !result.tunnelUp()) {
            pendingSince = since;
        } else {
            pendingSince = OptionalLong.empty();
            Set<Prefix> probed = result.view().absent().stream()
                    .flatMap(peer -> peer.subnets().stream())
                    .collect(Collectors.toSet());
            Predicate<Notification> carriesTraffic = one -> !(one.added ? probed : probeRoutes).contains(one.dst);
            notifications(result.applied().stream())
                    .filter(carriesTraffic)
                    .forEach(one -> refused.getOrDefault(one, since).ifPresent(at -> await(one, at)));
            Map<Notification, OptionalLong> stillRefused = new HashMap<>();
            notifications(result.failures().stream()
                            .filter(failure -> !failure.foreign())
                            .map(Failure::change))
                    .filter(carriesTraffic)
                    .limit(MAX_NOTIFICATIONS)
                    .forEach(one -> stillRefused.put(one, refused.getOrDefault(one, since)));
            refused = stillRefused;
            probeRoutes = probed;
        }
        early.clear();
    }

    private static Stream<Notification> notifications(Stream<Change> changes) {
        return changes.filter(change -> !(change instanceof Change.ReplaceRoute))
                .flatMap(change -> change.changedRoute().stream()
                        .filter(route -> !route.standby())
                        .map(route -> new Notification(route.dst(), change instanceof Change.AddRoute)));
    }

    /** For a dead member, the time when gossip lost it. Its host was found silent only after that. */
    private static OptionalLong newsAt(PassReport report) {
        OptionalLong lost = report.news().departed().values().stream()
                .filter(departure -> departure.cause() == Departure.Cause.NO_ANSWER)
                .mapToLong(Departure::lostAt)
                .min();
        return lost.isPresent() ? lost : report.news().eventAt();
    }

    private void await(Notification notification, long since) {
        Long at = early.remove(notification);
        if (at != null) {
            observer.accept(notification.kind(), at - since);
        } else if (awaited.size() < MAX_NOTIFICATIONS) {
            awaited.put(notification, since);
        }
    }
}
