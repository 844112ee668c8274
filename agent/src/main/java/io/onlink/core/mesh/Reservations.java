package io.onlink.core.mesh;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;

/**
 * The part of an advertisement in which a newcomer names the subnet that it wants, and other nodes object. No route
 * depends on these values.
 *
 * @param wanted the subnet that this node chooses if no other node objects
 * @param wantedIpv6 the IPv6 subnet that this node takes together with a wanted IPv4 subnet
 * @param held the subnets that this node reports to newcomers as having an owner, at most {@value #MAX_HELD}. A
 *     newcomer also names the reservation that it {@link #overrides}
 */
public record Reservations(Optional<Prefix> wanted, Optional<Prefix> wantedIpv6, List<Held> held) {
    /** One advertisement tells newcomers of at most this many taken subnets. Other nodes may name further ones. */
    public static final int MAX_HELD = 4;

    /** The part of an advertisement for a node that neither wants a subnet nor objects to a newcomer's choice. */
    public static final Reservations NONE = new Reservations(Optional.empty(), List.of());

    /**
     * Tells newcomers that a subnet belongs to a node, although gossip shows no claim to it at present.
     *
     * @param owner the node that has, or had, the subnet
     * @param age 0 if no other node may take the subnet. A positive value means that it is only reserved for a host
     *     without routes. A newcomer that finds no free subnet takes the one with the highest value, the oldest
     */
    public record Held(NodeName owner, Prefix subnet, int age) {
        /** Creates the notice to newcomers that only {@code owner} may take {@code subnet}. */
        public Held(NodeName owner, Prefix subnet) {
            this(owner, subnet, 0);
        }
    }

    public Reservations {
        if (held.size() > MAX_HELD) {
            throw new IllegalArgumentException(held.size() + " held subnets are more than " + MAX_HELD);
        }
        held = List.copyOf(held);
    }

    /** Creates reservations without {@code wantedIpv6}: the node wants at most the one subnet {@code wanted}. */
    public Reservations(Optional<Prefix> wanted, List<Held> held) {
        this(wanted, Optional.empty(), held);
    }

    /** Returns whether the node is a newcomer that knowingly wants a reserved subnet, because it finds no free one. */
    public boolean overrides() {
        return held.stream().anyMatch(one -> one.age > 0 && wants(one.subnet));
    }

    /** Returns whether the node is a newcomer whose wanted IPv4 or IPv6 subnet overlaps {@code subnet}. */
    public boolean wants(Prefix subnet) {
        return wanted.filter(subnet::overlaps).isPresent()
                || wantedIpv6.filter(subnet::overlaps).isPresent();
    }
}
