package io.onlink.core.route;

import io.onlink.base.inet.Ip;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;

/**
 * Kernel state that must be in place before a route to a peer may exist, such as IPsec policies or the packet guard.
 * Each pass calls {@link #ensure}, {@link #widen} and {@link #narrow} in this order, so that every peer with a route is
 * covered at all times. A {@link KernelException} ends the pass, and the next pass starts again.
 */
public interface Protection {
    /** Passes in this host's current links, for rules that depend on them. Called before each {@link #ensure}. */
    default void follow(Dump dump) {}

    /**
     * Creates or repairs this protection in the kernel, at least for the routes that the kernel has already. The plan
     * {@code installed} lists only those routes. Called before the tunnel is up, and before the bridge has an address.
     */
    default void ensure(Plan installed) throws KernelException {}

    /** Extends this protection to the plan's peers, and removes nothing. Called before their routes are written. */
    default void widen(Plan plan) throws KernelException {}

    /**
     * Removes this protection from the peers and routes that the plan lacks. A pass calls this after it has written the
     * routes, and takes the protections in reverse order.
     */
    default void narrow(Plan plan) throws KernelException {}

    /** Returns whether this route needs this protection and cannot get it. Such a route is not kept after a start. */
    default boolean cannotCover(Route route) {
        return false;
    }

    /** Returns whether this protection's rules relay packets for the peer that has this tunnel address. */
    default boolean forwardsFor(Ip address) {
        return false;
    }

    /** Returns whether the last pass restored this protection after another program had changed it. */
    default boolean repaired() {
        return false;
    }
}
