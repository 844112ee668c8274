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
     * Starts the regular pings that keep this host's mappings in a shared NAT open. Other hosts send none.
     *
     * @param ping sends a ping to a member
     * @param overloadDelay gives the nanoseconds by which overload slows gossip on this host
     */
    void start(GossipIo io, Consumer<Advertisement> ping, LongSupplier overloadDelay);

    /**
     * Remembers a member's private address. Returns {@code advert} with the node IP at which this host reaches the
     * member: the private address if both hosts are in one private network, else the public address.
     */
    Advertisement learn(Advertisement advert);

    /** Receives all live members after each change of the membership, to choose the possible helpers among them. */
    void members(List<Advertisement> alive);

    /** Notes the source address of a frame that came without a helper, so that {@link #source} can return it. */
    void heard(Contact from);

    /** Returns the source address of the latest packet from the run with this boot id, if one came within 25 s. */
    Optional<Contact> source(long boot);

    /** Returns where to send packets for the member that gossip lists at this address; empty if only a detour works. */
    Optional<Contact> of(Contact member);

    /** Returns where to send packets for the address that a member has signed; empty if only a detour works. */
    Optional<Contact> signed(Advertisement advert);

    /** Returns the member's private address if this host is in the same private network, else {@code member}. */
    Contact nearest(Contact member);

    /** Returns whether this address only identifies a member, so that no packet reaches the member there. */
    boolean isPlaceholder(Contact place);

    /** Returns whether {@link #of} needs the member's advertisement. It does if either host is behind shared NAT. */
    boolean needsAdvertisement(Contact member);

    /** Returns the boot ids of the members that can pass messages on where no direct path exists, the best first. */
    List<Long> helpers();

    /** Returns whether this run is behind shared NAT, and so must open the connection for frames too big for UDP. */
    boolean callsBack(long boot);
}
