/**
 * Finds what on this host drops packets of the mesh, such as a firewall or disabled forwarding, and says how to fix it.
 *
 * <p>{@link io.onlink.feature.hostcheck.HostWatch} collects the facts, for the agent and for {@code onlink doctor}.
 * {@code HostCheck} judges them and is pure.
 */
@NullMarked
package io.onlink.feature.hostcheck;

import org.jspecify.annotations.NullMarked;
