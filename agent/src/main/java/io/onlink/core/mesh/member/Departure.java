package io.onlink.core.mesh.member;

/**
 * A departure says why this host has removed its routes to a peer, or no longer expects a gone peer back.
 *
 * @param lostAt the time of the departure, in nanoseconds of a monotonic clock. For a peer that does not answer
 *     liveness probes, it is the time of its last answer or, if it never answered, the time when it became silent
 */
public record Departure(Cause cause, long lostAt) implements PeerState.Reason {
    /** Returns whether the departed peer is no longer trusted, because it was removed or lacks a valid mesh key. */
    public boolean isExpulsion() {
        return cause == Cause.EXPELLED || cause == Cause.REMOVED;
    }

    /** A cause is the event that has ended the routes to a peer, or the wait for its return. */
    public enum Cause {
        /** The host's agent has announced that it leaves the mesh. */
        LEFT,
        /** The peer does not answer liveness probes, and this host does not consider itself isolated. */
        NO_ANSWER,
        /**
         * A silent peer's time has run out: its hold has ended, or it was restored from disk and has not answered in
         * time. Answers through the tunnel stop the hold, unless the setting {@code hold} is given explicitly.
         */
        EXPIRED,
        /** Another, live host now has the departed host's node IP. */
        REPLACED,
        /** A mesh key was deleted on this host, and the peer has not proven that it has one of the remaining keys. */
        EXPELLED,
        /** Gossip no longer hears the host's agent, and the host's Kubernetes Node was deleted. */
        DELETED,
        /** An operator has run {@code onlink remove} for the host, or the host was left out of a mesh key change. */
        REMOVED,
        /** An operator has run {@code onlink forget} for the host, which was already unreachable. */
        FORGOTTEN;

        /** Returns whether this cause counts as the host's death, although the host may only be out of reach. */
        boolean isDeath() {
            return this == NO_ANSWER || this == EXPIRED;
        }
    }
}
