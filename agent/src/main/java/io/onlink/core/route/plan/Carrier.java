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
     * @param id the number that identifies the carrier in probes, 1 to 255; it never changes
     * @param name the name that users see, such as ipip
     * @param overhead the bytes that the carrier adds to each packet, before encryption
     * @param families the address families that it can carry
     * @param outer the IP protocol and port of its packets between the node IPs; if empty, ESP cannot protect it
     */
    record Format(int id, String name, int overhead, Set<Family> families, Optional<Outer> outer) {}

    Format format();

    /** Returns this carrier's way to the peer; empty if it cannot reach the peer, or is not needed for it now. */
    Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links);

    /** Returns whether a probe must pass before this carrier is used, because a peer may not receive its packets. */
    default boolean needsTrial() {
        return true;
    }

    /** Returns the MTU bytes to reserve for a second tunnel around this carrier's packets, as on the way to a relay. */
    default int headroom() {
        return 0;
    }

    /** Returns the setting that makes this carrier the preferred one, such as {@code udp: always}; empty if none. */
    default String setting() {
        return "";
    }

    /** Returns whether this carrier is a reserve, used only while the network blocks a peer's usual carrier. */
    default boolean isFallback() {
        return false;
    }

    /** Returns whether a third node forwards this carrier's packets. */
    default boolean isRelayed() {
        return false;
    }

    /** Returns whether this carrier discards all traffic, lest a stranger get it before a trial has found the peer. */
    default boolean isDeadEnd() {
        return false;
    }

    /** Returns the settings of this carrier's WireGuard link, if it has one. Such a carrier encrypts without ESP. */
    default Optional<WireGuardState.Settings> wireGuard() {
        return Optional.empty();
    }

    /** Returns whether this carrier reaches only peers in this host's layer 2 network, with no router between. */
    default boolean needsNeighbour() {
        return false;
    }

    /** Returns the flags in this node's advertisement that tell peers that it supports this carrier. */
    default Set<Feature> features() {
        return Set.of();
    }

    /** Returns the network interface that this carrier uses for all peers, if any. It exists even without peers. */
    default Optional<Device> sharedDevice() {
        return Optional.empty();
    }

    /** Returns the packet guard's extra rules for this carrier. {@link Carriers} adds the rules for single links. */
    default List<GuardRule> guardRules(Plan plan) {
        return List.of();
    }
}
