package io.onlink.core.mesh.member;

/**
 * A peer is in one of these states, which the {@link MemberTable} changes.
 *
 * <p>When an agent stops, its host's kernel goes on forwarding. So a peer whose agent no longer answers in gossip is
 * only silent, and this agent probes the peer's kernel. {@link Silence} has the result of the last probe. If the kernel
 * does not answer, this host removes its routes to the peer. The peer is then absent for ten minutes, in which an
 * answer through the tunnel restores the routes. After that the peer is gone, and gets routes again only when its agent
 * answers in gossip. The mesh still expects a gone peer to return, but not a former peer.
 *
 * <p>Below, "forget" is the command {@code onlink forget}, and to "ask" is to send a liveness probe. {@code hold} is a
 * setting. "Its Node" is the peer's Kubernetes Node object. The row "a key was deleted" means that a mesh key was
 * deleted on this host, and the peer has not proven in time that it has one of the remaining keys.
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
 * <p>After a restart of this agent, the peers from its state directory start as silent. A peer skips the state absent
 * and is gone at once if its kernel cannot be probed after its routes are removed. {@link Absence} says how an absent
 * peer is probed.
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

    /**
     * Why a peer enters a {@link PeerState}. With a {@link Departure}, this host removes its routes to the peer; with a
     * {@link Silence}, it keeps them.
     */
    public sealed interface Reason permits Departure, Silence, Event {}

    /** The reasons for other changes of state: {@code HEARD} makes a peer alive, the rest end the state absent. */
    enum Event implements Reason {
        HEARD,
        TIME_IS_UP,
        MUST_NOT_RETURN,
        /** Another host has taken the node IP or a subnet of an absent peer. */
        DISPLACED
    }
}
