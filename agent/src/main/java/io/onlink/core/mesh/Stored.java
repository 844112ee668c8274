package io.onlink.core.mesh;

import java.util.List;
import java.util.function.Consumer;

/**
 * Lets code without file I/O read and save a list that survives a restart of the agent.
 *
 * @param last the list that the agent's previous run has saved
 * @param keep saves a new list for the agent's next run, without blocking the caller
 */
public record Stored<T>(List<T> last, Consumer<List<T>> keep) {
    /** Returns a store that keeps nothing across restarts: it loads an empty list, and discards what is saved. */
    public static <T> Stored<T> nowhere() {
        return new Stored<>(List.of(), list -> {});
    }
}
