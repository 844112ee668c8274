/**
 * Which node owns which name and subnet. Pure.
 *
 * <p>What a node advertises is a claim. {@link io.onlink.core.mesh.claim.PeerView} decides which claims are accepted. The decision depends on the
 * claims and on this host's own networks, never on the order in which claims arrive.
 */
@NullMarked
package io.onlink.core.mesh.claim;

import org.jspecify.annotations.NullMarked;
