package io.onlink.core.mesh.member;

import io.onlink.core.mesh.NodeName;
import java.util.Optional;

/**
 * A host as this one knows it.
 *
 * @param boot of its last run; 0 if it has no routes here
 */
public record Host(KnownNode node, State state, long boot) {
    static final String TOO_OLD = "its version is too old";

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
    boolean isGone() {
        return boot == 0;
    }

    /** Why it cannot get an order. */
    Optional<String> obstacle() {
        return switch (state) {
            case SILENT -> Optional.of("it is silent");
            case CHOOSING -> Optional.of("it has no subnet yet");
            case REFUSED -> Optional.of("its claim is refused");
            case REMOVED -> Optional.of("it was removed");
            case ALIVE -> node.key().isEmpty() ? Optional.of(TOO_OLD) : Optional.empty();
        };
    }
}
