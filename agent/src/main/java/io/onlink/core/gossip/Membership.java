package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The agent's interface to gossip: it joins the mesh, advertises this node, and knows the other members. Any thread may
 * call its methods.
 */
public interface Membership extends AutoCloseable {
    /**
     * Opens the gossip sockets and joins the mesh. Returns when they are bound, whether or not another node answers.
     *
     * @throws MembershipException if the port is taken or the address is not this host's, with what to do
     */
    void start() throws MembershipException;

    /** Replaces what this node says about itself, and gossips it at once. */
    void advertise(Advertisement self);

    /** Returns the seeds' addresses as last resolved, including this node's if it is a seed. Makes no DNS lookup. */
    Set<Ipv4> seeds();

    /** Replaces the seeds found at run time, which add to the configured seeds. The set may include this node. */
    default void discovered(Set<Ipv4> seeds) {}

    /** Returns whether the join is over: this node knows a live member, has a complete list, or has nobody to ask. */
    default boolean hasJoined() {
        return true;
    }

    /** Returns the advertisements of the other members that gossip considers alive. */
    default List<Advertisement> alive() {
        return List.of();
    }

    /** Returns where this node looks for the mesh: its seeds, and up to 100 addresses where it last knew members. */
    default List<Contact> places() {
        return List.of();
    }

    /**
     * Returns whether this node has no seed but itself. Such a node may consider its member list complete before the
     * other members have found it.
     */
    default boolean isOnlySeed() {
        return false;
    }

    /** Returns whether gossip considers no other member alive. */
    default boolean isAlone() {
        return false;
    }

    /** Returns the nanoseconds that gossip adds to its intervals because this host lacks CPU time: 0 to 4 s. */
    default long overloadDelay() {
        return 0;
    }

    /**
     * Returns how many nanoseconds longer an overloaded host waits for other members to object, for example to its
     * wanted subnet. The range is 0 to 60 s, and 0 without overload.
     */
    default long agreementDelay() {
        return 15 * overloadDelay();
    }

    /**
     * Asks the agent at the address of {@code advert} whether that claim is its own. If it is, {@link
     * Listener#confirmed} receives the claim after 1 to 4 s.
     *
     * @param known the claim that {@code advert} would replace, or {@code advert} if there is none. Its run is asked
     *     too. If that run still makes a claim other than {@code advert}, nothing is confirmed
     */
    default void confirm(Advertisement advert, Advertisement known) {}

    /** Sends a frame to the address that a member has signed. The frame can be lost. */
    default void send(Advertisement to, FrameType type, byte[] payload) {}

    /** Sends what gossip knows of {@code member} to {@code to} at once, ahead of the gossip rounds. It can be lost. */
    default void introduce(Advertisement member, Advertisement to) {}

    /** Sends a ping straight to the peer. A missing answer raises no suspicion; see {@link #unansweredPings}. */
    default void ping(Advertisement advert) {}

    /** Returns how often {@link #ping} was called since the last message that came directly from the peer. */
    default int unansweredPings(Advertisement advert) {
        return 0;
    }

    /** Returns the source IP address of the latest packet from the run with this boot id, if one came within 25 s. */
    default Optional<Ipv4> sourceOf(long boot) {
        return Optional.empty();
    }

    /** Announces to every member that this node leaves. Returns when that is sent, after 1 s at most. */
    void leave();

    /** Closes the gossip sockets and ends their threads. It announces no leave, so peers keep this host's routes. */
    @Override
    void close();

    /** Learns of changes in the membership. All calls come on the gossip thread, and must return quickly. */
    interface Listener {
        /**
         * Receives a complete snapshot of the membership after it has changed.
         *
         * @param eventAt when the first change since the previous snapshot came in, by {@link System#nanoTime}
         */
        void gossip(MembershipSnapshot snapshot, long eventAt);

        /** Notes that a message, sealed under a current mesh key, came straight from this address and boot id. */
        default void heard(Ipv4 address, long boot) {}

        /** Receives a claim that its agent has confirmed as its own, after a call of {@link Membership#confirm}. */
        default void confirmed(Advertisement advert) {}
    }
}
