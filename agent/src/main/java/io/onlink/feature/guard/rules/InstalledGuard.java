package io.onlink.feature.guard.rules;

/**
 * The guard as it is in the kernel.
 *
 * @param standing whether it is complete
 * @param table what it allows; empty unless it is intact
 */
public record InstalledGuard(Standing standing, GuardTable table) {
    public static final InstalledGuard ABSENT = new InstalledGuard(Standing.ABSENT, GuardTable.EMPTY);

    public static final InstalledGuard ALTERED = new InstalledGuard(Standing.ALTERED, GuardTable.EMPTY);

    public static InstalledGuard intact(GuardTable table) {
        return new InstalledGuard(Standing.INTACT, table);
    }

    /** Whether the installed guard is complete. */
    public enum Standing {
        /** There is no guard. */
        ABSENT,
        /** Rules or sets are missing, changed or added. */
        ALTERED,
        /** All rules and sets are as the agent wrote them. The set elements may still differ from the desired ones. */
        INTACT
    }
}
