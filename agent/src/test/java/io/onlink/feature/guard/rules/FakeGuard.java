package io.onlink.feature.guard.rules;

import io.onlink.linux.model.KernelException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A packet guard in memory that logs its changes. */
public final class FakeGuard implements Guard {
    private final String backend;
    private final List<String> log;
    private @Nullable GuardTable table;
    private boolean altered;
    private boolean broken;
    private boolean refusesUpdates;

    /** A guard that logs its changes there. */
    public FakeGuard(List<String> log) {
        this("memory", log);
    }

    /** The same with the name of a back end. */
    public FakeGuard(String backend, List<String> log) {
        this.backend = backend;
        this.log = log;
    }

    /** {@code nft flush ruleset}. */
    public void flush() {
        table = null;
    }

    /** Another program changes a rule. */
    public void alter() {
        altered = true;
    }

    /** The kernel refuses all changes from now on. */
    public void fail() {
        broken = true;
    }

    /** The kernel refuses updates until the guard is rewritten. */
    public void refuseUpdates() {
        refusesUpdates = true;
    }

    /** What it allows; null if it is not installed. */
    public @Nullable GuardTable table() {
        return table;
    }

    @Override
    public String backend() {
        return backend;
    }

    @Override
    public void probe() {}

    @Override
    public InstalledGuard read() {
        if (table == null) {
            return InstalledGuard.ABSENT;
        }
        return altered ? InstalledGuard.ALTERED : InstalledGuard.intact(table);
    }

    @Override
    public void apply(GuardChange change) throws KernelException {
        if (broken) {
            throw new KernelException("cannot update the packet guard: ENOSPC", "ENOSPC");
        }
        if (change instanceof GuardChange.Update update) {
            if (table == null || refusesUpdates) {
                throw new KernelException("cannot update the packet guard: ENOENT, no such object", "ENOENT");
            }
            log.add("guard +" + update.addPairs() + " -" + update.removePairs());
        } else {
            log.add("guard = " + GuardDiff.after(GuardTable.EMPTY, change).pairs());
            altered = false;
            refusesUpdates = false;
        }
        table = GuardDiff.after(table == null ? GuardTable.EMPTY : table, change);
    }

    @Override
    public void remove() {
        log.add(backend + " guard removed");
        table = null;
    }

    @Override
    public GuardCounts counts(boolean peers) {
        return GuardCounts.NONE;
    }

    @Override
    public void close() {}
}
