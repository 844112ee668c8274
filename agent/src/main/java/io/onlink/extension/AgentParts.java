package io.onlink.extension;

import io.onlink.base.config.Config;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.status.NodeStatus;
import io.onlink.observe.history.History;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds the parts of a running agent that every feature may use.
 *
 * @param restart ends this run of the agent, and begins the next one in the same process
 * @param alive takes the name of a thread that has shown progress. {@code /livez} fails if such reports stop
 * @param status gives the status as {@code onlink status} shows it, on any thread
 * @param ready answers as {@code /readyz?strict} does, on any thread
 */
public record AgentParts(
        Config config,
        Subsystems subsystems,
        EventQueue events,
        History history,
        Runnable restart,
        Consumer<String> alive,
        Supplier<NodeStatus> status,
        BooleanSupplier ready) {
    /** Adds a subsystem to the agent, and returns it. */
    public <T extends Subsystem> T add(T subsystem) {
        return subsystems.add(subsystem);
    }
}
