package io.onlink.core.mesh;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;

/**
 * What nodes tell each other while one of them chooses its subnet. Nobody routes by it, and agents of version 0.1.0 ignore it.
 *
 * @param wanted the subnet that this node chooses if no other node objects
 * @param wantedIpv6 the IPv6 subnet that it takes together with a wanted IPv4 subnet
 * @param held answers to nodes that choose, at most {@value #MAX_HELD}
 */
public record Reservations(Optional<Prefix> wanted, Optional<Prefix> wantedIpv6, List<Held> held) {
    /** The maximum number of held subnets that one node advertises. Other nodes may advertise further ones. */
    public static final int MAX_HELD = 4;

    /** Neither. */
    public static final Reservations NONE = new Reservations(Optional.empty(), List.of());

    /**
     * A subnet that this node knows to belong to another one, although that one does not claim it now.
     *
     * @param owner the node that has, or had, the subnet
     * @param age above 0 if the subnet has no route, and is only reserved. The reservation with the highest age is the oldest
     */
    public record Held(NodeName owner, Prefix subnet, int age) {
        /** A subnet that no other node may take. */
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

    /** With a wanted subnet of one family at most. */
    public Reservations(Optional<Prefix> wanted, List<Held> held) {
        this(wanted, Optional.empty(), held);
    }

    /** Whether a wanted subnet of either family overlaps this one. */
    public boolean wants(Prefix subnet) {
        return wanted.filter(subnet::overlaps).isPresent()
                || wantedIpv6.filter(subnet::overlaps).isPresent();
    }
}
