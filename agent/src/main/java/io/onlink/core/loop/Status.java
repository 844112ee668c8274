package io.onlink.core.loop;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Describes the loop's state after a pass. It is immutable, so other threads may read it.
 *
 * @param tunnelUp whether the tunnel exists, is up and has its address
 * @param viewComplete whether another host has told this one about the whole mesh, or there is no other host
 * @param routesDesired the number of routes that this host should have
 * @param routesInstalled the number of desired routes that are in the kernel
 * @param guarded the number of silent peers whose routes stay because this host may be isolated
 * @param view the peers and the refused claims
 * @param viewHash computes the hash of all nodes and subnets, this node included: equal on nodes that agree
 * @param problems why the last pass is not finished, and what is wrong with this node's name, key or connection
 * @param cachedPeers the number of peers that are known from the previous run only
 * @param current whether the last pass could read and write the kernel; if not, tunnel and routes show older values
 * @param silent the peers that gossip does not hear, each with the reason why its routes stay
 */
public record Status(
        boolean tunnelUp,
        boolean viewComplete,
        int routesDesired,
        int routesInstalled,
        int guarded,
        PeerView view,
        LongSupplier viewHash,
        List<Problem> problems,
        int cachedPeers,
        boolean current,
        Map<NodeName, Silence> silent) {
    public static final Status STARTING =
            new Status(false, false, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());

    /** Returns whether this host can carry traffic: it has its name, its tunnel, all members and all routes. */
    public boolean ready() {
        return current
                && tunnelUp
                && viewComplete
                && problems.stream().noneMatch(problem -> problem.code() == Code.NAME_IN_USE)
                && routesDesired == routesInstalled;
    }
}
