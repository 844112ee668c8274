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

/** A way in which packets to a peer leave this host. The package {@code feature.carrier} has all but plain IPIP. */
public interface Carrier {
    /**
     * What a carrier's packets look like.
     *
     * @param id names the format in probes, 1 to 255; it never changes
     * @param name for people
     * @param overhead bytes that it adds to each packet, before encryption
     * @param families what it can carry
     * @param outer its packets between the two node IPs; empty if it has none, so that ESP cannot protect it
     */
    record Format(int id, String name, int overhead, Set<Family> families, Optional<Outer> outer) {}

    Format format();

    /** The way to a peer; empty if this carrier is no candidate for it now. */
    Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links);

    /** Whether a peer may be unable to receive its packets, so that a probe has to pass first. */
    default boolean needsTrial() {
        return true;
    }

    /** Bytes to leave for another carrier, inside which its packets travel. */
    default int headroom() {
        return 0;
    }

    /** The setting that asks for it wherever it can be used, such as {@code udp: always}; empty if none does. */
    default String setting() {
        return "";
    }

    /** Whether it serves only while another carrier is blocked. */
    default boolean isFallback() {
        return false;
    }

    /** Whether a third node forwards its packets. */
    default boolean isRelayed() {
        return false;
    }

    /** Whether it discards all packets; see {@link NeighbourProof}. */
    default boolean isDeadEnd() {
        return false;
    }

    /** The settings of its link, if that is WireGuard's. Such a carrier encrypts without ESP. */
    default Optional<WireGuardState.Settings> wireGuard() {
        return Optional.empty();
    }

    /** Whether it reaches only peers on the same link. */
    default boolean needsNeighbour() {
        return false;
    }

    /** What this node advertises for it. */
    default Set<Feature> features() {
        return Set.of();
    }

    /** The link that it needs even without a peer. */
    default Optional<Device> sharedDevice() {
        return Optional.empty();
    }

    /** What the guard has to check for its packets, besides those that arrive on a link for one peer. */
    default List<GuardRule> guardRules(Plan plan) {
        return List.of();
    }
}
