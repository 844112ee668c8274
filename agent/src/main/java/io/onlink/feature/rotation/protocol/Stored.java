package io.onlink.feature.rotation.protocol;

import java.util.List;
import java.util.function.Consumer;

/**
 * A list that outlasts the agent's run.
 *
 * @param last what the previous run has kept
 * @param keep stores the list for the next run, without waiting
 */
public record Stored<T>(List<T> last, Consumer<List<T>> keep) {}
