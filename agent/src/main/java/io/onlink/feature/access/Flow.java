package io.onlink.feature.access;

import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.inet.Ip;

/**
 * Packets that arrive at this host, in the direction in which their connection was opened.
 *
 * @param port {@link Ports#ALL} stands for a protocol other than TCP, UDP and ICMP
 */
public record Flow(Ip source, Ip destination, Ports port) {}
