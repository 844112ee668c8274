package io.onlink.core.gossip.swim;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Sends queued updates to a few random members at a time, in addition to those that travel with pings and acks. This is
 * memberlist's gossip interval; SWIM itself only piggybacks.
 */
final class GossipRounds {
    /** Members that receive updates in one round. */
    static final int FANOUT = 3;

    /** Members that a node tells at once about a change of its own record. */
    static final int ANNOUNCE_TO = 12;

    private final MembershipRules membership;
    private final Outbox outbox;
    private final RandomGenerator random;
    private long lastAt;

    GossipRounds(long now, MembershipRules membership, Outbox outbox, RandomGenerator random) {
        this.membership = membership;
        this.outbox = outbox;
        this.random = random;
        this.lastAt = now - Timing.GOSSIP_INTERVAL;
    }

    void tick(long now) {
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

    /** When the next round is due. */
    long deadline() {
        if (membership.broadcasts.isEmpty() || membership.isAlone()) {
            return Timing.NEVER;
        }
        return lastAt
                + 2 * membership.health.overload.delay()
                + (membership.broadcasts.isUrgent() ? Timing.URGENT_GOSSIP_INTERVAL : Timing.GOSSIP_INTERVAL);
    }
}
