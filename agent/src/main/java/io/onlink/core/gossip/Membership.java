package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The gossip cluster as the agent sees it. */
public interface Membership extends AutoCloseable {
    /**
     * Opens the sockets and joins. Returns when the sockets are bound, whether or not another node answers.
     *
     * @throws MembershipException if the port is taken or the address is not this host's, with what to do
     */
    void start() throws MembershipException;

    /** Replaces what this node says about itself, and gossips it at once. */
    void advertise(Advertisement self);

    /**
     * The addresses of the seeds as they were last resolved, this node's included if it is a seed. Any thread; resolves
     * nothing.
     */
    Set<Ipv4> seeds();

    /** Replaces the seeds that were found at run time. They count besides the configured ones, and may include this node. Any thread. */
    default void discovered(Set<Ipv4> seeds) {}

    /** Whether gossip knows another member, or knows that there is none. Any thread. */
    default boolean hasJoined() {
        return true;
    }

    /** The other members that gossip holds alive. Any thread. */
    default List<Advertisement> alive() {
        return List.of();
    }

    /** Where this node looks for the mesh: its seeds, and up to 100 addresses at which it last knew members. Any thread. */
    default List<Contact> places() {
        return List.of();
    }

    /** Whether this node has no seed but itself. It may then take its view for complete before the members have found it. Any thread. */
    default boolean isOnlySeed() {
        return false;
    }

    /** Whether gossip holds no other member alive. Any thread. */
    default boolean isAlone() {
        return false;
    }

    /** How much longer each step of gossip takes because this host is overloaded, in nanoseconds: 0 to 4 s. Any thread. */
    default long overloadDelay() {
        return 0;
    }

    /** How much longer the mesh needs for that reason to agree on a change, in nanoseconds: 0 to 60 s. Any thread. */
    default long agreementDelay() {
        return 15 * overloadDelay();
    }

    /**
     * Asks the agent at the claim's address whether the claim is its own. If so, it comes to {@link Listener#confirmed} after 1 to 4 s.
     *
     * @param known the claim that it would replace, or itself. That run is asked too, and must not answer with another claim
     */
    default void confirm(Advertisement advert, Advertisement known) {}

    /** Sends a frame to the address that a member has signed. The frame can be lost. Any thread may call this. */
    default void send(Advertisement to, FrameType type, byte[] payload) {}

    /** Sends the record of {@code member} to another member at once. It can be lost. Any thread may call this. */
    default void introduce(Advertisement member, Advertisement to) {}

    /** Sends a ping straight to the peer. Its answer decides nothing; see {@link #unansweredPings}. Any thread. */
    default void ping(Advertisement advert) {}

    /** How often {@link #ping} was called since the last message that came directly from the peer. Any thread. */
    default int unansweredPings(Advertisement advert) {
        return 0;
    }

    /** The address from which the gossip of this run has come in the last 25 s. Any thread. */
    default Optional<Ipv4> sourceOf(long boot) {
        return Optional.empty();
    }

    /** Announces to every member that this node leaves. Returns when that is sent, after 1 s at most. */
    void leave();

    /** Closes the sockets and ends the threads, without an announcement. */
    @Override
    void close();

    /** Told of changes. All calls come from one thread of the membership, and must return quickly. */
    interface Listener {
        /**
         * Everything gossip knows, after something in it has changed.
         *
         * @param eventAt when the first of these changes came in, by {@link System#nanoTime}
         */
        void gossip(MembershipSnapshot snapshot, long eventAt);

        /** A message has come directly from the run with this boot id, sealed with one of the present keys. */
        default void heard(Ipv4 address, long boot) {}

        /** See {@link Membership#confirm}. */
        default void confirmed(Advertisement advert) {}
    }
}
