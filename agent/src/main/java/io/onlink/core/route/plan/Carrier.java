package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.WireGuardState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A means to send packets to peers, such as IPIP or WireGuard. All but plain IPIP are in {@code feature.carrier}. */
public interface Carrier {
    /**
     * What a carrier's packets look like.
     *
     * @param id names the format in probes, 1 to 255; it never changes
     * @param name the name that users see, such as ipip
     * @param overhead the bytes that the carrier adds to each packet, before encryption
     * @param families the address families that it can carry
     * @param outer its packets between the two node IPs; empty if it has none, so that ESP cannot protect it
     */
    record Format(int id, String name, int overhead, Set<Family> families, Optional<Outer> outer) {}

    Format format();

    /** The way to a peer; empty if this carrier is no candidate for it now. */
    Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links);

    /** Returns whether a probe must pass before this carrier is used, because a peer may not receive its packets. */
    default boolean needsTrial() {
        return true;
    }

    /** Returns the bytes to reserve in the MTU for another carrier, inside which this carrier's packets travel. */
    default int headroom() {
        return 0;
    }

    /** Returns the setting that makes this carrier the preferred one, such as {@code udp: always}; empty if none. */
    default String setting() {
        return "";
    }

    /** Returns whether this carrier is used only while another carrier is blocked. */
    default boolean isFallback() {
        return false;
    }

    /** Returns whether a third node forwards this carrier's packets. */
    default boolean isRelayed() {
        return false;
    }

    /** Returns whether this carrier discards all packets, until a {@link NeighbourProof} allows another way. */
    default boolean isDeadEnd() {
        return false;
    }

    /** Returns the settings of this carrier's WireGuard link, if it has one. Such a carrier encrypts without ESP. */
    default Optional<WireGuardState.Settings> wireGuard() {
        return Optional.empty();
    }

    /** Returns whether this carrier reaches only peers on the same link as this host. */
    default boolean needsNeighbour() {
        return false;
    }

    /** Returns the feature bits by which this node advertises the carrier. */
    default Set<Feature> features() {
        return Set.of();
    }

    /** Returns the link that all peers share on this carrier, if any. It is created even if there is no peer. */
    default Optional<Device> sharedDevice() {
        return Optional.empty();
    }

    /** Returns the guard's rules for this carrier. {@link Carriers} adds those for per-peer and WireGuard links. */
    default List<GuardRule> guardRules(Plan plan) {
        return List.of();
    }
}
