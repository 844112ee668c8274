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

    /** Returns the path MTU in bytes to the peer over this link; 0 if the carrier's MTU applies, empty if unknown. */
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

    /** Returns whether the network seems to block the peer's carrier but not gossip, so that IPIP in UDP is tried. */
    default boolean blocked(NodeName peer, Family family) {
        return false;
    }

    /** Returns whether ESP encrypts the packets to this node IP, or is about to. */
    default boolean encrypted(Ipv4 nodeIp) {
        return false;
    }

    /** Returns whether both ends encrypt by ESP, so that this node IP sends no unencrypted packets any more. */
    default boolean refusesPlainText(Ipv4 nodeIp) {
        return false;
    }

    /** Returns whether this node IP and this host have keys for tunnel mode, and neither sends in transport mode. */
    default boolean hasTunnelKeys(Ipv4 nodeIp) {
        return false;
    }

    /** Returns whether this kernel obeys IPsec policies. Without them, nothing keeps plain text off the tunnel. */
    default boolean hasPolicies() {
        return true;
    }

    /** Returns whether encryption with the peer is required, but IPsec has no keys for its address {@code endpoint}. */
    default boolean lacksKeys(Peer peer, Ipv4 endpoint) {
        return false;
    }

    /** Returns whether IPsec cannot encrypt the traffic to the peer now, so that WireGuard is needed in its place. */
    default boolean lacksEsp(Peer peer) {
        return false;
    }

    /**
     * Returns what this run has agreed with the peer about WireGuard and a relay; empty if nothing yet. Until then, the
     * pass keeps the WireGuard setup that the kernel has for the peer.
     */
    default Optional<Fallback> fallback(NodeName peer) {
        return Optional.empty();
    }
}
