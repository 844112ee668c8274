package io.onlink.feature.access;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Instance;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the sets of the access rules in step with the owners of the subnets. It must come before IPsec and the guard.
 *
 * <p>The packet guard admits both the old and the new owner of a subnet for a part of a pass. So a subnet leaves its sets before
 * that part, in {@link #widen}, and enters them after it, in {@link #narrow}. For the loop's thread.
 */
final class AccessReconciler implements Protection, AutoCloseable {
    private volatile AccessPolicy policy;
    private Supplier<List<Instance>> instances = List::of;
    private Supplier<OtherAddresses> otherAddresses = () -> OtherAddresses.NONE;
    private OtherAddresses others = OtherAddresses.NONE;

    private final Runnable onRepair;
    private final AccessTable table = new AccessTable();

    /** What the sets admit. Null while they are those of the previous run. */
    private @Nullable Map<String, Set<Prefix>> admitted;

    /** The peers of the last pass if all their subnets are in the sets. Most passes have the same ones. */
    private @Nullable List<Plan.Candidates> settled;

    private boolean started;
    private boolean hasNewRules;
    private boolean repaired;
    private boolean repairPending;
    private volatile boolean inPlace;

    /** Connects in the calling thread's network namespace. {@code onRepair} is called after each repair. */
    AccessReconciler(AccessPolicy policy, Runnable onRepair) throws KernelException {
        this.policy = policy;

        this.onRepair = onRepair;
    }

    /** Sets who knows the instances on this host. Each pass asks it. */
    void followInstances(Supplier<List<Instance>> running) {
        instances = running;
    }

    /** Sets who knows the other addresses of this host's containers. Each pass asks it. */
    void followOtherAddresses(Supplier<OtherAddresses> present) {
        otherAddresses = present;
    }

    /**
     * Makes the next pass write these rules. {@code last} is the plan of the last pass, if that was complete. Its peers
     * fill the sets in the same transaction, so that a new pattern in place of an old one loses no packet.
     */
    void follow(Config settings, @Nullable Plan last) {
        policy = new AccessPolicy(settings, policy.subnets(), instances.get());
        hasNewRules = true;
        settled = null;
        if (last != null) {
            admitted = Senders.undisputed(last).byPattern(policy.rules());
        }
    }

    /** The policy of the last pass. Any thread. */
    AccessPolicy policy() {
        return policy;
    }

    /** From now on, plans have the peers. The earlier pass, which creates the tunnel, knows none. */
    void start() {
        started = true;
    }

    /** Whether the kernel had the right table at the last check. Any thread. */
    boolean isInPlace() {
        return inPlace;
    }

    /** Returns the packets that no rule has allowed during this run. Any thread. */
    long denied() throws KernelException {
        return table.deniedTotal();
    }

    @Override
    public void ensure(Plan installed) throws KernelException {
        repaired = false;
        if (table.wasChanged()) {
            inPlace = false;
            repairPending = true;
        }
        AccessPolicy before = policy;
        policy = before.with(instances.get());
        OtherAddresses othersBefore = others;
        others = otherAddresses.get();
        boolean moved = hasNewRules || !policy.forKernel().equals(before.forKernel()) || !others.equals(othersBefore);
        settled = moved ? null : settled;
        if (!inPlace && admitted == null && !installed.kept().routes().isEmpty()) {
            // The sets of the previous run belong to its routes, and their traffic goes on.
            inPlace = table.widenSelection(AccessLayout.of(policy, Map.of()));
        }
        if (!inPlace || (moved && admitted != null)) {
            write(admitted == null ? Map.of() : admitted);
        }
        hasNewRules = false;
        if (repairPending) {
            repairPending = false;
            repaired = true;
            onRepair.run();
        }
    }

    @Override
    public void widen(Plan plan) throws KernelException {
        Map<String, Set<Prefix>> before = admitted;
        if (!started || plan.peers().equals(settled)) {
            return;
        }
        settled = null;
        Map<String, Set<Prefix>> next =
                (before == null ? Senders.undisputed(plan) : Senders.of(plan)).byPattern(policy.rules());
        if (before != null) {
            next.forEach((pattern, subnets) -> subnets.retainAll(before.getOrDefault(pattern, Set.of())));
        }
        admit(next);
    }

    @Override
    public void narrow(Plan plan) throws KernelException {
        boolean noLeftovers = plan.kept().routes().isEmpty();
        if (started && !(noLeftovers && plan.peers().equals(settled))) {
            settled = null;
            admit(Senders.undisputed(plan).byPattern(policy.rules()));
            settled = noLeftovers ? plan.peers() : null;
        }
    }

    @Override
    public boolean repaired() {
        return repaired;
    }

    private void admit(Map<String, Set<Prefix>> sources) throws KernelException {
        if (!sources.equals(admitted)) {
            write(sources);
        }
    }

    private void write(Map<String, Set<Prefix>> sources) throws KernelException {
        try {
            table.write(AccessLayout.of(policy, sources, others));
        } catch (KernelException e) {
            inPlace = false;
            throw e;
        }
        admitted = sources;
        inPlace = true;
    }

    @Override
    public void close() {
        table.close();
    }
}
