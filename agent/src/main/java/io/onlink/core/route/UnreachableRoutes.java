package io.onlink.core.route;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import java.util.List;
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

    /** The changes that lead to them, additions first. */
    static List<Change> changes(Dump dump, Set<Prefix> desired) {
        Set<Prefix> installed = dump.table().unreachable();
        return Stream.concat(
                        desired.stream().filter(dst -> !installed.contains(dst)).sorted(),
                        installed.stream().filter(dst -> !desired.contains(dst)).sorted())
                .<Change>map(dst -> new Change.SetUnreachable(dst, desired.contains(dst)))
                .toList();
    }

    /** The changes that delete all of them. */
    static List<Change> deleteAll(Dump dump) {
        return changes(dump, Set.of());
    }

    /**
     * Whether a refusal only says that the route is not needed. Another program has the same one, because IPv6 ignores that
     * the protocols differ; or the kernel has no IPv6.
     */
    static boolean isHarmless(Failure failure) {
        return failure.change() instanceof Change.SetUnreachable route
                && route.dst().family() == Family.IPV6
                && Set.of("EEXIST", "EOPNOTSUPP").contains(failure.errno());
    }
}
