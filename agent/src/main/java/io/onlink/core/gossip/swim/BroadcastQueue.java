package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Membership updates to send with pings, acks and gossip rounds, those sent least often first (SWIM section 4.1; memberlist's
 * {@code TransmitLimitedQueue}). The queue stores boot ids only: what is sent is what is known about the member at that time.
 */
final class BroadcastQueue {
    /** The bytes left for updates in a datagram of 1400, after headers, encryption and the message's own fields. */
    static final int MAX_BYTES = 1200;

    /** An update is urgent until it has been sent this often: two gossip rounds. */
    private static final int URGENT_TRANSMITS = 2 * GossipRounds.FANOUT;

    /** The upper bound of {@link #transmitLimit}, which is reached at 10,000 members. */
    private static final int MAX_TRANSMITS = 20;

    private final MemberList members;

    /** At index n, the boot ids of the updates that were sent n times so far, the oldest first. */
    private final List<Set<Long>> byTransmits = new ArrayList<>();

    private int size;

    BroadcastQueue(MemberList members) {
        this.members = members;
        for (int transmits = 0; transmits < MAX_TRANSMITS; transmits++) {
            byTransmits.add(new LinkedHashSet<>());
        }
    }

    /** Queues the member's current record, in place of an earlier one. */
    void add(long boot) {
        for (Set<Long> boots : byTransmits) {
            size -= boots.remove(boot) ? 1 : 0;
        }
        byTransmits.get(0).add(boot);
        size++;
    }

    void removeIf(Predicate<Long> boot) {
        for (Set<Long> boots : byTransmits) {
            size -= boots.size();
            boots.removeIf(boot);
            size += boots.size();
        }
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns whether any queued update has been sent fewer than {@link #URGENT_TRANSMITS} times. */
    boolean isUrgent() {
        for (int transmits = 0; transmits < URGENT_TRANSMITS; transmits++) {
            if (!byTransmits.get(transmits).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Returns how often to send each update: 4 log10(N + 1) times for N members, which reaches nearly all. */
    private int transmitLimit() {
        return Math.min(MAX_TRANSMITS, 4 * (int) Math.ceil(Math.log10(members.size() + 1)));
    }

    /** Returns as many updates as fit into one datagram, and counts each of them as sent once more. */
    List<Member> take() {
        if (isEmpty()) {
            return List.of();
        }
        List<Member> taken = new ArrayList<>();
        Map<Long, Integer> transmitsOfTaken = new LinkedHashMap<>();
        int limit = transmitLimit();
        int bytesLeft = MAX_BYTES;
        for (int transmits = 0; transmits < MAX_TRANSMITS; transmits++) {
            Iterator<Long> boots = byTransmits.get(transmits).iterator();
            while (bytesLeft > 0 && boots.hasNext()) {
                long boot = boots.next();
                Member member = members.get(boot);
                if (member == null || transmits >= limit) {
                    boots.remove();
                    size--;
                    continue;
                }
                Member update = member.forBroadcast();
                bytesLeft -= update.size();
                if (bytesLeft >= 0) {
                    boots.remove();
                    taken.add(update);
                    transmitsOfTaken.put(boot, transmits + 1);
                }
            }
        }
        transmitsOfTaken.forEach((boot, transmits) -> {
            if (transmits < limit) {
                byTransmits.get(transmits).add(boot);
            } else {
                size--;
            }
        });
        return taken;
    }
}
