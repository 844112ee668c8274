package io.onlink.core.route;

import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Computes the changes that turn the installed routes and nexthop objects into the desired ones. */
public final class RouteDiff {
    private RouteDiff() {}

    /**
     * Returns the changes that turn the installed routes into the desired ones, additions before deletions. A nexthop
     * object is added before the routes that use it, and deleted after them.
     *
     * @param mayDelete says which routes to undesired destinations may be deleted with their nexthop objects
     */
    public static List<Change> between(Table installed, Table desired, Predicate<Route> mayDelete) {
        Map<Long, Nexthop> unusedNexthops = new LinkedHashMap<>();
        installed.nexthops().forEach(nexthop -> unusedNexthops.put(nexthop.id(), nexthop));
        List<Change> changes = new ArrayList<>();
        for (Nexthop want : desired.nexthops()) {
            Nexthop have = unusedNexthops.remove(want.id());
            if (have == null) {
                changes.add(new Change.AddNexthop(want));
            } else if (!have.equals(want)) {
                changes.add(new Change.ReplaceNexthop(have, want));
            }
        }
        Set<Prefix> kept = new HashSet<>();
        Set<Route> unusedStandby = new LinkedHashSet<>(installed.standby());
        for (Route want : desired.standby()) {
            if (!unusedStandby.remove(want)) {
                changes.add(new Change.AddRoute(want));
            }
        }
        for (Route route : addAndReplace(installed, desired, changes)) {
            if (mayDelete.test(route)) {
                changes.add(new Change.DeleteRoute(route));
            } else {
                unusedNexthops.remove(route.nexthop());
                kept.add(route.dst());
            }
        }
        unusedStandby.stream()
                .filter(route -> !kept.contains(route.dst()))
                .forEach(route -> changes.add(new Change.DeleteRoute(route)));
        unusedNexthops.values().forEach(nexthop -> changes.add(new Change.DeleteNexthop(nexthop)));
        return changes;
    }

    /** Appends the changes that write the desired routes. Returns the installed routes to undesired destinations. */
    private static List<Route> addAndReplace(Table installed, Table desired, List<Change> changes) {
        List<Route> have = installed.routes();
        List<Route> others = new ArrayList<>();
        int next = 0;
        for (Route want : desired.routes()) {
            while (next < have.size() && have.get(next).compareTo(want) < 0) {
                others.add(have.get(next++));
            }
            int first = next;
            while (next < have.size() && have.get(next).compareTo(want) == 0) {
                next++;
            }
            if (next == first) {
                changes.add(new Change.AddRoute(want));
            } else if (next > first + 1 || !matches(have.get(first), want)) {
                replace(have.subList(first, next), want, changes);
            }
        }
        others.addAll(have.subList(next, have.size()));
        return others;
    }

    /**
     * Appends the changes that turn the installed routes {@code found} for one destination into the route {@code want}.
     * Several can exist if they differ in metric, tos or gateway. Surplus routes are deleted first, because one may
     * collide with {@code want} in the kernel. A route that another program has altered is deleted, not replaced: the
     * kernel finds the route to replace by fields such as the metric, which may have changed.
     */
    private static void replace(List<Route> found, Route want, List<Change> changes) {
        Optional<Route> keep = found.stream()
                .filter(route -> matches(route, want))
                .findFirst()
                .or(() -> found.stream().filter(Route::intact).findFirst());
        found.stream()
                .filter(route -> keep.isEmpty() || !route.equals(keep.get()))
                .forEach(route -> changes.add(new Change.DeleteRoute(route)));
        if (keep.isEmpty()) {
            changes.add(new Change.AddRoute(want));
        } else if (!matches(keep.get(), want)) {
            changes.add(new Change.ReplaceRoute(keep.get(), want));
        }
    }

    /** Returns whether the installed route can stay as it is. If it uses a nexthop object, its gateway may differ. */
    private static boolean matches(Route have, Route want) {
        return have.equals(want)
                || (have.intact()
                        && want.nexthop() != 0
                        && have.nexthop() == want.nexthop()
                        && have.mtu() == want.mtu());
    }
}
