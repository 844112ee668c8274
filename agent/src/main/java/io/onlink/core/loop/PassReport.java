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
 * Tells the observers of the loop what one pass has done.
 *
 * @param nanos how long the pass took
 * @param result the changes to the kernel; null if the kernel could not be read or written
 * @param status the state after the pass
 * @param members the number of members in each state
 * @param overrun whether the kernel had dropped netlink notifications before the pass
 * @param repairs the changes that undid what another program did
 * @param newMtu the tunnel's new MTU, if the underlay's MTU has changed
 * @param news what gossip reported before the pass
 * @param peers finds each peer's current run, and the ways to that peer that the last successful pass chose
 * @param paths a live view of the path probes' results, for any thread. Results can change without a new pass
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
    /** Returns the subnets that have no route because another program has a route to the same destination. */
    public Set<Prefix> conflicts() {
        if (result == null) {
            return Set.of();
        }
        return result.failures().stream()
                .filter(Failure::foreign)
                .flatMap(failure -> failure.change().destination().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether observers may skip this pass: a timer caused it, and it changed nothing since {@code before}. */
    public boolean repeats(@Nullable PassReport before) {
        return trigger == Trigger.TIMER && result != null && result.applied().isEmpty() && endsAs(before);
    }

    /** Returns whether this pass only put back deleted routes; its peers, hops and links are as in {@code before}. */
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

    /** Returns the peers whose routes are all in the kernel. A route that the kernel has refused counts as missing. */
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
     * Holds what a pass has learned about the other members.
     *
     * @param alive the advertisements of all other members that gossip considers alive
     * @param known one advertisement for each alive or silent peer
     * @param absent the last advertisements of the absent peers, whose routes return if they answer a liveness probe
     * @param left the boot ids of the runs that gossip has seen leave
     * @param eventAt when the first gossip for this pass arrived, by {@link System#nanoTime}; empty if none did
     * @param departed the peers that have just lost their routes or are no longer expected back, each with the cause
     * @param rejections the refused claims that this pass has logged: at most one a minute for each member and reason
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
     * Counts the members in each state, without this node.
     *
     * @param alive members that gossip considers alive
     * @param silent members that gossip does not hear, and whose routes stay
     * @param guarded silent members whose routes stay because this host may be isolated
     * @param left members that announced their leave
     */
    public record Members(int alive, int silent, int guarded, int left) {}
}
