package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.GuardRule;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Model of a host's packet guard. Each write is applied completely or not at all. The guard survives the agent but not
 * a power cut.
 */
final class ModelGuard {
    /** Receives the changes of the guard. */
    interface Watcher {
        /** Before an agent changes the table for plain IPIP. */
        void guardChanges(InstalledGuard before, InstalledGuard after);

        /** After a change of either table, by any program. */
        void guardChanged(boolean byAgent);

        void violated(String what);
    }

    private static final AllowedSource UNKNOWN_SOURCE = new AllowedSource(SimHost.ip(250), Prefix.parse("0.0.0.0/0"));

    private final Watcher watcher;
    private InstalledGuard installed = InstalledGuard.ABSENT;
    private CarrierTable carriers = CarrierTable.NONE;
    private boolean refusing;

    ModelGuard(Watcher watcher) {
        this.watcher = watcher;
    }

    /** Opens the guard for one agent. A write after the end of that agent is a violation. */
    Guard open(BooleanSupplier alive) {
        return new GuardHandle(alive);
    }

    /** Models {@code nft flush ruleset}. */
    void flush() {
        installed = InstalledGuard.ABSENT;
        carriers = CarrierTable.NONE;
        watcher.guardChanged(false);
    }

    /** Another program deletes a rule. */
    void deleteRule() {
        installed = installed.standing() == InstalledGuard.Standing.INTACT ? InstalledGuard.ALTERED : installed;
        watcher.guardChanged(false);
    }

    /** Another program admits an unknown source. */
    void addUnknownSource() {
        if (isIntact()) {
            SortedSet<AllowedSource> more = new TreeSet<>(installed.table().pairs());
            more.add(UNKNOWN_SOURCE);
            installed =
                    InstalledGuard.intact(new GuardTable(more, installed.table().own()));
        }
    }

    boolean hasUnknownSource() {
        return installed.table().pairs().contains(UNKNOWN_SOURCE);
    }

    /** Sets whether writes fail. */
    void refuse(boolean all) {
        refusing = all;
    }

    boolean isIntact() {
        return installed.standing() == InstalledGuard.Standing.INTACT;
    }

    /** The admitted sources. Empty unless the guard is intact. */
    GuardTable table() {
        return installed.table();
    }

    /** Whether the guard admits packets from that subnet through that host. */
    boolean admits(Ipv4 outer, Prefix inner) {
        return admits(installed.table(), outer, inner);
    }

    /** Like {@link #admits}, but true if there is no intact guard. */
    boolean passes(Ipv4 outer, Prefix inner) {
        return !isIntact() || admits(outer, inner);
    }

    CarrierTable carriers() {
        return carriers;
    }

    /**
     * Whether a packet passes both tables, as in {@code NftLayout} and {@code NftCarrierLayout}.
     *
     * @param outer its encapsulation; null for none
     * @param link the link for one peer on which it arrives; empty for any other
     */
    boolean passes(@Nullable Outer outer, String link, Ipv4 sender, Prefix inner) {
        if (outer == null) {
            return carriers.tunnelOnly().stream().noneMatch(subnet -> subnet.contains(inner));
        }
        if (outer.equals(Outer.IPIP) && !passes(sender, inner)) {
            return false;
        }
        if (outer.equals(Outer.FOU) && checksUdp() && !admits(carriers.addresses(), sender, inner)) {
            return false;
        }
        boolean checked = false;
        for (GuardRule rule : carriers.rules()) {
            if (rule instanceof GuardRule.PeerLink peer && peer.link().equals(link)) {
                if (admits(carriers.addresses(), peer.nodeIp(), inner)) {
                    return true;
                }
                checked = true;
            }
        }
        return !checked;
    }

    /** Whether a rule checks IPIP in UDP. */
    boolean checksUdp() {
        for (GuardRule rule : carriers.rules()) {
            if (rule instanceof GuardRule.Shared shared && shared.outer().equals(Outer.FOU)) {
                return true;
            }
        }
        return false;
    }

    /** The links that have a rule of their own. */
    Set<String> checkedLinks() {
        return Stream.concat(
                        carriers.rulesOf(GuardRule.PeerLink.class).stream().map(GuardRule.PeerLink::link),
                        carriers.rulesOf(GuardRule.Authenticated.class).stream().map(GuardRule.Authenticated::link))
                .collect(Collectors.toSet());
    }

    static boolean admits(GuardTable table, Ipv4 outer, Prefix inner) {
        return table.pairs().contains(new AllowedSource(outer, inner))
                || table.pairs().stream()
                        .anyMatch(pair ->
                                pair.outer().equals(outer) && pair.inner().contains(inner));
    }

    private final class GuardHandle implements Guard {
        private final BooleanSupplier alive;

        GuardHandle(BooleanSupplier alive) {
            this.alive = alive;
        }

        @Override
        public String backend() {
            return "model";
        }

        @Override
        public void probe() {}

        @Override
        public InstalledGuard read() {
            return installed;
        }

        @Override
        public void apply(GuardChange change) throws KernelException {
            checkWrite(change);
            InstalledGuard after = InstalledGuard.intact(GuardDiff.after(installed.table(), change));
            watcher.guardChanges(installed, after);
            installed = after;
            watcher.guardChanged(true);
        }

        @Override
        public boolean coversCarriers() {
            return true;
        }

        @Override
        public boolean hasCarriers(CarrierTable table) {
            return carriers.equals(table);
        }

        @Override
        public void replaceCarriers(CarrierTable table) throws KernelException {
            checkWrite(table);
            carriers = table;
            watcher.guardChanged(true);
        }

        private void checkWrite(Object change) throws KernelException {
            if (!alive.getAsBoolean()) {
                watcher.violated("I7: an agent that has ended writes the guard: " + change);
            }
            if (refusing) {
                throw new KernelException("cannot update the packet guard: ENOSPC", "ENOSPC");
            }
        }

        @Override
        public void remove() {
            flush();
        }

        @Override
        public GuardCounts counts(boolean peers) {
            return GuardCounts.NONE;
        }

        @Override
        public void close() {}
    }
}
