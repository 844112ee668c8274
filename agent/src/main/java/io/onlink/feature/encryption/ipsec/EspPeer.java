package io.onlink.feature.encryption.ipsec;

import io.onlink.core.mesh.Advertisement;
import org.jspecify.annotations.Nullable;

/**
 * What the rest of the agent knows about a node that this host has routes to.
 *
 * @param agent its advertisement; null while gossip does not hear it
 * @param requires whether the claim that its routes follow has {@code encrypt: require}; known before {@code agent}
 * @param pathDown whether probes through the tunnel fail
 * @param onVti whether its routes use a vti link
 */
public record EspPeer(@Nullable Advertisement agent, boolean requires, boolean pathDown, boolean onVti) {
    /** Nothing is known. */
    public static final EspPeer SILENT = new EspPeer(null, false, false, false);
}
