package io.onlink.feature.encryption.ipsec;

import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The kernel as one pair sees it between two dumps: what the last dump had for that peer, with the changes made since. Counters come from
 * the kernel. Not thread-safe.
 */
final class PeerKernel implements EspKernel {
    private final EspKernel kernel;
    private final List<EspState> states = new ArrayList<>(2);
    private final List<EspPolicy> policies = new ArrayList<>(0);
    private boolean changed;

    PeerKernel(EspKernel kernel) {
        this.kernel = kernel;
    }

    /** Takes this peer's part of a dump. Returns it with the objects that were known, so that the dump's can be collected young. */
    Installed dumped(Installed dump) {
        states.clear();
        states.addAll(dump.states().keySet());
        if (!policies.equals(dump.policies())) {
            policies.clear();
            policies.addAll(dump.policies());
        }
        return new Installed(dump.states(), policies());
    }

    /** Whether anything was added, replaced or deleted since the last call. */
    boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }

    @Override
    public Map<EspState, EspState.Usage> states() throws KernelException {
        Map<EspState, EspState.Usage> found = new HashMap<>(4);
        for (EspState state : states) {
            usage(state).ifPresent(usage -> found.put(state, usage));
        }
        states.retainAll(found.keySet());
        return found;
    }

    @Override
    public Optional<EspState.Usage> usage(EspState state) throws KernelException {
        return kernel.usage(state);
    }

    @Override
    public List<EspPolicy> policies() {
        return List.copyOf(policies);
    }

    @Override
    public void add(EspState state, EspKey key) throws KernelException {
        kernel.add(state, key);
        changed |= states.add(state);
    }

    @Override
    public void add(EspPolicy policy) throws KernelException {
        kernel.add(policy);
        changed |= policies.add(policy);
    }

    @Override
    public void replace(EspPolicy policy) throws KernelException {
        kernel.replace(policy);
        policies.replaceAll(old -> old.selector().equals(policy.selector()) ? policy : old);
        changed = true;
    }

    @Override
    public void delete(EspState state) throws KernelException {
        kernel.delete(state);
        changed |= states.remove(state);
    }

    @Override
    public void delete(EspPolicy policy) throws KernelException {
        kernel.delete(policy);
        changed |= policies.remove(policy);
    }
}
