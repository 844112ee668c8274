/**
 * The routes to peers: which there should be, which are installed, and the changes from one to the other.
 *
 * <p>{@link io.onlink.core.route.Reconciler} runs one pass: it dumps the kernel's tables, compares them with the
 * desired ones and applies the difference. The kernel's tables are the only record of what is installed. Onlink changes
 * only routes and nexthop objects of protocol {@value io.onlink.linux.model.Route#PROTOCOL}; all others are called
 * foreign.
 *
 * <p>All classes are pure, and reach the kernel through {@link io.onlink.linux.model.Kernel}. They run on the loop's
 * thread.
 */
@NullMarked
package io.onlink.core.route;

import org.jspecify.annotations.NullMarked;
