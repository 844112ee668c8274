package io.onlink.route;

import io.onlink.mesh.PeerView;
import java.util.Collection;
import java.util.Set;

/**
 * The packet guard as the {@link Reconciler} uses it. Each pass calls {@link #ensure}, {@link #widen} and
 * {@link #narrow} in this order, so that the filter always allows at least the peers that have a route.
 */
public interface TunnelFilter {
    /** Allows all packets and does nothing. */
    TunnelFilter OPEN = new TunnelFilter() {
        @Override
        public void ensure(Collection<Route> routes) {}

        @Override
        public void widen(PeerView view, Collection<Route> routes) {}

        @Override
        public void narrow(PeerView view, Collection<Route> remaining) {}

        @Override
        public boolean repaired() {
            return false;
        }
    };

    /**
     * Before links change: makes sure that the filter is installed and allows at least the peers of our installed
     * routes.
     *
     * @throws KernelException if that fails; the pass ends without any other change
     */
    void ensure(Collection<Route> routes) throws KernelException;

    /**
     * Replaces the rules of the carriers. A pass calls it before it creates their links and ports, and again after it
     * has deleted some.
     *
     * @param routes our installed routes. Their sources are allowed, besides those of the view
     */
    default void carriers(Set<GuardRule> rules, PeerView view, Collection<Route> routes) throws KernelException {}

    /** Before routes change: also allows all peers of the view. */
    void widen(PeerView view, Collection<Route> routes) throws KernelException;

    /** After routes have changed: allows only the peers of the view and those of the remaining other routes. */
    void narrow(PeerView view, Collection<Route> remaining) throws KernelException;

    /** Whether the last pass repaired a change by another program. */
    boolean repaired();
}
