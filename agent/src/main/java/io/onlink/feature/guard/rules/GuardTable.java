package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Prefix;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of tunnel packets that the guard accepts. No element covers another one, because the kernel refuses
 * sets with overlapping intervals.
 *
 * @param pairs pairs of an outer and an inner source
 * @param own prefixes of allowed inner destinations: this node's subnets
 */
public record GuardTable(SortedSet<AllowedSource> pairs, SortedSet<Prefix> own) {
    /** Accepts no packet. */
    public static final GuardTable EMPTY = new GuardTable(Collections.emptySortedSet(), Collections.emptySortedSet());

    /** Leaves out elements that others cover. */
    public GuardTable {
        pairs = Collections.unmodifiableSortedSet(minimal(pairs, AllowedSource::covers));
        own = Collections.unmodifiableSortedSet(minimal(own, Prefix::contains));
    }

    public static GuardTable of(Collection<AllowedSource> pairs, Collection<Prefix> own) {
        return new GuardTable(new TreeSet<>(pairs), new TreeSet<>(own));
    }

    /** Compares the sorted elements one by one, which is faster than set lookups. Most passes compare equal tables. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GuardTable that
                && (this == that || (sameInOrder(pairs, that.pairs) && sameInOrder(own, that.own)));
    }

    private static boolean sameInOrder(SortedSet<?> one, SortedSet<?> other) {
        if (one.size() != other.size()) {
            return false;
        }
        Iterator<?> others = other.iterator();
        for (Object element : one) {
            if (!element.equals(others.next())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return 31 * pairs.hashCode() + own.hashCode();
    }

    /** In sorted order a prefix comes after the one that covers it, with only other covered ones between them. */
    static <T> SortedSet<T> minimal(SortedSet<T> all, BiPredicate<T, T> covers) {
        SortedSet<T> minimal = new TreeSet<>(all);
        T last = null;
        for (T element : all) {
            if (last != null && covers.test(last, element)) {
                minimal.remove(element);
            } else {
                last = element;
            }
        }
        return minimal;
    }
}
