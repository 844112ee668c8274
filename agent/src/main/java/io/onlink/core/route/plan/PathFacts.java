package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import java.util.Optional;
import java.util.OptionalInt;

/** What is known about the paths to peers at one moment. The default methods answer as if nothing were known. */
public interface PathFacts extends ProbeResults {
    PathFacts NONE = new PathFacts() {};

    /** Returns the measured path MTU through this link in bytes: 0 for the carrier's maximum, empty if unknown. */
    default OptionalInt mtu(Peer peer, Family family, String link) {
        return OptionalInt.of(peer.mtu());
    }

    /** Whether gossip hears the peer's agent. Without the agent, trials fail although traffic passes. */
    default boolean hearsAgent(NodeName peer) {
        return false;
    }

    /** Whether the peer has routes, and gossip is known not to hear its agent. */
    default boolean missesAgent(NodeName peer) {
        return false;
    }

    /** Whether a fallback is to be tried now: gossip hears the peer, but the carrier in use drops packets. */
    default boolean blocked(NodeName peer, Family family) {
        return false;
    }

    /** Whether packets to this node IP are encrypted, or are about to be. */
    default boolean encrypted(Ipv4 nodeIp) {
        return false;
    }

    /** Whether one of the two hosts requires encryption, and they do not have keys that work. */
    default boolean lacksKeys(Peer peer, Ipv4 endpoint) {
        return false;
    }

    /** Whether this node wants to encrypt with the peer, and ESP cannot do it. */
    default boolean lacksEsp(Peer peer) {
        return false;
    }

    /** What this node has agreed with a peer. Empty if they have not talked in this run: what is installed then stays. */
    default Optional<Fallback> fallback(NodeName peer) {
        return Optional.empty();
    }
}
