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
     * After the first accusation, this many confirmations reduce the timeout to its minimum. To provide them, the
     * suspect's four nearest predecessors on the ring of probes ping it.
     */
    static final int CONFIRMATIONS = 3;

    private final Set<Long> accusers = new LinkedHashSet<>();
    private final int expectedConfirmations;
    private final long minTimeout;
    private final StallAllowance stalls = new StallAllowance();
    private long start;
    private long timeout;
    private boolean declaredDeadElsewhere;

    /** When this node pings the suspect next. */
    long pingAt = Timing.NEVER;

    /** When this node confirms the suspicion if the suspect stays silent. It is NEVER if no confirmation is due. */
    long confirmAt = Timing.NEVER;

    /** Starts a suspicion. {@code members} is the size of the mesh, including this node and the suspect. */
    Suspicion(long now, int members) {
        this.start = now;
        this.expectedConfirmations = Math.max(0, Math.min(CONFIRMATIONS, members - 2));
        this.minTimeout = (long) (Timing.SUSPICION_MIN * Math.max(1, Math.log10(members)));
        this.timeout = currentTimeout();
    }

    /** Adds members that accuse the suspect, by boot id. Returns whether one of them is new. */
    boolean accuse(Collection<Long> boots) {
        boolean added = false;
        for (long boot : boots) {
            added |= accusers.size() < Member.MAX_ACCUSERS && accusers.add(boot);
        }
        timeout = added ? currentTimeout() : timeout;
        return added;
    }

    /** Cuts the timeout to its minimum, as another member declared the suspect dead. Returns true the first time. */
    boolean declaredDeadElsewhere() {
        boolean first = !declaredDeadElsewhere;
        declaredDeadElsewhere = true;
        timeout = currentTimeout();
        return first;
    }

    /** Extends the deadlines after a pause of this process, because messages of the suspect may still be unread. */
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
