package io.onlink.core.mesh.member;

/**
 * A departure says why a peer has lost its routes, or why the mesh has stopped waiting for a host without routes.
 *
 * @param lostAt the time of the event, in nanoseconds of a monotonic clock. For a host that does not answer, it is the
 *     time when gossip lost the agent, or when the host last answered
 */
public record Departure(Cause cause, long lostAt) implements PeerState.Reason {
    /** Returns whether the mesh does not trust the host any more. */
    public boolean isExpulsion() {
        return cause == Cause.EXPELLED || cause == Cause.REMOVED;
    }

    /** A cause is the event that has ended a host's routes, or the mesh's wait for that host. */
    public enum Cause {
        /** The host's agent has announced its leave. */
        LEFT,
        /** The host does not answer, while other peers are heard. */
        NO_ANSWER,
        /** The host has answered only on the underlay, or could not be asked, for longer than the settings allow. */
        EXPIRED,
        /** A live node has the host's node IP. */
        REPLACED,
        /** A mesh key was deleted, and the host has not answered under a remaining key. */
        EXPELLED,
        /** The host's agent is silent, and its Kubernetes Node was deleted. */
        DELETED,
        /** {@code onlink remove} has taken the host out, or the mesh key was changed without that host. */
        REMOVED,
        /** {@code onlink forget} has named the host, which had lost its routes before. */
        FORGOTTEN;

        /** Returns whether the host may have died, or may only be out of reach. */
        boolean isDeath() {
            return this == NO_ANSWER || this == EXPIRED;
        }
    }
}
