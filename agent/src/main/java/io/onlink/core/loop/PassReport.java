package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one reconcile pass did.
 *
 * @param nanos how long the pass took
 * @param result changes to the kernel; null if the kernel could not be read or written
 * @param status the state after the pass
 * @param members number of members by state
 * @param overrun whether the kernel had dropped notifications before the pass
 * @param repairs changes that undid what another program did
 * @param newMtu the tunnel's new MTU, if the underlay's MTU has changed
 * @param news what gossip reported before the pass
 * @param peers the peers and their agents; after a failed pass, with the hops of the pass before
 * @param paths answers with the newest results, on any thread. A result that affects no route causes no pass
 */
public record PassReport(
        Trigger trigger,
        long nanos,
        @Nullable ReconcileResult result,
        Status status,
        Members members,
        boolean overrun,
        List<Change> repairs,
        Optional<Change.SetMtu> newMtu,
        News news,
        PeerIndex peers,
        ProbeResults paths) {
    /** Subnets without a route because another program has a route to the same destination. */
    public Set<Prefix> conflicts() {
        if (result == null) {
            return Set.of();
        }
        return result.failures().stream()
                .filter(Failure::foreign)
                .flatMap(failure -> failure.change().destination().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether this pass was only a resync, and has found the host as that pass has. */
    public boolean repeats(@Nullable PassReport before) {
        return trigger == Trigger.TIMER && result != null && result.applied().isEmpty() && endsAs(before);
    }

    /** Whether this pass has only restored deleted routes, and leaves the host as that pass has. */
    public boolean onlyRestoresRoutes(@Nullable PassReport before) {
        return !repairs.isEmpty() && repairs.stream().allMatch(Change.AddRoute.class::isInstance) && endsAs(before);
    }

    private boolean endsAs(@Nullable PassReport before) {
        ReconcileResult last = before == null ? null : before.result;
        return before != null
                && last != null
                && result != null
                && status.ready() == before.status.ready()
                && result.view().equals(last.view())
                && result.hops().equals(last.hops())
                && result.dump().links().equals(last.dump().links());
    }

    /** Peers whose routes are all in the kernel. A route that the kernel refused to add or replace is missing. */
    public Set<NodeName> routedPeers() {
        if (result == null || !result.tunnelUp()) {
            return Set.of();
        }
        Set<Prefix> missing = result.missing().keySet();
        return result.view().peers().stream()
                .filter(peer -> peer.subnets().stream().noneMatch(missing::contains))
                .map(Peer::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * News from gossip.
     *
     * @param alive the advertisements of all other members that gossip considers alive
     * @param known those of the members whose claims count, heard or not; one for each name
     * @param absent the last claims of the hosts that have lost their routes, and may get them back without their agents
     * @param left the boot ids of the runs that gossip has seen leave
     * @param eventAt when the first of it arrived, by {@link System#nanoTime}; empty if there is none
     * @param departed members that left or were removed
     * @param rejections claims whose rejection was logged in this pass: at most one a minute for each member and reason
     */
    public record News(
            List<Advertisement> alive,
            Collection<Advertisement> known,
            List<Advertisement> absent,
            Set<Long> left,
            OptionalLong eventAt,
            Map<NodeName, Departure> departed,
            List<Rejection> rejections) {}

    /**
     * Number of members, without this node.
     *
     * @param alive members that gossip considers alive
     * @param silent members that gossip does not hear, and whose routes stay
     * @param guarded of those, the ones that stay because this host may be isolated
     * @param left members that announced their leave
     */
    public record Members(int alive, int silent, int guarded, int left) {}
}
