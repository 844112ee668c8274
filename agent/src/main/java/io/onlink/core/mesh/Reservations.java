package io.onlink.core.mesh;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;

/**
 * What nodes tell each other while one of them chooses its subnet. No route depends on these values, and agents of
 * version 0.1.0 ignore them.
 *
 * @param wanted the subnet that this node chooses if no other node objects
 * @param wantedIpv6 the IPv6 subnet that this node takes together with a wanted IPv4 subnet
 * @param held the subnets of which this node tells choosing nodes that they have an owner, at most {@value #MAX_HELD}
 */
public record Reservations(Optional<Prefix> wanted, Optional<Prefix> wantedIpv6, List<Held> held) {
    /** The maximum number of held subnets that one node advertises. Other nodes may advertise further ones. */
    public static final int MAX_HELD = 4;

    /** The value of a node that wants no subnet and reports no held subnets. */
    public static final Reservations NONE = new Reservations(Optional.empty(), List.of());

    /**
     * A subnet that this node knows to belong to another node, although that node does not claim it at present.
     *
     * @param owner the node that has, or had, the subnet
     * @param age above 0 if the subnet has no route, and is only reserved. The oldest reservation has the highest age
     */
    public record Held(NodeName owner, Prefix subnet, int age) {
        /** Creates a held subnet with the age 0, which no other node may take. */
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

    /** Creates reservations without an additional IPv6 subnet. */
    public Reservations(Optional<Prefix> wanted, List<Held> held) {
        this(wanted, Optional.empty(), held);
    }

    /** Returns whether a wanted subnet of either family overlaps {@code subnet}. */
    public boolean wants(Prefix subnet) {
        return wanted.filter(subnet::overlaps).isPresent()
                || wantedIpv6.filter(subnet::overlaps).isPresent();
    }
}
