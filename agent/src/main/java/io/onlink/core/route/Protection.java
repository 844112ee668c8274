package io.onlink.core.route;

import io.onlink.base.inet.Ip;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;

/**
 * Kernel state that has to be in place before a route may exist: IPsec policies, the packet guard. Each pass calls
 * {@link #ensure}, {@link #widen} and {@link #narrow} in this order, so that every peer with a route is covered at all
 * times. A {@link KernelException} ends the pass, and the next one starts again.
 */
public interface Protection {
    /** Before each {@link #ensure}: takes this host's links. */
    default void follow(Dump dump) {}

    /** Before the tunnel is up, and before the bridge has an address: covers at least what is installed. That plan has leftovers only. */
    default void ensure(Plan installed) throws KernelException {}

    /** Before links and routes change: covers the plan, besides what is covered already. */
    default void widen(Plan plan) throws KernelException {}

    /** After that: covers the plan only. Protections are narrowed in reverse order. */
    default void narrow(Plan plan) throws KernelException {}

    /** Whether this host forwards for the peer with this tunnel address, and would stop that without a route to it. */
    default boolean forwardsFor(Ip address) {
        return false;
    }

    /** Whether the last pass repaired a change by another program. */
    default boolean repaired() {
        return false;
    }
}
