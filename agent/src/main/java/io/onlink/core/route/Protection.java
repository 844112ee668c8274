package io.onlink.core.route;

import io.onlink.base.inet.Ip;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;

/**
 * Kernel state that must be in place before a route to a peer may exist, such as IPsec policies or the packet guard.
 * Each pass calls {@link #ensure}, {@link #widen} and {@link #narrow} in this order, so that every peer with a route is
 * covered at all times. A {@link KernelException} ends the pass, and the next pass starts again.
 */
public interface Protection {
    /** Tells the protection about this host's current links. Called before each {@link #ensure}. */
    default void follow(Dump dump) {}

    /**
     * Creates or repairs this protection in the kernel, at least for the existing routes. {@code installed} has those
     * routes and no peers. Called before the tunnel is up, and before the bridge has an address.
     */
    default void ensure(Plan installed) throws KernelException {}

    /** Extends this protection to the plan's peers, and removes nothing. Called before their routes are written. */
    default void widen(Plan plan) throws KernelException {}

    /**
     * Removes this protection from the peers and routes that the plan lacks. A pass calls this after it has written the
     * routes, and takes the protections in reverse order.
     */
    default void narrow(Plan plan) throws KernelException {}

    /** Returns whether this host relays for the peer at this tunnel address. Relaying needs a route to the peer. */
    default boolean forwardsFor(Ip address) {
        return false;
    }

    /** Returns whether the last pass restored this protection after another program had changed it. */
    default boolean repaired() {
        return false;
    }
}
