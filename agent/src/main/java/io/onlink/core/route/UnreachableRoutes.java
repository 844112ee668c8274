package io.onlink.core.route;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Change.SetUnreachable.Form;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Sinks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects the destinations that get a route of type {@code unreachable}. The kernel uses such a route only while there is
 * no other one to its destination. Packets for the mesh then cannot follow the default route.
 */
public interface UnreachableRoutes {

    /** Wants none, so those of an earlier run are deleted. */
    UnreachableRoutes NONE = (dump, view) -> Set.of();

    /** The destinations for a host with this kernel state and these peers. */
    Set<Prefix> desired(Dump dump, PeerView view);

    /** Those of the last {@link #desired} destinations that also get {@link Sinks}. */
    default Set<Prefix> sinks() {
        return Set.of();
    }

    /** Takes the hosts that have left or lost their routes, before the first view without them. */
    default void departed(Map<NodeName, Departure> hosts) {}

    /** Adds the placeholders of peers. Each stays until no route has it as its gateway, so that no tunnel packet follows the default route. */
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

    /** The changes that lead to them, additions first. */
    static List<Change> changes(Dump dump, Set<Prefix> desired) {
        Set<Prefix> installed = dump.table().unreachable();
        return Stream.concat(except(desired, installed), except(installed, desired))
                .<Change>map(dst -> new Change.SetUnreachable(dst, desired.contains(dst)))
                .toList();
    }

    /** The changes that delete all of them. */
    static List<Change> deleteAll(Dump dump) {
        return Stream.concat(changesOfSinks(dump, Set.of()).stream(), changes(dump, Set.of()).stream())
                .toList();
    }

    /** The changes that lead to these {@link Sinks}. */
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
     * Whether a refusal only says that the route is not needed. Another program has the same one, because IPv6 ignores that
     * the protocols differ; the kernel has no IPv6; or the second route of a sink has outlasted the first.
     */
    static boolean isHarmless(Failure failure) {
        return failure.change() instanceof Change.SetUnreachable route
                && (route.dst().family() == Family.IPV6
                        ? Set.of("EEXIST", "EOPNOTSUPP").contains(failure.errno())
                        : route.form() == Form.END && failure.errno().equals("EEXIST"));
    }
}
