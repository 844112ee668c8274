/**
 * Measures the path to each peer: do packets pass through the tunnel, how large may they be, and if not, what is wrong?
 *
 * <p>{@link io.onlink.feature.path.probe.Probes} is the entry. {@link io.onlink.feature.path.probe.Packet} is the probe on the wire; a reply is never longer than its probe.
 * The number of probes a second has a fixed limit, however large the mesh is and however many peers are silent.
 *
 * <p>The classes have no sockets and no threads. Time (nanoseconds of a monotonic clock) and random numbers are arguments.
 */
@NullMarked
package io.onlink.feature.path.probe;

import org.jspecify.annotations.NullMarked;
