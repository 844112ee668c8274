package io.onlink.core.mesh;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;

/**
 * What nodes tell each other while one of them chooses its subnet. Nobody routes by it, and agents of version 0.1.0 ignore it.
 *
 * @param wanted the subnet that this node chooses if no other node objects
 * @param held answers to nodes that choose, at most {@value #MAX_HELD}
 */
public record Reservations(Optional<Prefix> wanted, List<Held> held) {
    /** The maximum number of held subnets that one node advertises. Other nodes may advertise further ones. */
    public static final int MAX_HELD = 4;

    /** Neither. */
    public static final Reservations NONE = new Reservations(Optional.empty(), List.of());

    /**
     * A subnet that this node knows to belong to another one, although that one does not claim it now.
     *
     * @param owner the node that has, or had, the subnet
     */
    public record Held(NodeName owner, Prefix subnet) {}

    public Reservations {
        if (held.size() > MAX_HELD) {
            throw new IllegalArgumentException(held.size() + " held subnets are more than " + MAX_HELD);
        }
        held = List.copyOf(held);
    }
}
