package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** What the kernel has for one peer. */
record Installed(Map<EspState, EspState.Usage> states, List<EspPolicy> policies) {
    static final Installed NOTHING = new Installed(Map.of(), List.of());

    /** Reads all our states and policies, by the peer's node IP. */
    static Map<Ipv4, Installed> read(EspKernel kernel, Ipv4 self) throws KernelException {
        Map<Ipv4, Installed> all = new HashMap<>();
        Function<Ipv4, Installed> empty = peer -> new Installed(new HashMap<>(4), new ArrayList<>());
        kernel.states()
                .forEach((state, usage) ->
                        all.computeIfAbsent(state.peer(self), empty).states.put(state, usage));
        kernel.policies()
                .forEach(policy ->
                        all.computeIfAbsent(policy.peer(), empty).policies.add(policy));
        return all;
    }

    /** The counters of a state; 0 if it is missing. */
    EspState.Usage usage(EspState state) {
        return states.getOrDefault(state, new EspState.Usage(0, 0));
    }

    /** Sets the desired policies, and only then deletes other policies and states. Stops at the first error. */
    void change(EspKernel kernel, List<EspPolicy> desired, Predicate<EspState> keep) throws KernelException {
        Map<EspPolicy.Selector, EspPolicy> others = new LinkedHashMap<>();
        policies.forEach(policy -> others.put(policy.selector(), policy));
        for (EspPolicy policy : desired) {
            EspPolicy old = others.remove(policy.selector());
            if (old == null) {
                kernel.add(policy);
            } else if (!old.equals(policy)) {
                kernel.replace(policy);
            }
        }
        for (EspPolicy policy : others.values()) {
            kernel.delete(policy);
        }
        for (EspState state : states.keySet()) {
            if (!keep.test(state)) {
                kernel.delete(state);
            }
        }
    }
}
