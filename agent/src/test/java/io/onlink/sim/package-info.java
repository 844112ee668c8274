/**
 * Simulates whole agents in virtual time. A seed determines all events of a run.
 *
 * <p>The simulation runs the real loop, member table, reconcilers, carriers, key exchange and gossip protocol on a model
 * of kernel and network. {@link io.onlink.sim.World} is one run, {@link io.onlink.sim.Invariants} defines what must hold, and {@link
 * io.onlink.sim.Simulation} starts the runs. A run uses one thread and shares nothing with other runs.
 */
@NullMarked
package io.onlink.sim;

import org.jspecify.annotations.NullMarked;
