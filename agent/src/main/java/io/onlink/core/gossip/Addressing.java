package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Addressing says where the packets for a member go. That is usually the address in the member's record. But a member
 * can have a nearer address, or be reachable only where its own packets come from, or only through a helper.
 *
 * <p>The gossip thread calls these methods. Only {@link #source} may be called on any thread.
 */
public interface Addressing {
    /** Creates the {@link Addressing} for one run of gossip. */
    interface Factory {
        /**
         * Creates the addressing of the host that advertises {@code self}.
         *
         * @param members gives the advertisement of the present member with a boot id
         * @param clock is monotonic, and counts nanoseconds
         */
        Addressing create(Advertisement self, LongFunction<Optional<Advertisement>> members, LongSupplier clock);
    }

    /**
     * Begins to keep the paths to this host open, if they need that.
     *
     * @param ping sends a ping to a member
     * @param overloadDelay gives {@link Membership#overloadDelay}
     */
    void start(GossipIo io, Consumer<Advertisement> ping, LongSupplier overloadDelay);

    /** Notes a new advertisement. Returns it with the node IP at which this host reaches that member. */
    Advertisement learn(Advertisement advert);

    /** Receives the advertisements of all live members after each change of the membership. */
    void members(List<Advertisement> alive);

    /** Notes that a frame has come straight from this address. */
    void heard(Contact from);

    /** Returns where the packets of the run with this boot id have come from lately. */
    Optional<Contact> source(long boot);

    /** Returns where packets for the address in a member's record go, or nothing if there is no direct path. */
    Optional<Contact> of(Contact member);

    /** Returns where packets for the address in an advertisement go, or nothing if there is no direct path. */
    Optional<Contact> signed(Advertisement advert);

    /** Returns a member's private address if this host shares that network, else the given one. No path may exist. */
    Contact nearest(Contact member);

    /** Returns whether this address only identifies a member, so that no packet reaches the member there. */
    boolean isPlaceholder(Contact place);

    /** Returns whether the path to a member depends on the member's advertisement, and not on its record alone. */
    boolean needsAdvertisement(Contact member);

    /** Returns the boot ids of the members that can pass messages on where no direct path exists, the best first. */
    List<Long> helpers();

    /** Returns whether the run with this boot id must open the TCP connection for a long message to it. */
    boolean callsBack(long boot);
}
