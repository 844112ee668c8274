package io.onlink.feature.grants.command;

import io.onlink.base.key.NodeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An authority's list of the grants that it has signed. The list only stores the entries; {@link Granting} decides
 * about them. A command reads the list, changes it in memory, and writes it back under a lock.
 */
public final class GrantList {
    /**
     * A grant that the members refuse, although its holder may still have a current mesh key. For a group, the entry
     * means that the group was removed, and that its pool becomes free with the next mesh key.
     *
     * @param meshKeys the fingerprints of the mesh keys that were current when the grant was revoked
     */
    public record Revoked(Holder grant, List<String> meshKeys) {}

    /** The grants that reserve their names and subnets, oldest first. One name can have several grants. */
    final List<Holder> valid;

    /** The grants whose holders have missed a change of the mesh key. They reserve no name and no subnet. */
    final List<Holder> outdated;

    /** The revoked grants whose holders may still have a current mesh key, oldest first. */
    final List<Revoked> revoked;

    GrantList(List<Holder> valid, List<Holder> outdated, List<Revoked> revoked) {
        this.valid = new ArrayList<>(valid);
        this.outdated = new ArrayList<>(outdated);
        this.revoked = new ArrayList<>(revoked);
    }

    /** Returns the list of a new authority. */
    static GrantList empty() {
        return new GrantList(List.of(), List.of(), List.of());
    }

    /** Returns the valid grants, which reserve their names and subnets. The oldest comes first. */
    public List<Holder> valid() {
        return List.copyOf(valid);
    }

    /**
     * Lists the grant as the latest valid grant. If it takes the name or a prefix of an outdated entry, all outdated
     * entries of that entry's node key lose their prefixes. Those with other names stay listed, so that {@code onlink
     * remove} can revoke them.
     */
    public void add(Holder grant) {
        if (!latest(valid, grant::isSameHolder).equals(Optional.of(grant))) {
            valid.removeIf(grant::equals);
            valid.add(grant);
        }
        List<Holder> displaced = outdated.stream()
                .filter(one -> one.name().equals(grant.name()) || one.overlaps(grant.prefixes()))
                .toList();
        outdated.removeIf(one -> one.name().equals(grant.name()));
        outdated.replaceAll(one -> displaced.stream().anyMatch(one::isSameHolder)
                ? new Holder(one.name(), one.key(), one.addresses(), List.of())
                : one);
    }

    /** Returns whether another holder has got a name or a prefix of an outdated grant of this node key. */
    boolean isDisplaced(NodeKey key) {
        return outdated.stream()
                .anyMatch(one ->
                        one.key().equals(Optional.of(key)) && one.prefixes().isEmpty());
    }

    /** Makes the matching outdated grants valid again, because their holder has the mesh key or will get it. */
    void revive(Predicate<Holder> which) {
        valid.addAll(0, outdated.stream().filter(which).toList());
        outdated.removeIf(which);
    }

    /** Returns the last of the entries that passes the test. */
    static Optional<Holder> latest(List<Holder> entries, Predicate<Holder> which) {
        return entries.stream().filter(which).reduce((earlier, later) -> later);
    }
}
