/**
 * Decides which node owns which name and subnet. The code is pure: it has no socket, file, thread or clock.
 *
 * <p>{@link io.onlink.core.mesh.claim.PeerView} decides which claims are accepted. The decision depends on the claims
 * and on this host's own networks, never on the order in which claims arrive.
 */
@NullMarked
package io.onlink.core.mesh.claim;

import org.jspecify.annotations.NullMarked;
