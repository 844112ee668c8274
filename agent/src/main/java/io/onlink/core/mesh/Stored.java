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
    /** Returns an instance whose list is empty, and which discards every list that it is asked to save. */
    public static <T> Stored<T> nowhere() {
        return new Stored<>(List.of(), list -> {});
    }
}
