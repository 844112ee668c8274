package io.onlink.core.mesh.member;

/**
 * A peer is in one of these states, which the {@link MemberTable} changes.
 *
 * <p>The end of an agent is not the end of its host: the kernel goes on forwarding. So a peer that gossip no longer
 * hears is only silent, and this agent asks the peer's kernel for a sign of life. {@link Silence} has the last answer.
 * A peer whose kernel does not answer loses its routes. The peer is absent for ten minutes, in which an answer through
 * the tunnel brings the routes back. After that the peer is gone, and only its agent can bring it back.
 *
 * <pre>
 *         agent unheard            no answer            ten minutes          forget
 *  ALIVE ---------------> SILENT ------------> ABSENT --------------> GONE ---------> FORMER
 *                           ^                    |
 *                           +--------------------+
 *                        an answer through the tunnel
 *
 *  |------- has routes ---------|
 *                         |-- its kernel is asked ---|
 *  |------- the mesh expects it back, and its subnets stay its own ------|
 *
 * event                                            next state         routes
 * gossip hears the peer's agent, in any state      ALIVE              stay or return
 * gossip no longer hears the agent                 SILENT, asked      stay
 * the host answers through the tunnel              SILENT, reachable  stay or return
 * the host answers on the underlay only            SILENT, underlay   stay for `hold`, then GONE
 * this host cannot ask, but hears other peers      SILENT, asked      stay
 * no answer, and no other peer is heard            SILENT, isolated   stay
 * no answer through a tunnel that never worked     SILENT, untried    stay for `hold`, then ABSENT
 * no answer, while other peers are heard           ABSENT             removed
 * a key was deleted, and the peer shows no other   GONE               removed
 * the peer leaves, or a command removes it         FORMER             removed
 * the agent is silent, and its Node was deleted    FORMER             removed
 * a lasting host has the peer's node IP            FORMER             removed
 * a short-lived host has the peer's node IP        GONE               removed
 * a short-lived peer loses its routes              FORMER             removed
 * </pre>
 *
 * <p>After a restart of this agent, its stored peers start as silent. A peer whose kernel cannot be asked without
 * routes is gone at once. {@link Absence} says how an absent peer is asked.
 */
public enum PeerState {
    ALIVE,
    SILENT,
    ABSENT,
    GONE,
    FORMER;

    boolean hasRoutes() {
        return this == ALIVE || this == SILENT;
    }

    /** A reason says why a peer enters a state. A {@link Departure} ends routes to it; a {@link Silence} keeps them. */
    public sealed interface Reason permits Departure, Silence, Event {}

    /** These reasons for a peer's change of state are neither a {@link Departure} nor a {@link Silence}. */
    enum Event implements Reason {
        HEARD,
        TIME_IS_UP,
        MUST_NOT_RETURN,
        /** Another host now has the address or a subnet of an unreachable peer that was still being probed. */
        DISPLACED
    }
}
