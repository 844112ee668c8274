package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import java.util.Set;

/**
 * An entry is a copy of what the {@link HostRegister} knows about one host, for other threads.
 *
 * @param boot the boot id of its last run; 0 if this host has no routes to it
 * @param features what that run advertises; empty if it is unknown
 */
public record HostEntry(KnownNode node, State state, long boot, Set<Feature> features) {
    /** Creates an entry whose features do not matter. */
    public HostEntry(KnownNode node, State state, long boot) {
        this(node, state, boot, Set.of());
    }

    public enum State {
        ALIVE,
        /** It has no subnet yet. */
        CHOOSING,
        /** Gossip does not hear it. It may have died long ago. */
        SILENT,
        /** Gossip hears it, but its claim does not count. */
        REFUSED,
        /** Gossip still hears it. */
        REMOVED
    }

    public NodeName name() {
        return node.name();
    }

    /** Whether it has lost its routes. */
    public boolean isGone() {
        return boot == 0;
    }
}
