package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Ipv4;

/**
 * The source addresses of packets that the guard has dropped as {@code stranger} or {@code spoofed}.
 *
 * @param outer source in the outer header
 * @param inner source in the inner header
 */
public record DroppedSource(Ipv4 outer, Ipv4 inner) {}
