package io.onlink.feature.guard.rules;

import io.onlink.feature.guard.rules.GuardChange.Rewrite;
import io.onlink.feature.guard.rules.GuardChange.Update;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The two changes from the installed guard to the desired one: {@link #widen} before links and routes change, and
 * {@link #narrow} after.
 */
public final class GuardDiff {
    private GuardDiff() {}

    /** Adds what is desired and removes nothing. A guard that is absent or altered is rewritten. */
    public static GuardChange widen(InstalledGuard installed, GuardTable desired) {
        if (installed.standing() != InstalledGuard.Standing.INTACT) {
            return new Rewrite(desired);
        }
        // The union is minimal again: a new prefix replaces installed ones that it covers, because elements must not
        // overlap.
        GuardTable both = new GuardTable(
                union(installed.table().pairs(), desired.pairs()),
                union(installed.table().own(), desired.own()));
        return narrow(installed.table(), both);
    }

    /** Adds and removes, up to exactly what is desired. The installed guard must be intact. */
    public static GuardChange narrow(GuardTable installed, GuardTable desired) {
        return new Update(
                minus(desired.pairs(), installed.pairs()),
                minus(installed.pairs(), desired.pairs()),
                minus(desired.own(), installed.own()),
                minus(installed.own(), desired.own()));
    }

    /** The table after the change. */
    public static GuardTable after(GuardTable installed, GuardChange change) {
        if (change instanceof Rewrite rewrite) {
            return rewrite.table();
        }
        Update update = (Update) change;
        return new GuardTable(
                changed(installed.pairs(), update.removePairs(), update.addPairs()),
                changed(installed.own(), update.removeOwn(), update.addOwn()));
    }

    /** Walks both sets once. Most have the same elements. */
    private static <T extends Comparable<T>> SortedSet<T> minus(SortedSet<T> all, SortedSet<T> removed) {
        SortedSet<T> rest = new TreeSet<>();
        Iterator<T> others = removed.iterator();
        T other = null;
        for (T element : all) {
            while ((other == null || other.compareTo(element) < 0) && others.hasNext()) {
                other = others.next();
            }
            if (other == null || other.compareTo(element) != 0) {
                rest.add(element);
            }
        }
        return rest;
    }

    private static <T extends Comparable<T>> SortedSet<T> union(SortedSet<T> one, SortedSet<T> other) {
        return changed(one, Set.of(), minus(other, one));
    }

    private static <T> NavigableSet<T> changed(SortedSet<T> all, Set<T> removed, SortedSet<T> added) {
        NavigableSet<T> result = new TreeSet<>(all);
        removed.forEach(result::remove);
        result.addAll(added);
        return result;
    }
}
