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

/** This class tells the {@link MemberTable} what the last pass has found out about each peer. */
final class PeerEvidence implements MemberTable.Evidence {
    private final AgentContext context;

    /** The last successful pass has routed these peers. */
    PeerView view = PeerView.EMPTY;

    /** The last pass has reached the peers by these carriers. */
    PeerIndex index = PeerIndex.NONE;

    PeerEvidence(AgentContext context) {
        this.context = context;
    }

    @Override
    public boolean isUntried(NodeName name) {
        return context.probes.isUntried(name);
    }

    @Override
    public Optional<Peer> accepted(NodeName name) {
        return view.named(name);
    }

    @Override
    public Optional<Absence> absence(NodeName name) {
        var ways = index.named(name).orElse(null);
        Peer peer = view.named(name).orElse(null);
        // A neighbour whose private address is still untested is not probed: a route would count as a passed test.
        if (ways == null || peer == null || ways.uses(way -> way.carrier().isDeadEnd())) {
            return Optional.empty();
        }
        boolean keepsRoute = context.reconciler.relaysFor(peer)
                || ways.uses(way -> way.carrier().needsTrial() && !way.isDirect());
        return Optional.of(new Absence(peer, ways.uses(Way::isRelayed), keepsRoute));
    }

    /** Bars absent hosts after any deleted key or removal, because a kernel's answer cannot prove membership. */
    @Override
    public boolean mustNotReturn(Advertisement host) {
        return context.exclusions.isRemoved(host)
                || context.exclusions.hasRemovedLately(context.clock.getAsLong())
                || context.keyProofs.isPending();
    }
}
