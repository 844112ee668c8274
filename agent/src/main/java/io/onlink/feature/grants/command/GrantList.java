package io.onlink.feature.grants.command;

import io.onlink.base.key.NodeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * This class has what an authority remembers of the grants that it has signed. It only stores the entries; {@link
 * Granting} decides about them. A command reads the list, changes it in memory, and writes it back under a lock.
 */
public final class GrantList {
    /**
     * The members refuse this grant, but its holder may still have a current mesh key. The entry of a group says that
     * the group was removed, and that its pool becomes free with the next mesh key.
     *
     * @param meshKeys the fingerprints of the mesh keys that were current when the grant was revoked
     */
    public record Revoked(Holder grant, List<String> meshKeys) {}

    /** These grants hold their names and subnets. The oldest comes first, and one name can have several. */
    final List<Holder> valid;

    /** The holders of these grants have missed a change of the mesh key. The entries hold nothing. */
    final List<Holder> outdated;

    /** These revocations still matter, because a mesh key of their holders is not retired. The oldest comes first. */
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

    /** Returns the grants that hold their names and subnets, beginning with the oldest. */
    public List<Holder> valid() {
        return List.copyOf(valid);
    }

    /**
     * Makes this grant the latest valid one. If it takes the name or a prefix of an outdated entry, all entries of that
     * node key lose their prefixes. They stay under the other names, so that {@code onlink remove} can revoke them.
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

    /** Makes the chosen outdated grants valid again, because their holder has the mesh key or is about to get it. */
    void revive(Predicate<Holder> which) {
        valid.addAll(0, outdated.stream().filter(which).toList());
        outdated.removeIf(which);
    }

    /** Returns the last of the entries that passes the test. */
    static Optional<Holder> latest(List<Holder> entries, Predicate<Holder> which) {
        return entries.stream().filter(which).reduce((earlier, later) -> later);
    }
}
