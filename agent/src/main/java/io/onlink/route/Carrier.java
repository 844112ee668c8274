package io.onlink.route;

import io.onlink.inet.Family;
import io.onlink.mesh.Feature;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import java.util.Optional;
import java.util.Set;

/** A way in which packets to a peer leave this host. The package {@code route.carrier} has all but plain IPIP. */
public interface Carrier {
    /**
     * What a carrier's packets look like.
     *
     * @param id names the format in probes, 1 to 255; it never changes
     * @param name for people
     * @param overhead bytes that it adds to each packet, before encryption
     * @param families what it can carry
     * @param needs what the underlay must allow, for people
     */
    record Format(int id, String name, int overhead, Set<Family> families, String needs) {}

    /**
     * How a carrier reaches one peer.
     *
     * @param device the link that has to be created for it
     */
    record Way(Carrier carrier, Via via, Optional<Device> device) {
        /** Through a link that leads to this peer only. */
        public static Way through(Carrier carrier, Device device) {
            return new Way(carrier, Via.peerLink(device.name()), Optional.of(device));
        }
    }

    Format format();

    /**
     * The way to a peer; empty if this carrier is no candidate for it now.
     *
     * @param routedLinks the links that our installed routes use for traffic
     */
    Optional<Way> to(Peer peer, PathFacts facts, Set<String> routedLinks);

    /** Whether a peer may be unable to receive its packets, so that a probe has to pass first. */
    default boolean needsTrial() {
        return true;
    }

    /** Whether it serves only while another carrier is blocked. */
    default boolean isFallback() {
        return false;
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

    /** What the guard has to check for packets that arrive without a {@link Device}. */
    default Optional<GuardRule> guardRule(PeerView view, Table installed) {
        return Optional.empty();
    }
}
