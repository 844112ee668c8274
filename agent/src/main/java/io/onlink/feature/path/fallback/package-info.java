/**
 * How two nodes agree on the carriers that both have to set up at the same time: WireGuard and a relay.
 *
 * <p>{@link io.onlink.feature.path.fallback.Fallbacks} is the entry point. It keeps a {@code Pairing} for each peer whose path needs one, and a
 * {@code RelaySearch} where this node chooses the relay. {@link io.onlink.feature.path.fallback.Relay} forwards for other nodes. Trials decide which
 * carrier gets the traffic, as for all others.
 *
 * <p>The classes have no sockets and no threads. Times are arguments, in nanoseconds of a monotonic clock.
 */
@NullMarked
package io.onlink.feature.path.fallback;

import org.jspecify.annotations.NullMarked;
