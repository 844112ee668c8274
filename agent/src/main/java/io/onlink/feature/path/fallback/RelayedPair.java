package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Ipv4;

/**
 * Two nodes between which this one forwards.
 *
 * @param one the lower one of their tunnel addresses
 * @param port of this node's tunnel address, to which both send; 1 to 65535
 */
public record RelayedPair(Ipv4 one, Ipv4 other, int port) {
    public RelayedPair {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("the port " + port + " is not 1 to 65535");
        }
    }
}
