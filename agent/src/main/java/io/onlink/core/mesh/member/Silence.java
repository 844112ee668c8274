package io.onlink.core.mesh.member;

import java.util.Optional;

/** What is known about the host of a {@link PeerState#SILENT} peer, which is why its routes stay. */
public enum Silence implements PeerState.Reason {
    /** No liveness probe has had a result yet, or the last result was inconclusive. */
    ASKED,
    /** The silent peer's host answers liveness probes through the tunnel, so it still forwards packets. */
    REACHABLE,
    /** A machine answers at the silent peer's node IP, but not through the tunnel. The routes stay for the hold. */
    UNDERLAY,
    /** Neither the silent peer's host nor any other host answers. This host may be cut off, so the routes stay. */
    ISOLATED,
    /** The silent peer can be probed only through a tunnel that has never worked. Its routes stay for the hold. */
    UNTRIED;

    /**
     * Returns why a peer's routes stay after this result of a liveness probe; empty if its host seems dead.
     *
     * @param aloneIsEnough whether a host that does not answer seems dead even while this host hears no other node
     */
    static Optional<Silence> after(Reachability answer, boolean aloneIsEnough) {
        return switch (answer) {
            case TUNNEL -> Optional.of(REACHABLE);
            case UNDERLAY -> Optional.of(UNDERLAY);
            case NO_ANSWER -> Optional.empty();
            case NO_ANSWER_ALONE -> aloneIsEnough ? Optional.empty() : Optional.of(ISOLATED);
            case UNKNOWN, LATE -> Optional.of(ASKED);
            case NOT_ASKED -> Optional.of(ISOLATED);
        };
    }
}
