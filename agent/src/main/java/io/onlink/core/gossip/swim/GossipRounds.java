package io.onlink.core.gossip.swim;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Periodically sends queued membership updates to a few random members, as HashiCorp's memberlist does. The original
 * SWIM protocol only piggybacks updates on pings and acks.
 */
final class GossipRounds {
    /** The number of random members to which a node sends its queued broadcasts in one gossip round. */
    static final int FANOUT = 3;

    /** A node immediately tells this many members when its own membership record changes. */
    static final int ANNOUNCE_TO = 12;

    /**
     * This many nanoseconds after hearing that a host has left the mesh, each member gossips that news again. The
     * repetition reaches members that missed the news while they were unreachable too briefly to be detected as failed.
     * A member that was unreachable for longer is told of all hosts that have left when it returns.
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

    /**
     * Repeats the broadcast of the leaves that this node heard of before the time {@code until}, for members that
     * missed them. It repeats each leave once, and does nothing if it ran less than a second ago.
     */
    private void repeatLeaves(long until) {
        if (until - leavesRepeatedUntil < Timing.PROBE_INTERVAL) {
            return;
        }
        for (MemberList.Tombstone tombstone : membership.members.tombstones()) {
            Member member = tombstone.member();
            boolean due = tombstone.since() - leavesRepeatedUntil >= 0 && tombstone.since() - until < 0;
            // A leave is not repeated if the host has rejoined, because other members could then briefly remove their
            // routes to that host.
            if (due && member.state() == State.LEFT && !membership.members.isPresentAt(member.contact())) {
                membership.broadcasts.add(member.boot());
            }
        }
        leavesRepeatedUntil = until;
    }

    /** Immediately tells some random members that this node's own membership record has changed. */
    void announceSelf() {
        announceSelf(fewerUnderOverload(ANNOUNCE_TO));
    }

    private int fewerUnderOverload(int members) {
        return membership.health.overload.isHeavy() ? 1 : members;
    }

    /** Immediately sends this node's own membership record to up to {@code max} random members. */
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
