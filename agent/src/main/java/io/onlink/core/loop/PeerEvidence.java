package io.onlink.core.loop;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Absence;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Way;
import java.util.Optional;

/** Tells the {@link MemberTable} whether and how this host reached each peer in the last pass. */
final class PeerEvidence implements MemberTable.Evidence {
    private final AgentContext context;

    /** The peers that this host routes to, as of the last successful pass. */
    PeerView view = PeerView.EMPTY;

    /** Finds, by a peer's name, the way (such as IPIP or WireGuard) that the last pass chose for that peer. */
    PeerIndex index = PeerIndex.NONE;

    PeerEvidence(AgentContext context) {
        this.context = context;
    }

    @Override
    public boolean isUntried(NodeName name) {
        return context.additions().probes().isUntried(name);
    }

    @Override
    public Optional<Peer> accepted(NodeName name) {
        return view.named(name);
    }

    @Override
    public Optional<Absence> absence(NodeName name) {
        var ways = index.named(name).orElse(null);
        Peer peer = view.named(name).orElse(null);
        // If a peer claims to be on this host's LAN, this host discards the traffic to it (isDeadEnd) until the peer's
        // private address is verified. If such an unverified peer stops answering, this host does not probe for its
        // return: the probe needs a route, and NeighbourProof treats an installed route as a completed verification.
        if (ways == null || peer == null || ways.uses(way -> way.carrier().isDeadEnd())) {
            return Optional.empty();
        }
        boolean keepsRoute = context.reconciler().forwardsFor(peer)
                || ways.uses(way -> way.carrier().needsTrial() && !way.isDirect());
        return Optional.of(new Absence(peer, ways.uses(Way::isRelayed), keepsRoute));
    }

    /**
     * Returns whether a lost host must stay without routes even if its kernel answers a liveness probe. That is so if
     * {@code host} was removed from the mesh. It is so for every host shortly after any removal or the deletion of a
     * mesh key, because a kernel's answer does not prove membership.
     */
    @Override
    public boolean mustNotReturn(Advertisement host) {
        return context.memory().exclusions().isRemoved(host)
                || context.memory()
                        .exclusions()
                        .hasRemovedLately(context.clock().getAsLong())
                || context.memory().keyProofs().isPending();
    }
}
