package io.onlink.core.mesh.member;

/**
 * Why a peer has lost its routes.
 *
 * @param lostAt when it lost them. Without an answer: when it fell silent, or when its host last answered; monotonic clock, nanoseconds
 */
public record Departure(Cause cause, long lostAt) implements PeerState.Reason {
    /** Whether the host may only be out of reach. */
    public boolean isDeath() {
        return cause == Cause.NO_ANSWER || cause == Cause.EXPIRED;
    }

    /** Whether the mesh does not trust the host any more. */
    public boolean isExpulsion() {
        return cause == Cause.EXPELLED || cause == Cause.REMOVED;
    }

    /** The event that removed the peer. */
    public enum Cause {
        /** Its agent announced that it leaves. */
        LEFT,
        /** Its host does not answer, while other peers are heard. */
        NO_ANSWER,
        /** Its host answered on the underlay only, for longer than {@code hold}. */
        EXPIRED,
        /** A live node has its node IP. */
        REPLACED,
        /** A mesh key was deleted, and it has not answered under a remaining one. */
        EXPELLED,
        /** Its agent is silent, and its Kubernetes Node was deleted. */
        DELETED,
        /** By {@code onlink remove}, or left behind by a rotation. */
        REMOVED,
        /** By {@code onlink forget}. The peer had lost its routes before. */
        FORGOTTEN
    }
}
