/**
 * Finds out which way passes to each peer. {@link io.onlink.feature.path.Paths} makes all decisions, and the simulation runs it too.
 *
 * <p>{@link io.onlink.feature.path.PathSubsystem} connects it to the agent, and {@link io.onlink.feature.path.PathThread} to the sockets.
 */
@NullMarked
package io.onlink.feature.path;

import org.jspecify.annotations.NullMarked;
