package io.onlink.feature.path.probe;

import io.onlink.base.inet.Ip;

/**
 * A probe to send.
 *
 * @param to the peer's tunnel address
 * @param size of the whole inner IP packet, in bytes
 * @param number comes back in the reply; starts at random, so that only a host that received the probe can reply to it
 * @param heard tenths of a second since this node last received something from the peer through the tunnel;
 *     {@link Packet#NEVER} if it has not, {@link Packet#GUARD_DROPS} if its packet guard drops the peer's packets
 */
public record ProbeRequest(Ip to, int size, long number, int heard) {}
