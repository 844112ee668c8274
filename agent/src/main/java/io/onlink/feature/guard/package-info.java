/**
 * The packet guard: which tunnel packets this host accepts. The kernel enforces it with nftables or tc.
 *
 * <p>A packet passes if its outer source is a peer's node IP, its inner source is in one of that peer's subnets, and
 * its inner destination is in one of this node's subnets. {@link io.onlink.feature.guard.rules.GuardTable} lists these addresses.
 *
 * <p>{@link io.onlink.feature.guard.rules.GuardReconciler} reads the guard from the kernel in each pass, compares and applies the
 * difference. It allows a peer's packets before it adds the routes, and blocks them after it has removed the routes. So
 * a route never leads to a peer whose answers are dropped. {@link io.onlink.feature.guard.rules.Guard} is the kernel's side.
 */
@NullMarked
package io.onlink.feature.guard;

import org.jspecify.annotations.NullMarked;
