package io.onlink.extension;

import io.onlink.base.thread.Resources;
import io.onlink.core.route.Protection;
import io.onlink.observe.metrics.AgentMetrics;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Lists an agent's subsystems. One thread adds them while the agent starts, and any thread may read the list. */
public final class Subsystems {
    private final List<Subsystem> all = new CopyOnWriteArrayList<>();
    private final List<Object> parts = new CopyOnWriteArrayList<>();
    private final Map<Stage, List<Protection>> protections = new EnumMap<>(Stage.class);
    private final Resources resources;
    private final AgentMetrics metrics;

    /** Each pass widens the protections in this order, and narrows them in the opposite order. */
    public enum Stage {
        SHORTCUTS,
        ACCESS,
        ENCRYPTION,
        GUARD,
        RELAY
    }

    public Subsystems(Resources resources, AgentMetrics metrics) {
        this.resources = resources;
        this.metrics = metrics;
    }

    /** Adds a subsystem to the status, the metrics and the resources that close with the agent. Returns it. */
    public <T extends Subsystem> T add(T subsystem) {
        all.add(resources.add(subsystem));
        metrics.add(subsystem);
        return provide(subsystem);
    }

    /** Lets later features {@link #find} an object that is not a subsystem. Returns that object. */
    public <T> T provide(T part) {
        parts.add(part);
        return part;
    }

    /** Sets the protections of one stage. */
    public void protect(Stage stage, List<Protection> ofStage) {
        protections.put(stage, ofStage);
    }

    /** Returns all protections in the order of their stages. */
    public List<Protection> protections() {
        return protections.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the part of this type, which an earlier feature must have added. */
    public <T> T get(Class<T> type) {
        return find(type).orElseThrow();
    }

    /** Returns the subsystems in the order in which they were added. */
    public List<Subsystem> all() {
        return Collections.unmodifiableList(all);
    }

    /** Returns the subsystem or other part of this type, or nothing while no feature has added one. */
    public <T> Optional<T> find(Class<T> type) {
        return parts.stream().filter(type::isInstance).map(type::cast).findFirst();
    }
}
