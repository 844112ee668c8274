package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Stored;
import java.util.List;
import java.util.function.Consumer;

/**
 * This class replaces the state files about other hosts with lists in memory. The lists survive a restart of the agent
 * under test.
 */
public final class MemoryFiles {
    public List<KnownNode> nodes = List.of();
    public List<ReservedSubnets.Reserved> reserved = List.of();

    /** If this flag is set, the disk counts as full, and all writes are lost. */
    public boolean full;

    private List<FormerHost> former = List.of();
    private List<DeadHost> dead = List.of();
    private List<Removal> removed = List.of();
    private List<Forgetting> forgotten = List.of();

    public RegisterFiles hosts() {
        return new RegisterFiles(
                file(nodes, list -> nodes = list),
                file(former, list -> former = list),
                file(reserved, list -> reserved = list),
                file(dead, list -> dead = list));
    }

    public Exclusions exclusions() {
        return new Exclusions(removed, file(removed, list -> removed = list).keep());
    }

    public Stored<Forgetting> forgotten() {
        return file(forgotten, list -> forgotten = list);
    }

    private <T> Stored<T> file(List<T> last, Consumer<List<T>> write) {
        return new Stored<>(last, list -> {
            if (!full) {
                write.accept(List.copyOf(list));
            }
        });
    }
}
