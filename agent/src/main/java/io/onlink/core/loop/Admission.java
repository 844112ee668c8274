package io.onlink.core.loop;

import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.claim.RecentDuplicates;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.mesh.member.NodeKeyCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which advertisements from gossip are accepted, and gives them to the {@link MemberTable}. An advertisement
 * must pass the check against impersonation ({@link NodeKeyCheck}). It must not come from an earlier run of this agent,
 * or from a new host with a name that is in use. Only the loop's thread uses this class.
 */
final class Admission {
    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    private final MemberTable members;
    private final HostRegister register;
    private final LocalClaim claim;
    private final Membership membership;
    private final LoopProblems problems;
    private final NodeKeyCheck keyCheck;
    private final RecentDuplicates duplicates;

    /** The latest list of members from gossip, before the checks for impersonation and duplicate names. */
    private MembershipSnapshot unchecked = MembershipSnapshot.NONE;

    private MembershipSnapshot authentic = MembershipSnapshot.NONE;
    private MembershipSnapshot others = MembershipSnapshot.NONE;

    Admission(
            Advertisement self,
            NodeSettings settings,
            AgentContext context,
            MemberTable members,
            LocalClaim claim,
            LoopProblems problems) {
        this.members = members;
        this.register = context.memory().register();
        this.claim = claim;
        this.membership = context.membership();
        this.problems = problems;
        this.keyCheck =
                new NodeKeyCheck(members, settings.rules(), context.memory().exclusions(), membership::confirm);
        this.duplicates = new RecentDuplicates(self);
    }

    /**
     * Returns whether {@link #judge} must check the members' advertisements again: a scheduled recheck is due, or
     * {@code batch} has a new member list from gossip or an agent's confirmation that an advertisement is its own.
     */
    boolean isDue(EventQueue.Batch batch, long now) {
        return batch.gossip() != null || !batch.confirmed().isEmpty() || untilDue(now) <= 0;
    }

    /**
     * Returns the nanoseconds until {@link #judge} must validate the members again even without new gossip, for example
     * because the grace period for two hosts with the same name ends.
     */
    long untilDue(long now) {
        return LongStream.concat(duplicates.until().stream(), keyCheck.dueAt(now).stream())
                .map(at -> at - now)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Validates the advertisements in gossip's latest list of members, and puts the valid ones into the member table.
     *
     * @return whether anything about the members may have changed. That is always so if {@code batch} has a new member
     *     list, or an agent's confirmation that an advertisement is its own
     */
    boolean judge(EventQueue.Batch batch, long now) {
        unchecked = batch.gossip() != null ? batch.gossip() : unchecked;
        MembershipSnapshot before = others;
        List<Rejection> doubted = keyCheck.rejections();
        authentic = keyCheck.filter(unchecked, batch.confirmed(), now);
        duplicates.waitLonger(membership.agreementDelay());
        others = claim.others(authentic, duplicates.among(authentic.alive(), now));
        if (others.complete() && !before.complete()) {
            logConnected();
        }
        members.gossip(others, now);
        register.noteLeaves(unchecked);
        return problems.unconfirmed(keyCheck.unconfirmed())
                || batch.gossip() != null
                || !batch.confirmed().isEmpty()
                || !others.equals(before)
                || !doubted.equals(keyCheck.rejections());
    }

    private void logConnected() {
        // The member list may have two entries with the same name, because a host that chooses its subnet automatically
        // joins gossip twice: first to choose the subnet, and then to advertise it.
        long count = others.alive().stream()
                .map(Advertisement::name)
                .filter(name -> !name.equals(claim.now().name()))
                .distinct()
                .count();
        LOG.info("connected to the mesh; {}", count == 0 ? "no other host has joined yet" : "other hosts: " + count);
    }

    /** Returns the members that have passed the check against impersonation ({@link NodeKeyCheck}). */
    MembershipSnapshot authentic() {
        return authentic;
    }

    /** Returns whether gossip has learned all members, or knows that there are none. */
    boolean isComplete() {
        return others.complete();
    }

    /**
     * Returns a rejection with its reason for each member whose gossiped data is malformed or fails the check against
     * impersonation ({@link NodeKeyCheck}).
     */
    List<Rejection> rejections() {
        List<Rejection> all = new ArrayList<>(keyCheck.rejections());
        others.malformed()
                .forEach(one -> all.add(new Rejection(one.member(), Rejection.Reason.MALFORMED, one.reason())));
        return all;
    }
}
