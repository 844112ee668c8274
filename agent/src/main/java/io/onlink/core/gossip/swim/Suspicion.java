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
     * With this many confirmations after the first accusation, the timeout is the minimum. The four nearest predecessors of the
     * suspect on the ring ping it for that.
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

    /** When this node confirms the suspicion if the suspect stays silent; never if that is up to other members. */
    long confirmAt = Timing.NEVER;

    /** A new suspicion in a mesh of this many members, this node and the suspect included. */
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

    /** Another member has declared the suspect dead: the minimum timeout applies here too. Returns whether that is new. */
    boolean declaredDeadElsewhere() {
        boolean first = !declaredDeadElsewhere;
        declaredDeadElsewhere = true;
        timeout = currentTimeout();
        return first;
    }

    /** This process was paused: messages of the suspect may be waiting to be read. */
    void postpone(long nanos) {
        long more = stalls.grant(nanos);
        start += more;
        pingAt = pingAt == Timing.NEVER ? pingAt : pingAt + more;
        confirmAt = confirmAt == Timing.NEVER ? confirmAt : confirmAt + more;
    }

    /** Boot ids of the members that accuse the suspect, the first one first. */
    List<Long> accusers() {
        return new ArrayList<>(accusers);
    }

    /** When the suspect is declared dead. */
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
