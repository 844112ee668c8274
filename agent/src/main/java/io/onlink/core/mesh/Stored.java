package io.onlink.core.mesh;

import java.util.List;
import java.util.function.Consumer;

/**
 * This record gives a list that survives a restart of the agent to code that does no file I/O itself.
 *
 * @param last the list that was stored before this start of the agent
 * @param keep stores the list for the next start, without waiting
 */
public record Stored<T>(List<T> last, Consumer<List<T>> keep) {
    /** Returns an empty list that is never stored. */
    public static <T> Stored<T> nowhere() {
        return new Stored<>(List.of(), list -> {});
    }
}
