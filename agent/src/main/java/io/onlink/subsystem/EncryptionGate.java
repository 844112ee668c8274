package io.onlink.subsystem;

import io.onlink.mesh.PeerView;
import io.onlink.route.GuardRule;
import io.onlink.route.KernelException;
import io.onlink.route.Route;
import io.onlink.route.TunnelFilter;
import java.util.Collection;
import java.util.Set;

/** Wraps the packet guard, so that encryption too learns of each peer before its routes appear. */
record EncryptionGate(TunnelFilter guard, Encryption encryption) implements TunnelFilter {
    @Override
    public void ensure(Collection<Route> routes) throws KernelException {
        guard.ensure(routes);
    }

    @Override
    public void carriers(Set<GuardRule> rules, PeerView view, Collection<Route> routes) throws KernelException {
        encryption.admit(view, routes);
        guard.carriers(rules, view, routes);
    }

    @Override
    public void widen(PeerView view, Collection<Route> routes) throws KernelException {
        encryption.admit(view, routes);
        guard.widen(view, routes);
    }

    @Override
    public void narrow(PeerView view, Collection<Route> remaining) throws KernelException {
        guard.narrow(view, remaining);
        encryption.admit(view, remaining);
    }

    @Override
    public boolean repaired() {
        return guard.repaired();
    }
}
