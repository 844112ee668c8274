package io.onlink.feature.path.fallback;

import io.onlink.linux.model.KernelException;
import java.util.Collection;
import java.util.Set;

/** The kernel's rules that forward for pairs, and that keep a relayed packet from being relayed again. */
public interface RelayKernel {
    /** The pairs that an earlier run has left. */
    Set<RelayedPair> read() throws KernelException;

    /** Writes the rules unless they are in place. Pairs that stay lose no packet. */
    void write(Collection<RelayedPair> pairs) throws KernelException;

    /** Deletes the rules, if there are any. */
    void delete() throws KernelException;
}
