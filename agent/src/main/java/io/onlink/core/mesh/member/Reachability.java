package io.onlink.core.mesh.member;

/** What came of asking a peer's host for a sign of life, on the underlay and through the tunnel at once. */
public enum Reachability {
    /** The host answered through the tunnel: it is the peer's host, and it forwards. */
    TUNNEL,

    /**
     * A host answered on the underlay, but not through the tunnel. It may be a firewall, a load balancer or a new owner of
     * the address.
     */
    UNDERLAY,

    /** No answer in the usual time, although this host heard another node. The question goes on, and another result follows. */
    LATE,

    /** No answer, although this host heard another node in the meantime. */
    NO_ANSWER,

    /** No answer, and no sign of any other node either: this host may be isolated. */
    NO_ANSWER_ALONE,

    /** This host could not send the question, or may have missed the answer. It still hears other nodes. */
    UNKNOWN,

    /** The question failed on this host, and there is no sign of any other node: this host may be isolated. */
    NOT_ASKED
}
