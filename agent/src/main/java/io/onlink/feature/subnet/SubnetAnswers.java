package io.onlink.feature.subnet;

import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.Newcomers;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.MemberTable;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Tells each host that is choosing a subnet whether this host agrees, and which subnets are taken. */
public final class SubnetAnswers implements Newcomers {
    private final SubnetAcks acks = new SubnetAcks();
    private final HeldSubnets subnets;
    private final Membership membership;
    private final boolean newMesh;
    private final long startedAt;

    /**
     * Creates the answers of an agent that starts at {@code now}, in nanoseconds of a monotonic clock.
     *
     * @param newMesh whether {@code onlink init} has just created the mesh, so that there are no members to wait for
     */
    public SubnetAnswers(HostRegister register, Membership membership, boolean newMesh, long now) {
        this.subnets = new HeldSubnets(register);
        this.membership = membership;
        this.newMesh = newMesh;
        this.startedAt = now;
    }

    @Override
    public List<Held> answer(
            MemberTable members,
            LocalClaim own,
            List<Advertisement> adverts,
            List<Peer> routed,
            boolean complete,
            long now) {
        acks.conflicts(own.local(), adverts)
                .forEach(conflict -> membership.introduce(conflict.winner(), conflict.chooser()));
        if (complete && !awaitsMembers(now)) {
            acks.due(own.local(), adverts, subnets::objectsTo)
                    .forEach(chooser -> SubnetAckCodec.send(chooser, membership));
        }
        return held(members, routed, acks.promised(), own.now().reservations().held());
    }

    /**
     * Returns the taken or reserved subnets that this host must announce to hosts that are choosing a subnet.
     *
     * @param promised the hosts whose choice this host has acknowledged
     * @param told the subnets that this host announces already
     */
    public List<Held> held(MemberTable members, List<Peer> routed, List<Peer> promised, List<Held> told) {
        if (!members.hasNewcomer()) {
            return List.of();
        }
        Set<NodeName> unheard = members.silent().keySet();
        return subnets.toTell(
                members::heard,
                () -> Stream.concat(routed.stream().filter(peer -> unheard.contains(peer.name())), promised.stream()),
                told);
    }

    /**
     * Returns whether this host may not know all members yet, and so must not agree to the subnet of a new host. A
     * mesh's only seed has no other seed to ask after a restart, so it waits a while for the members to contact it.
     */
    private boolean awaitsMembers(long now) {
        return !newMesh && membership.isOnlySeed() && now - startedAt < SubnetChoice.SETTLE_ALONE.toNanos();
    }
}
