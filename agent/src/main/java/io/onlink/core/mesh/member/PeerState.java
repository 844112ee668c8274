package io.onlink.core.mesh.member;

/**
 * What is known about a peer, which decides whether its routes stay.
 *
 * <pre>
 * event                                                  next state  routes
 * gossip hears the peer's agent                          ALIVE       stay
 * gossip loses the agent: its host is asked              ASKED       stay
 * the host answers through the tunnel                    REACHABLE   stay
 * the host answers on the underlay only                  UNDERLAY    stay for `hold`, then GONE
 * this host cannot ask, while other peers are heard      ASKED       stay
 * no answer, and no other peer is heard                  ISOLATED    stay
 * no answer through a tunnel that has never worked       UNTRIED     stay for `hold`, then GONE
 * no answer, while other peers are heard                 GONE        removed
 * the agent announced that it leaves                     GONE        removed
 * the agent is silent, and its Node was deleted          GONE        removed
 * a live node has the peer's node IP                     GONE        removed
 * a key was deleted, and the peer shows no other one     GONE        removed
 * </pre>
 *
 * <p>The next state does not depend on the present one, but an answer about an ALIVE peer is ignored.
 */
public enum PeerState {
    ALIVE,
    ASKED,
    REACHABLE,
    UNDERLAY,
    ISOLATED,
    UNTRIED,
    GONE;

    /**
     * The state after an answer.
     *
     * @param aloneIsEnough whether silence counts although no other peer is heard
     */
    static PeerState after(Reachability answer, boolean aloneIsEnough) {
        return switch (answer) {
            case TUNNEL -> REACHABLE;
            case UNDERLAY -> UNDERLAY;
            case NO_ANSWER -> GONE;
            case NO_ANSWER_ALONE -> aloneIsEnough ? GONE : ISOLATED;
            case UNKNOWN, LATE -> ASKED;
            case NOT_ASKED -> ISOLATED;
        };
    }
}
