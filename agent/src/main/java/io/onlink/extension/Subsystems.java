package io.onlink.extension;

import io.onlink.base.thread.Resources;
import io.onlink.observe.metrics.AgentMetrics;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** The list of an agent's subsystems. It grows while the agent starts. One thread adds; any thread may read. */
public final class Subsystems {
    private final List<Subsystem> all = new CopyOnWriteArrayList<>();
    private final Resources resources;
    private final AgentMetrics metrics;

    public Subsystems(Resources resources, AgentMetrics metrics) {
        this.resources = resources;
        this.metrics = metrics;
    }

    /** From now on the subsystem is part of status and metrics, and it is closed with the other resources. */
    public <T extends Subsystem> T add(T subsystem) {
        all.add(resources.add(subsystem));
        metrics.add(subsystem);
        return subsystem;
    }

    /** In the order in which they were added. */
    public List<Subsystem> all() {
        return Collections.unmodifiableList(all);
    }

    /** For a command that concerns one of them. Empty while that has not been added. */
    public <T extends Subsystem> Optional<T> find(Class<T> type) {
        return all.stream().filter(type::isInstance).map(type::cast).findFirst();
    }
}
