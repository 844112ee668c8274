package io.onlink.core.mesh.member;

/** The result of a liveness probe, which asks a peer's host on the underlay and through the tunnel at once. */
public enum Reachability {
    /** The host answered through the tunnel: it is the peer's host, and it forwards. */
    TUNNEL,

    /**
     * A host answered on the underlay, but not through the tunnel. It may be a firewall, a load balancer or a new owner of
     * the address.
     */
    UNDERLAY,

    /** No answer came in the usual time, although this host heard another node. A final result follows. */
    LATE,

    /** The peer's host did not answer, although this host heard another node in the meantime. */
    NO_ANSWER,

    /** The peer's host did not answer, and no other node was heard either: this host may be isolated. */
    NO_ANSWER_ALONE,

    /** This host could not send the liveness probe, or may have missed the answer. It still hears other nodes. */
    UNKNOWN,

    /** The liveness probe failed on this host, and no other node was heard: this host may be isolated. */
    NOT_ASKED
}
