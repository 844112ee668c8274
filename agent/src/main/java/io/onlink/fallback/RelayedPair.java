package io.onlink.fallback;

import io.onlink.inet.Ipv4;

/**
 * Two nodes between which this one forwards.
 *
 * @param one the lower one of their tunnel addresses
 * @param port of this node's tunnel address, to which both send
 */
public record RelayedPair(Ipv4 one, Ipv4 other, int port) {}
