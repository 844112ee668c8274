package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import java.util.Optional;
import java.util.OptionalInt;

/** What gossip, probes and IPsec know about the paths to peers, for choosing carriers. The defaults know nothing. */
public interface PathFacts extends ProbeResults {
    PathFacts NONE = new PathFacts() {};

    /** Returns the measured path MTU through this link in bytes: 0 for the carrier's maximum, empty if unknown. */
    default OptionalInt mtu(Peer peer, Family family, String link) {
        return OptionalInt.of(peer.mtu());
    }

    /** Returns whether gossip hears the peer's agent. Without that agent, trials fail although traffic passes. */
    default boolean hearsAgent(NodeName peer) {
        return false;
    }

    /** Returns whether the peer is known to be silent: it has routes, but gossip does not hear its agent. */
    default boolean missesAgent(NodeName peer) {
        return false;
    }

    /** Returns whether IPIP in UDP is to be tried now, because gossip hears the peer but its carrier drops packets. */
    default boolean blocked(NodeName peer, Family family) {
        return false;
    }

    /** Returns whether ESP encrypts the packets to this node IP, or is about to. */
    default boolean encrypted(Ipv4 nodeIp) {
        return false;
    }

    /** Returns whether this host or the peer requires encryption, but the two have no working IPsec keys. */
    default boolean lacksKeys(Peer peer, Ipv4 endpoint) {
        return false;
    }

    /** Returns whether IPsec cannot encrypt the traffic to the peer now, so that WireGuard is needed in its place. */
    default boolean lacksEsp(Peer peer) {
        return false;
    }

    /** Returns what was agreed with the peer about WireGuard and a relay in this run. If empty, installed ways stay. */
    default Optional<Fallback> fallback(NodeName peer) {
        return Optional.empty();
    }
}
