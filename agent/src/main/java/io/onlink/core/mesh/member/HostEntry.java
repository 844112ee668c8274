package io.onlink.core.mesh.member;

import io.onlink.core.mesh.NodeName;

/**
 * An entry is an immutable copy of what the {@link HostRegister} knows about one host, for other threads.
 *
 * @param boot the boot id of the host's last run; 0 if the host is gone or former
 */
public record HostEntry(KnownNode node, State state, long boot) {

    public enum State {
        ALIVE,
        /** The host is still choosing its subnet. */
        CHOOSING,
        /** Gossip does not hear the host's agent. The host may have died long ago. */
        SILENT,
        /** Gossip hears the host's agent, but the host's claim is not accepted. */
        REFUSED,
        /** An operator has removed the host from the mesh, but gossip still hears its agent. */
        REMOVED
    }

    public NodeName name() {
        return node.name();
    }

    /** Returns whether the host has lost its routes, whether or not it is expected back. */
    public boolean isGone() {
        return boot == 0;
    }
}
