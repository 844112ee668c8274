package io.onlink.core.mesh.member;

/** The result of a liveness probe, which asks a peer's host on the underlay and through the tunnel at once. */
public enum Reachability {
    /** The peer's host answered the liveness probe through the tunnel, so it lives and forwards packets. */
    TUNNEL,

    /**
     * A machine answered the liveness probe at the peer's node IP, but not through the tunnel. It may be a firewall, a
     * load balancer or a new owner of the address.
     */
    UNDERLAY,

    /** The answer to the liveness probe is overdue, although this host hears other nodes. A final result follows. */
    LATE,

    /** The peer's host seems dead: it did not answer the liveness probe, while this host heard another node. */
    NO_ANSWER,

    /** The peer's host did not answer, and no other node was heard either: this host may be isolated. */
    NO_ANSWER_ALONE,

    /** This host could not send the liveness probe, or may have missed the answer. It still hears other nodes. */
    UNKNOWN,

    /** This host could not send the liveness probe, or may have missed the answer. It hears no other node either. */
    NOT_ASKED
}
