/**
 * Connects containers and virtual machines to the mesh, as docs/workloads.md describes it.
 *
 * <p>{@link io.onlink.feature.workload.Network} is what a runtime must know. {@link io.onlink.feature.workload.NetworkSetup}
 * keeps files and masquerading up to date with it, and {@link io.onlink.feature.workload.NetworkCheck} finds what is wrong.
 * The runtimes attach their workloads and assign addresses, so no packet depends on a running agent.
 */
@NullMarked
package io.onlink.feature.workload;

import org.jspecify.annotations.NullMarked;
