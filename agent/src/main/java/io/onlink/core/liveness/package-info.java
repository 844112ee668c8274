/**
 * Finds out whether the host of a peer lives when its agent is silent. The routes to a living host stay.
 *
 * <p>{@link io.onlink.core.liveness.SignOfLife} asks the host. {@link io.onlink.core.mesh.member.PeerState} says what each answer means for the routes.
 */
@NullMarked
package io.onlink.core.liveness;

import org.jspecify.annotations.NullMarked;
