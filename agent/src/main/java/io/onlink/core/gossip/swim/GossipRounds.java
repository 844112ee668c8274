package io.onlink.core.gossip.swim;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * This class sends queued updates to a few random members at a time, as memberlist does in its gossip interval. SWIM
 * itself lets updates travel only with pings and acks.
 */
final class GossipRounds {
    /** This many members receive updates in one round. */
    static final int FANOUT = 3;

    /** A node tells this many members at once about a change of its own record. */
    static final int ANNOUNCE_TO = 12;

    /**
     * Each member broadcasts a leave again after these nanoseconds, for members whose outage was too short to be
     * noticed. After a longer outage, a member is told of all leaves when it returns.
     */
    private static final long REPEAT_LEAVE_AFTER = TimeUnit.SECONDS.toNanos(20);

    private final MembershipRules membership;
    private final Outbox outbox;
    private final RandomGenerator random;
    private long lastAt;
    private long leavesRepeatedUntil;

    GossipRounds(long now, MembershipRules membership, Outbox outbox, RandomGenerator random) {
        this.membership = membership;
        this.outbox = outbox;
        this.random = random;
        this.lastAt = now - Timing.GOSSIP_INTERVAL;
        this.leavesRepeatedUntil = now;
    }

    void tick(long now) {
        repeatLeaves(now - REPEAT_LEAVE_AFTER);
        if (!Timing.due(deadline(), now)) {
            return;
        }
        lastAt = now;
        for (Member member : randomMembers(fewerUnderOverload(FANOUT))) {
            List<Member> updates = membership.broadcasts.take();
            if (!updates.isEmpty()) {
                outbox.send(member.contact(), new Message.News(updates));
            }
        }
    }

    /** Queues the leaves that this node has heard before this time, each once. It looks for them once a second. */
    private void repeatLeaves(long until) {
        if (until - leavesRepeatedUntil < Timing.PROBE_INTERVAL) {
            return;
        }
        for (MemberList.Tombstone tombstone : membership.members.tombstones()) {
            Member member = tombstone.member();
            boolean due = tombstone.since() - leavesRepeatedUntil >= 0 && tombstone.since() - until < 0;
            // If the host has returned, a late report of its leave could remove its routes for a moment.
            if (due && member.state() == State.LEFT && !membership.members.isPresentAt(member.contact())) {
                membership.broadcasts.add(member.boot());
            }
        }
        leavesRepeatedUntil = until;
    }

    /** Tells some members at once about a change of this node's own record. */
    void announceSelf() {
        announceSelf(fewerUnderOverload(ANNOUNCE_TO));
    }

    private int fewerUnderOverload(int members) {
        return membership.health.overload.isHeavy() ? 1 : members;
    }

    /** Sends this node's own record to up to {@code max} members at once. */
    void announceSelf(int max) {
        List<Member> self = List.of(membership.self());
        randomMembers(max).forEach(member -> outbox.send(member.contact(), new Message.News(self)));
    }

    private List<Member> randomMembers(int count) {
        long self = membership.self().boot();
        List<Member> members = membership.members.random(count, self, self, random);
        if (members.size() <= count) {
            return members;
        }
        int first = random.nextInt(members.size());
        return IntStream.range(first, first + count)
                .mapToObj(i -> members.get(i % members.size()))
                .toList();
    }

    /** Returns when the next round of gossip is due, in monotonic nanoseconds. */
    long deadline() {
        if (membership.broadcasts.isEmpty() || membership.isAlone()) {
            return Timing.NEVER;
        }
        return lastAt
                + 2 * membership.health.overload.delay()
                + (membership.broadcasts.isUrgent() ? Timing.URGENT_GOSSIP_INTERVAL : Timing.GOSSIP_INTERVAL);
    }
}
