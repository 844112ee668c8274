package io.onlink.core.loop;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.linux.model.Dump;
import java.util.List;

/** Keeps this host's advertisement up to date, and tells {@link Newcomers} whether their subnets are free. */
final class Advertiser {
    final LocalClaim claim;

    private final NodeSettings settings;
    private final AgentContext context;
    private final MemberTable members;
    private final long startedAt;

    Advertiser(NodeSettings settings, Advertisement self, AgentContext context, MemberTable members, long now) {
        this.claim = new LocalClaim(self, settings.rules());
        this.settings = settings;
        this.context = context;
        this.members = members;
        this.startedAt = now;
    }

    /**
     * Recomputes this host's generation and seniority from what gossip knows of other members and earlier runs. Then
     * tells each newcomer whether this host objects to its wanted subnet. Saves and gossips a changed advertisement.
     *
     * @param adverts the advertisements of the other hosts
     * @param routed the peers that this host routes to
     * @param complete whether gossip has learned all members
     */
    void answer(List<Advertisement> adverts, List<Peer> routed, boolean complete, long now) {
        if (now - startedAt > LocalClaim.TRIAL.toNanos()) {
            claim.keepName();
        }
        boolean changed = claim.reconsider(members.peers(), complete);
        changed |= claim.answer(context.additions().newcomers().answer(members, claim, adverts, routed, complete, now));
        if (changed) {
            context.memory().claimStore().accept(claim.local());
            context.membership().advertise(claim.now());
        }
    }

    /** Updates this host's advertisement with the MTU and LANs found in {@code dump}, and the features' offers. */
    void follow(Dump dump) {
        Attachment ofLinks = settings.attachment(dump);
        Advertisement next =
                claim.now().offering(ofLinks, context.additions().offers().apply(ofLinks));
        boolean changed = claim.feature(context.additions().features().apply(next.features()));
        changed |= claim.attach(next.attachment());
        if (changed) {
            context.membership().advertise(claim.now());
        }
    }

    /** Replaces what this host advertises about its MTU, ports and offers, and gossips it if it has changed. */
    void attach(Attachment attachment) {
        if (claim.attach(attachment)) {
            context.membership().advertise(claim.now());
        }
    }
}
