package io.onlink.feature.encryption.ipsec;

import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that encryption asks of the kernel. States and policies of other programs are neither shown nor changed. Every
 * method throws if the kernel refuses; deleting what does not exist is no error.
 */
public interface EspKernel {
    Map<EspState, EspState.Usage> states() throws KernelException;

    /** The counters of one state; empty if it does not exist. */
    Optional<EspState.Usage> usage(EspState state) throws KernelException;

    List<EspPolicy> policies() throws KernelException;

    /** Prepares for the policies of this many peers, if it can. */
    default void expect(int peers) {}

    void add(EspState state, EspKey key) throws KernelException;

    /** Fails if we have a policy with the same selector. */
    void add(EspPolicy policy) throws KernelException;

    /** Atomically replaces the policy with the same selector. */
    void replace(EspPolicy policy) throws KernelException;

    void delete(EspState state) throws KernelException;

    void delete(EspPolicy policy) throws KernelException;
}
