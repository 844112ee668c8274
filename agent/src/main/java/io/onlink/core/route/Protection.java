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
    /** Tells the protection about this host's current links. Called before each {@link #ensure}. */
    default void follow(Dump dump) {}

    /**
     * Covers at least the installed routes, which are all that this plan has. Called before the tunnel is up, and
     * before the bridge has an address.
     */
    default void ensure(Plan installed) throws KernelException {}

    /** Covers the plan's peers in addition to those already covered. Called before links and routes change. */
    default void widen(Plan plan) throws KernelException {}

    /** Stops covering what the plan lacks. Called after routes have changed, on the last protection first. */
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
