package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings the packet guard to what the peers and routes need, one reconcile pass at a time.
 *
 * <p>Each pass reads the guard from the kernel. The result of the last pass is kept only to notice that another program
 * has changed the guard. {@link #state} is thread-safe.
 */
public final class GuardReconciler implements Protection {
    private final Guard guard;
    private final Collection<Prefix> own;
    private final Consumer<InstalledGuard.Standing> onRepair;
    private InstalledGuard installed = InstalledGuard.ABSENT;

    /** The guard at the end of the last pass; null if that is not known. */
    private @Nullable GuardTable lastWritten;

    /** The carriers' rules after the last call; null if they are not known. */
    private @Nullable CarrierTable lastCarriers;

    /** The guard that {@link #lastPeers} needs. Most passes need the same again. */
    private @Nullable GuardTable forLastPeers;

    private List<Plan.Candidates> lastPeers = List.of();
    private boolean repaired;
    private volatile State state = new State(false, 0);

    /**
     * For metrics and status.
     *
     * @param installed whether the guard was in place at the end of the last check
     * @param repairs how often changes of other programs were repaired
     */
    public record State(boolean installed, long repairs) {}

    /**
     * A reconciler for one guard.
     *
     * @param own this node's subnets: the allowed inner destinations
     * @param onRepair told on the agent's thread how another program had left the guard
     */
    public GuardReconciler(Guard guard, Collection<Prefix> own, Consumer<InstalledGuard.Standing> onRepair) {
        this.guard = guard;
        this.own = List.copyOf(own);
        this.onRepair = onRepair;
    }

    public State state() {
        return state;
    }

    @Override
    public void ensure(Plan plan) throws KernelException {
        boolean ensured = false;
        long repairs = state.repairs();
        repaired = false;
        try {
            installed = guard.read();
            GuardTable expected = lastWritten;
            if (expected == null && installed.standing() == InstalledGuard.Standing.ALTERED && guard.renewRules()) {
                installed = guard.read();
            }
            if (expected != null && !installed.equals(InstalledGuard.intact(expected))) {
                repaired = true;
                repairs++;
                onRepair.accept(installed.standing());
            }
            if (installed.standing() != InstalledGuard.Standing.INTACT) {
                change(GuardDiff.widen(installed, table(plan)));
            }
            ensured = true;
        } finally {
            state = new State(ensured, repairs);
        }
    }

    /** The tc guard has no rules for carriers. It is not used together with any that need some. */
    private CarrierTable carrierTable(Plan plan) {
        return plan.guardRules().isEmpty() || !guard.coversCarriers()
                ? CarrierTable.NONE
                : new CarrierTable(plan.guardRules(), GuardTable.of(sources(plan), own));
    }

    private void setCarriers(CarrierTable desired) throws KernelException {
        CarrierTable expected = lastCarriers;
        lastCarriers = null;
        try {
            boolean intact = guard.hasCarriers(expected == null ? desired : expected);
            if (expected != null && !intact && !repaired) {
                countRepair();
            }
            if (!intact || (expected != null && !expected.equals(desired))) {
                guard.replaceCarriers(desired);
            }
        } catch (KernelException e) {
            state = new State(false, state.repairs());
            throw e;
        }
        lastCarriers = desired;
    }

    @Override
    public void widen(Plan plan) throws KernelException {
        setCarriers(carrierTable(plan));
        GuardTable desired = table(plan);
        if (!installed.equals(InstalledGuard.intact(desired))) {
            change(GuardDiff.widen(installed, desired));
        }
    }

    @Override
    public void narrow(Plan plan) throws KernelException {
        GuardTable desired = table(plan);
        if (!installed.table().equals(desired)) {
            change(GuardDiff.narrow(installed.table(), desired));
        }
        // Both are equal now. With one object, later comparisons read no element.
        forLastPeers = desired.equals(forLastPeers) ? installed.table() : forLastPeers;
        lastWritten = installed.table();
        CarrierTable carriers = carrierTable(plan);
        if (!carriers.equals(lastCarriers)) {
            setCarriers(carriers);
        }
    }

    @Override
    public boolean repaired() {
        return repaired;
    }

    private void change(GuardChange change) throws KernelException {
        if (change.isNothing()) {
            return;
        }
        lastWritten = null;
        GuardTable after = GuardDiff.after(installed.table(), change);
        try {
            guard.apply(change);
        } catch (KernelException refused) {
            if (change instanceof GuardChange.Rewrite) {
                throw refused;
            }
            rewrite(after, refused);
        }
        installed = InstalledGuard.intact(after);
    }

    /** After a refused update. The set elements must differ from what was read, so later updates would fail too. */
    private void rewrite(GuardTable table, KernelException refused) throws KernelException {
        try {
            guard.apply(new GuardChange.Rewrite(table));
        } catch (KernelException e) {
            e.addSuppressed(refused);
            throw e;
        }
        countRepair();
    }

    private void countRepair() {
        repaired = true;
        state = new State(state.installed(), state.repairs() + 1);
        onRepair.accept(InstalledGuard.Standing.ALTERED);
    }

    /** The table for plain IPIP, which carries only IPv4. */
    private GuardTable table(Plan plan) {
        if (forLastPeers == null || !plan.peers().equals(lastPeers)) {
            forLastPeers = newTable(plan.keeping(List.of()));
        }
        lastPeers = plan.peers();
        for (Route route : plan.kept().routes()) {
            if (!forLastPeers.pairs().contains(new AllowedSource(route.gateway(), route.dst()))) {
                return newTable(plan);
            }
        }
        return forLastPeers;
    }

    private GuardTable newTable(Plan plan) {
        SortedSet<AllowedSource> pairs = sources(plan);
        pairs.removeIf(pair -> pair.inner().family() != Family.IPV4);
        return new GuardTable(pairs, new TreeSet<>(Family.IPV4.among(own)));
    }

    /** The subnets of all peers, and the destinations of routes even if no peer claims them. */
    private static SortedSet<AllowedSource> sources(Plan plan) {
        SortedSet<AllowedSource> pairs = new TreeSet<>();
        for (Plan.Candidates to : plan.peers()) {
            for (Ipv4 endpoint : to.endpoints()) {
                to.peer().destinations().forEach(subnet -> pairs.add(new AllowedSource(endpoint, subnet)));
            }
        }
        plan.kept().routes().stream()
                .filter(Route::intact)
                .forEach(route -> pairs.add(new AllowedSource(route.gateway(), route.dst())));
        return pairs;
    }
}
