package io.onlink.feature.encryption.ipsec;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.PairMode;
import org.jspecify.annotations.Nullable;

/**
 * What the rest of the agent knows about a node that this host has routes to.
 *
 * @param agent its advertisement; null while gossip does not hear it
 * @param mode the mode of the pair by the claim that its routes follow; known before {@code agent}
 * @param pathDown whether probes through the tunnel fail
 * @param onVti whether its routes use a vti link
 */
public record EspPeer(@Nullable Advertisement agent, PairMode mode, boolean pathDown, boolean onVti) {
    /** Nothing is known. */
    public static final EspPeer SILENT = new EspPeer(null, PairMode.PLAIN, false, false);

    boolean requires() {
        return mode == PairMode.REQUIRE;
    }
}
