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
 * The broadcasts that wait to be sent with pings, acks and gossip rounds, the least sent first (SWIM section 4.1;
 * memberlist's {@code TransmitLimitedQueue}). The queue stores only boot ids, so a broadcast carries what is known
 * about the member when it is sent.
 */
final class BroadcastQueue {
    /** The bytes left for broadcasts in a 1400-byte datagram, after headers, encryption and the message's fields. */
    static final int MAX_BYTES = 1200;

    /** A broadcast is urgent, and so shortens the gossip interval, until it has been sent this often: two rounds. */
    private static final int URGENT_TRANSMITS = 2 * GossipRounds.FANOUT;

    /** The most times that one broadcast is sent. The number grows with the mesh, up to this at 10,000 members. */
    private static final int MAX_TRANSMITS = 20;

    private final MemberList members;

    /** At index n, the boot ids of the members whose broadcast has been sent n times so far, the oldest first. */
    private final List<Set<Long>> byTransmits = new ArrayList<>();

    private int size;

    BroadcastQueue(MemberList members) {
        this.members = members;
        for (int transmits = 0; transmits < MAX_TRANSMITS; transmits++) {
            byTransmits.add(new LinkedHashSet<>());
        }
    }

    /** Queues a broadcast about the member with this boot id. It replaces an earlier broadcast about that member. */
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

    /** Returns whether a queued broadcast has not yet had two gossip rounds, so the next round should come early. */
    boolean isUrgent() {
        for (int transmits = 0; transmits < URGENT_TRANSMITS; transmits++) {
            if (!byTransmits.get(transmits).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Returns how often to send each broadcast: 4 log10(N + 1) times for N members, which reaches nearly all. */
    private int transmitLimit() {
        return Math.min(MAX_TRANSMITS, 4 * (int) Math.ceil(Math.log10(members.size() + 1)));
    }

    /** Returns the broadcasts that fit into one datagram, the least sent first, and counts each as sent once more. */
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
