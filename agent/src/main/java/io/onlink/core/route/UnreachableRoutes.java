package io.onlink.core.route;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Change.SetUnreachable.Form;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Sinks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects the destinations that get a route of type {@code unreachable}. The kernel uses such a route only while there is
 * no other one to its destination. Packets for the mesh then cannot follow the default route.
 */
public interface UnreachableRoutes {

    /** Selects no destination, so the unreachable routes of an earlier run are deleted. */
    UnreachableRoutes NONE = (dump, view) -> Set.of();

    /** Returns the destinations that need an unreachable route, given the kernel's state and the peers. */
    Set<Prefix> desired(Dump dump, PeerView view);

    /** Returns whether the routes stay after a leave, because workloads that still run must not send plain text. */
    default boolean outlastLeave() {
        return false;
    }

    /** Returns those unreachable destinations whose packets are to be discarded without an ICMP error. */
    default Set<Prefix> sinks() {
        return Set.of();
    }

    /**
     * Returns the destinations of unreachable routes: {@code desired} plus the peers' {@link Placeholder} addresses,
     * which must not follow the default route. A placeholder stays in the result while it is the gateway of a route.
     */
    static Set<Prefix> withPlaceholders(Set<Prefix> desired, Dump dump, PeerView view) {
        Set<Prefix> placeholders = new HashSet<>();
        for (Peer peer : view.routed()) {
            if (peer.nat().there().isPresent()) {
                placeholders.add(Prefix.of(peer.nodeIp(), 32));
            }
        }
        Set<Prefix> installed = dump.table().unreachable();
        for (Route route : installed.isEmpty() ? List.<Route>of() : dump.table().routes()) {
            if (Placeholder.RANGE.contains(route.gateway()) && installed.contains(Prefix.of(route.gateway(), 32))) {
                placeholders.add(Prefix.of(route.gateway(), 32));
            }
        }
        if (placeholders.isEmpty()) {
            return desired;
        }
        // A host may really have an address that was a placeholder before.
        view.peers().stream()
                .filter(peer -> peer.nat().there().isEmpty())
                .forEach(peer -> placeholders.remove(Prefix.of(peer.nodeIp(), 32)));
        placeholders.addAll(desired);
        return placeholders;
    }

    /** Returns the changes that turn the installed unreachable routes into the desired ones, additions first. */
    static List<Change> changes(Dump dump, Set<Prefix> desired) {
        Set<Prefix> installed = dump.table().unreachable();
        return Stream.concat(except(desired, installed), except(installed, desired))
                .<Change>map(dst -> new Change.SetUnreachable(dst, desired.contains(dst)))
                .toList();
    }

    /** Returns the changes that delete Onlink's unreachable routes, and its routes that discard packets silently. */
    static List<Change> deleteAll(Dump dump) {
        return Stream.concat(changesOfSinks(dump, Set.of()).stream(), changes(dump, Set.of()).stream())
                .toList();
    }

    /** Returns the changes to these routes when this host leaves the mesh. */
    default List<Change> changesAtLeave(Dump dump) {
        return outlastLeave() ? changesOfSinks(dump, Set.of()) : deleteAll(dump);
    }

    /** Returns the changes that add and delete {@link Sinks}: routes that discard packets without an ICMP error. */
    static List<Change> changesOfSinks(Dump dump, Set<Prefix> desired) {
        Sinks installed = dump.table().sinks();
        List<Change> changes = new ArrayList<>();
        except(desired, installed.thrown())
                .forEach(dst -> changes.add(new Change.SetUnreachable(dst, true, Form.THROW)));
        except(desired, installed.ended()).forEach(dst -> changes.add(new Change.SetUnreachable(dst, true, Form.END)));
        except(installed.ended(), desired).forEach(dst -> changes.add(new Change.SetUnreachable(dst, false, Form.END)));
        except(installed.thrown(), desired)
                .forEach(dst -> changes.add(new Change.SetUnreachable(dst, false, Form.THROW)));
        return changes;
    }

    private static Stream<Prefix> except(Set<Prefix> all, Set<Prefix> others) {
        return all.stream().filter(dst -> !others.contains(dst)).sorted();
    }

    /**
     * Returns whether the failure is a refused unreachable route that can be ignored. For IPv6, the kernel may lack
     * IPv6, or another program may have the same route (IPv6 does not tell routes apart by protocol). For IPv4, the
     * route of {@link Sinks} that leads into the tunnel may exist already.
     */
    static boolean isHarmless(Failure failure) {
        return failure.change() instanceof Change.SetUnreachable route
                && (route.dst().family() == Family.IPV6
                        ? Set.of("EEXIST", "EOPNOTSUPP").contains(failure.errno())
                        : route.form() == Form.END && failure.errno().equals("EEXIST"));
    }
}
