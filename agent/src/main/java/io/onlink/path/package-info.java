/**
 * Finds out which way passes to each peer. {@link io.onlink.path.Paths} makes all decisions, and the simulation runs it too.
 *
 * <p>{@link io.onlink.path.PathSubsystem} connects it to the agent, and {@link io.onlink.path.PathThread} to the sockets.
 */
@NullMarked
package io.onlink.path;

import org.jspecify.annotations.NullMarked;
