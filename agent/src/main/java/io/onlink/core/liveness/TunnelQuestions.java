package io.onlink.core.liveness;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends liveness probes to a peer's host through the tunnel. Any thread may call the methods. With the default methods,
 * no host ever answers.
 */
public interface TunnelQuestions {
    TunnelQuestions NONE = new TunnelQuestions() {};

    /** The IPv4 tunnel addresses of this host and of a peer: the source and destination of a liveness probe. */
    record Ends(Ipv4 here, Ipv4 there) {}

    /**
     * Sends liveness probes through the tunnel, which the peer's kernel answers even without an agent. The future
     * completes with true at the first answer, on any thread. It never completes if this host has no route to the peer.
     * Cancelling it ends the probes.
     */
    default CompletableFuture<Boolean> probe(Advertisement advert) {
        return new CompletableFuture<>();
    }

    /** Returns the tunnel addresses of this host and the peer, or empty if there is no IPv4 route to the peer. */
    default Optional<Ends> ends(Advertisement advert) {
        return Optional.empty();
    }

    /** Whether the traffic with this peer goes through a relay. */
    default boolean isRelayed(Advertisement advert) {
        return false;
    }
}
