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

/** This class answers the questions of the {@link MemberTable} from the results of the last pass. */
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
        // A neighbour that still waits for its trial is not asked, because a route to it would count as a passed trial.
        if (ways == null || peer == null || ways.uses(way -> way.carrier().isDeadEnd())) {
            return Optional.empty();
        }
        boolean keepsRoute = context.reconciler.relaysFor(peer)
                || ways.uses(way -> way.carrier().needsTrial() && !way.isDirect());
        return Optional.of(new Absence(peer, ways.uses(Way::isRelayed), keepsRoute));
    }

    /** After any deleted key or removal, an answer of a kernel cannot show that its host still belongs to the mesh. */
    @Override
    public boolean mustNotReturn(Advertisement host) {
        return context.exclusions.isRemoved(host)
                || context.exclusions.hasRemovedLately(context.clock.getAsLong())
                || context.keyProofs.isPending();
    }
}
