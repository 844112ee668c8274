package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Prefix;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** An atomic change of the guard: no packet meets a half-written one. */
public sealed interface GuardChange {
    /** Replaces the whole guard, whatever is installed. */
    record Rewrite(GuardTable table) implements GuardChange {}

    /** Adds and removes set elements of an intact guard. */
    record Update(
            SortedSet<AllowedSource> addPairs,
            SortedSet<AllowedSource> removePairs,
            SortedSet<Prefix> addOwn,
            SortedSet<Prefix> removeOwn)
            implements GuardChange {
        /** No change. */
        public static final Update NONE = new Update(
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                Collections.emptySortedSet(),
                Collections.emptySortedSet());

        public Update {
            addPairs = Collections.unmodifiableSortedSet(new TreeSet<>(addPairs));
            removePairs = Collections.unmodifiableSortedSet(new TreeSet<>(removePairs));
            addOwn = Collections.unmodifiableSortedSet(new TreeSet<>(addOwn));
            removeOwn = Collections.unmodifiableSortedSet(new TreeSet<>(removeOwn));
        }
    }

    /** Whether there is nothing to change. */
    default boolean isNothing() {
        return equals(Update.NONE);
    }
}
