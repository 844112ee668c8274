package io.onlink.core.gossip.swim;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The suspicion of one member. Its timeout shrinks with each member that independently confirms it (Lifeguard section IV-B;
 * memberlist's {@code suspicion.go}).
 */
final class Suspicion {
    /**
     * Once this many further accusers have joined the first, a suspicion's timeout is at its minimum. To provide them,
     * the four members before the suspect in the cyclic order of probes ping it.
     */
    static final int CONFIRMATIONS = 3;

    private final Set<Long> accusers = new LinkedHashSet<>();
    private final int expectedConfirmations;
    private final long minTimeout;
    private final StallAllowance stalls = new StallAllowance();
    private long start;
    private long timeout;
    private boolean declaredDeadElsewhere;

    /** When this node pings the suspect next, in monotonic nanoseconds, or NEVER if only other members ping it. */
    long pingAt = Timing.NEVER;

    /** When this node becomes an accuser if the suspect stays silent, in monotonic nanoseconds, or NEVER. */
    long confirmAt = Timing.NEVER;

    /**
     * Starts the timeout after which a suspect is declared dead. It grows with {@code members}, the size of the mesh
     * including this node and the suspect.
     */
    Suspicion(long now, int members) {
        this.start = now;
        this.expectedConfirmations = Math.max(0, Math.min(CONFIRMATIONS, members - 2));
        this.minTimeout = (long) (Timing.SUSPICION_MIN * Math.max(1, Math.log10(members)));
        this.timeout = currentTimeout();
    }

    /** Adds accusers by boot id, which shortens the suspect's time to refute. Returns whether any was added. */
    boolean accuse(Collection<Long> boots) {
        boolean added = false;
        for (long boot : boots) {
            added |= accusers.size() < Member.MAX_ACCUSERS && accusers.add(boot);
        }
        timeout = added ? currentTimeout() : timeout;
        return added;
    }

    /**
     * Notes that another member has declared the suspect dead, which cuts the time to refute to its minimum. Returns
     * whether that is news.
     */
    boolean declaredDeadElsewhere() {
        boolean first = !declaredDeadElsewhere;
        declaredDeadElsewhere = true;
        timeout = currentTimeout();
        return first;
    }

    /** Gives the suspect more time after a pause of this process, because its messages may still be unread. */
    void postpone(long nanos) {
        long more = stalls.grant(nanos);
        start += more;
        pingAt = pingAt == Timing.NEVER ? pingAt : pingAt + more;
        confirmAt = confirmAt == Timing.NEVER ? confirmAt : confirmAt + more;
    }

    /** Returns the boot ids of the members that accuse the suspect, in the order in which they were added. */
    List<Long> accusers() {
        return new ArrayList<>(accusers);
    }

    /** Returns the time at which the suspect will be declared dead unless it refutes the suspicion. */
    long deadline() {
        return start + timeout;
    }

    private long currentTimeout() {
        if (expectedConfirmations == 0) {
            return 2 * minTimeout;
        }
        int confirmations = declaredDeadElsewhere
                ? expectedConfirmations
                : Math.min(expectedConfirmations, Math.max(0, accusers.size() - 1));
        double max = (double) minTimeout * Timing.SUSPICION_MAX_FACTOR;
        double shrunk = max - (max - minTimeout) * Math.log(confirmations + 1) / Math.log(expectedConfirmations + 1);
        return Math.max(minTimeout, (long) shrunk);
    }
}
