package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.feature.subnet.SubnetAcks;
import io.onlink.feature.subnet.SubnetChoice;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.linux.model.Dump;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * This class keeps the name, address and subnets that this host advertises through gossip up to date. It also tells new
 * hosts that choose a subnet automatically whether this host agrees to their choice.
 */
final class Advertiser {
    final LocalClaim claim;

    private final NodeSettings settings;
    private final AgentContext context;
    private final MemberTable members;
    private final SubnetAcks subnetAcks = new SubnetAcks();
    private final long startedAt;

    Advertiser(NodeSettings settings, Advertisement self, AgentContext context, MemberTable members, long now) {
        this.claim = new LocalClaim(self, settings.rules());
        this.settings = settings;
        this.context = context;
        this.members = members;
        this.startedAt = now;
    }

    /**
     * Updates the counters in this host's advertisement that decide which host wins a conflict over a name or subnet.
     * Then tells each new host that is choosing a subnet whether this host agrees or objects to the choice.
     *
     * @param claims the advertisements of the other hosts
     * @param routed the peers that this host routes to
     * @param complete whether gossip has learned all members
     */
    void answer(List<Advertisement> claims, List<Peer> routed, boolean complete, long now) {
        if (now - startedAt > LocalClaim.TRIAL.toNanos()) {
            claim.keepName();
        }
        boolean changed = claim.reconsider(members.peers(), complete);
        subnetAcks.conflicts(claim.local(), claims).forEach(context.membership::object);
        if (complete && !awaitsMembers(now)) {
            subnetAcks.due(claim.local(), claims, members::objectsTo).forEach(context.membership::acknowledge);
        }
        List<Held> told = claim.now().reservations().held();
        changed |= claim.answer(members.held(routed, subnetAcks.promised(), told));
        if (changed) {
            context.claimStore.accept(claim.local());
            context.membership.advertise(claim.now());
        }
    }

    /**
     * Returns whether this host may not know all members yet, and so must not agree to the subnet that a new host has
     * chosen. Agents get the member list from the seeds, the hosts that they are configured to contact first. A mesh's
     * only seed has no other seed to ask after a restart, so it waits a while for the members to contact it.
     */
    private boolean awaitsMembers(long now) {
        return !context.newMesh
                && context.membership.isOnlySeed()
                && now - startedAt < SubnetChoice.SETTLE_ALONE.toNanos();
    }

    /**
     * Updates what this host advertises through gossip: the LANs to which it is a gateway, its MTU, and the local
     * containers and programs that offer a named service.
     */
    void follow(Dump dump) {
        attach(settings.attachment(dump).offering(context.instances.get()));
    }

    /**
     * Stops advertising this host as a gateway to each LAN that has another working gateway, and returns these LANs.
     */
    List<Prefix> handOverLans(PeerView view) {
        Set<NodeName> unfit = new HashSet<>(members.yielding());
        unfit.add(settings.name());
        Attachment now = claim.now().attachment();
        List<Prefix> moved = view.lans().stream()
                .filter(lan -> lan.use() != Lan.Use.INVALID && !unfit.containsAll(lan.gateways()))
                .map(Lan::prefix)
                .filter(now.lans()::contains)
                .toList();
        attach(now.without(moved));
        return moved;
    }

    /** Advertises these instances in place of the present ones. */
    void offer(List<Instance> instances) {
        attach(claim.now().attachment().offering(instances));
    }

    private void attach(Attachment attachment) {
        if (claim.attach(attachment)) {
            context.membership.advertise(claim.now());
        }
    }
}
