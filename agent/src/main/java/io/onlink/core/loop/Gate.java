package io.onlink.core.loop;

import java.util.function.BooleanSupplier;

/** Keeps this host from admitting new peers while it lacks the settings of the mesh, such as its access rules. */
public interface Gate {
    Gate OPEN = memberHasSettings -> false;

    /**
     * Returns whether this pass must admit no new peer. A pass asks before any protection reads the settings, so
     * settings that arrive during the pass cannot admit a peer without their rules.
     */
    boolean isClosed(BooleanSupplier memberHasSettings);
}
