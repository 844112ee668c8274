package io.onlink.core.route;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.DevicePlan;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs reconcile passes: reads the kernel's state, compares it with the desired one and applies the difference. */
public final class Reconciler {
    /** Up to this number of peers, routes are plain. Beyond it, nexthop objects make changes faster. */
    public static final int MAX_PLAIN_PEERS = 1000;

    private final Kernel kernel;
    private final TunnelSettings settings;
    private final int maxPlainPeers;
    private final List<Protection> protections;
    private final DevicePlan devicePlan = new DevicePlan();
    private final StuckPeers stuckPeers = new StuckPeers();
    private Carriers carriers = Carriers.PLAIN;
    private UnreachableRoutes unreachable = UnreachableRoutes.NONE;

    /** Whether the mesh was larger than {@link #maxPlainPeers} at any time in this run. */
    private boolean largeMesh;

    private boolean tunnelUp;
    private List<Hop> hops = List.of();

    /**
     * A reconciler for one kernel.
     *
     * @param maxPlainPeers with more peers, routes use nexthop objects if the kernel supports them
     */
    public Reconciler(Kernel kernel, TunnelSettings settings, int maxPlainPeers, List<Protection> protections) {
        this.kernel = kernel;
        this.settings = settings;
        this.maxPlainPeers = maxPlainPeers;
        this.protections = List.copyOf(protections);
    }

    /** Uses these carriers instead of the tunnel alone. Call it before the first pass. */
    public Reconciler with(Carriers others) {
        carriers = others;
        return this;
    }

    /** Keeps these unreachable routes too. Call it before the first pass. */
    public Reconciler with(UnreachableRoutes routes) {
        unreachable = routes;
        return this;
    }

    /** Takes the hosts that lose their routes in the next pass. See {@link UnreachableRoutes#departed} and {@link DevicePlan#expelled}. */
    public void departed(Map<NodeName, Departure> hosts) {
        unreachable.departed(hosts);
        if (hosts.values().stream().anyMatch(Departure::isExpulsion)) {
            for (Hop hop : hops) {
                Departure why = hosts.get(hop.peer().name());
                if (why != null && why.isExpulsion()) {
                    devicePlan.expelled(hop.peer().nodeIp());
                }
            }
        }
    }

    /** When unused links, unused ports or stuck WireGuard peers need the next pass, in nanoseconds. */
    public OptionalLong dueAt() {
        return LongStream.concat(devicePlan.dueAt().stream(), stuckPeers.deadlines())
                .reduce((a, b) -> a - b < 0 ? a : b);
    }

    /** Whether the last pass repaired the packet guard after another program had changed it. */
    public boolean filterRepaired() {
        return protections.stream().anyMatch(Protection::repaired);
    }

    /** See {@link Protection#relaysFor}. */
    public boolean relaysFor(Peer peer) {
        return peer.subnets().stream()
                .anyMatch(subnet -> protections.stream().anyMatch(one -> one.relaysFor(subnet.tunnelAddress())));
    }

    /** Runs one pass without knowledge of paths. It deletes no links of carriers. */
    public ReconcileResult reconcile(Function<Dump, PeerView> admit, Predicate<Prefix> mayDelete)
            throws KernelException {
        return reconcile(admit, mayDelete, PathFacts.NONE, OptionalLong.empty());
    }

    /**
     * Runs one pass.
     *
     * @param admit selects the peers to route to, given this host's addresses and links
     * @param mayDelete which of our routes may be deleted if no peer wants them
     * @param now a monotonic time in nanoseconds; empty to keep unused links
     * @throws KernelException if the kernel could not be read or changed at all; the next pass can continue
     */
    public ReconcileResult reconcile(
            Function<Dump, PeerView> admit, Predicate<Prefix> mayDelete, PathFacts facts, OptionalLong now)
            throws KernelException {
        Dump dump = dump();
        List<Change> applied = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        ensure(dump);
        if (configureLinks(dump, applied, failures)) {
            dump = dump();
            // The guard must also cover links that have just come up.
            ensure(dump);
        }
        PeerView view = admit.apply(dump);
        Plan plan = Plan.of(
                carriers,
                settings,
                facts,
                view,
                dump,
                UnreachableRoutes.withPlaceholders(unreachable.desired(dump, view), dump, view));
        List<Change> spare = addUnreachable(dump, plan, applied, failures);
        int tunnelMtu = dump.link(settings.tunnel()).map(Link::mtu).orElse(0);
        boolean up = tunnelUp;
        if (up) {
            for (Protection protection : protections) {
                protection.widen(plan);
            }
            dump = configureDevices(dump, plan, tunnelMtu, applied, failures);
            List<Change> wireGuard = WireGuardPlan.configure(
                    dump, plan, now.isEmpty() ? Set.of() : stuckPeers.due(dump, plan, facts, now.getAsLong()));
            apply(wireGuard, applied, failures);
            dump = wireGuard.isEmpty() ? dump : dump();
        }
        List<Hop> chosen = plan.hops(carriers, settings, facts, dump);
        // Those who compare this pass with the last one then need not read every hop.
        hops = chosen.equals(hops) ? hops : chosen;
        // Never back to plain routes in the same run: a mesh near the limit would rewrite all its routes repeatedly.
        largeMesh |= view.peers().size() > maxPlainPeers;
        Table desired = DesiredTable.of(hops, dump, largeMesh && dump.nexthopObjects());
        if (up) {
            apply(RouteDiff.between(dump.table(), desired, mayDelete), applied, failures);
            List<Route> remaining = remaining(dump.table(), desired, applied, failures);
            WireGuardPlan.Deletions unused = WireGuardPlan.delete(dump, plan, remaining);
            apply(unused.now(), applied, failures);
            List<Change> deletions = now.isEmpty()
                    ? List.of()
                    : devicePlan.delete(
                            dump,
                            plan.devices().keySet(),
                            remaining,
                            unused.later(),
                            DevicePlan.PeerUse.of(dump, view.peers(), facts, carriers),
                            now.getAsLong());
            apply(deletions, applied, failures);
            plan = (deletions.isEmpty() ? plan : plan.over(dump(), carriers)).keeping(remaining);
            narrow(plan);
        }
        apply(spare, applied, failures);
        int workloadMtu = tunnelMtu == 0 ? 0 : carriers.smallestMtu(tunnelMtu);
        if (view.absent().isEmpty()) {
            return new ReconcileResult(view, plan, dump, desired, applied, failures, up, hops, workloadMtu);
        }
        // Probes, status and metrics are about peers only.
        Set<NodeName> absent = view.absent().stream().map(Peer::name).collect(Collectors.toSet());
        List<Hop> ofPeers =
                hops.stream().filter(hop -> !absent.contains(hop.peer().name())).toList();
        return new ReconcileResult(
                view, plan.without(absent), dump, desired, applied, failures, up, ofPeers, workloadMtu);
    }

    /** Returns the deletions. They come last, so that no packet follows the default route before its own route is there. */
    private List<Change> addUnreachable(Dump dump, Plan plan, List<Change> applied, List<Failure> failures)
            throws KernelException {
        Map<Boolean, List<Change>> changes = Stream.concat(
                        UnreachableRoutes.changes(dump, plan.unreachable()).stream(),
                        UnreachableRoutes.changesOfSinks(dump, tunnelUp ? unreachable.sinks() : Set.of()).stream())
                .collect(Collectors.partitioningBy(
                        change -> change instanceof Change.SetUnreachable route && route.present()));
        apply(changes.getOrDefault(true, List.of()), applied, failures);
        failures.removeIf(UnreachableRoutes::isHarmless);
        return changes.getOrDefault(false, List.of());
    }

    private void ensure(Dump dump) throws KernelException {
        for (Protection protection : protections) {
            protection.follow(dump);
            protection.ensure(Plan.EMPTY.keeping(dump.table().all()));
        }
    }

    private void narrow(Plan plan) throws KernelException {
        for (int i = protections.size() - 1; i >= 0; i--) {
            protections.get(i).narrow(plan);
        }
    }

    /** Creates the links of carriers, then configures those that exist. Returns the kernel's state after that. */
    private Dump configureDevices(Dump before, Plan wanted, int tunnelMtu, List<Change> applied, List<Failure> failures)
            throws KernelException {
        Dump dump = before;
        Set<Change> tried = new HashSet<>();
        while (true) {
            List<Change> plan = new ArrayList<>(DevicePlan.create(dump, wanted.devices(), settings, tunnelMtu));
            plan.removeAll(tried);
            if (!tried.addAll(plan)) {
                return dump;
            }
            apply(plan, applied, failures);
            dump = dump();
        }
    }

    private Dump dump() throws KernelException {
        Dump dump = kernel.dump();
        tunnelUp = dump.link(settings.tunnel())
                .filter(link -> link.up() && settings.tunnelAddresses().stream().allMatch(link::has))
                .isPresent();
        return dump;
    }

    /** Whether the tunnel was up with its address when the kernel was last read, even if that pass failed later. */
    public boolean tunnelUp() {
        return tunnelUp;
    }

    /** Configures the tunnel and the bridge; false if there was nothing to change. */
    private boolean configureLinks(Dump dump, List<Change> applied, List<Failure> failures) throws KernelException {
        List<Change> plan = new ArrayList<>(LinkPlan.between(dump, settings));
        carriers.header()
                .filter(header -> dump.link(settings.tunnel())
                        .map(link -> link.kind().equals("ipip")
                                && !link.tunnel().header().equals(header))
                        .orElse(true))
                .ifPresent(header -> plan.add(new Change.SetHeader(settings.tunnel(), header)));
        if (carriers.list().stream().anyMatch(carrier -> carrier.needsTrial() && !carrier.isFallback())
                && dump.link(settings.tunnel())
                        .filter(link ->
                                link.kind().equals("ipip") && !link.tunnel().loose())
                        .isPresent()) {
            plan.add(new Change.SetLooseFilter(settings.tunnel()));
        }
        int up = plan.indexOf(new Change.SetUp(settings.tunnel()));
        if (up > 0) {
            // A new tunnel must be filtered before it is up.
            apply(plan.subList(0, up), applied, failures);
            ensure(dump);
        }
        apply(plan.subList(Math.max(up, 0), plan.size()), applied, failures);
        return !plan.isEmpty();
    }

    /**
     * Removes our routes, our nexthop objects, the carriers' links and the tunnel's address, for {@code onlink leave}. The address stays if
     * another program added it or has routes that depend on it. Tunnel and bridge stay, because other programs may use them,
     * and so does the bridge's address: it is the default gateway of the workloads.
     *
     * @return the refused changes
     */
    public List<Failure> withdraw() throws KernelException {
        Dump dump = kernel.dump();
        List<Change> changes = new ArrayList<>(RouteDiff.between(dump.table(), Table.EMPTY, dst -> true));
        changes.addAll(DevicePlan.deleteAll(dump));
        dump.link(settings.tunnel())
                .map(Link::ownAddresses)
                .orElse(List.of())
                .forEach(address -> changes.add(new Change.DeleteAddress(settings.tunnel(), address)));
        // Last, because the kernel answers the peers' probes as long as it has links and address.
        changes.addAll(UnreachableRoutes.deleteAll(dump));
        List<Change> applied = new ArrayList<>();
        List<Failure> failures = new ArrayList<>();
        apply(changes, applied, failures);
        Plan plan = Plan.EMPTY.over(dump, carriers).keeping(remaining(dump.table(), Table.EMPTY, applied, failures));
        for (Protection protection : protections) {
            protection.ensure(plan);
        }
        narrow(plan);
        return failures;
    }

    /** Our routes that are still in the kernel although they are not desired. */
    private static List<Route> remaining(Table before, Table desired, List<Change> applied, List<Failure> failures) {
        Set<Route> deleted = new HashSet<>();
        applied.forEach(change -> {
            if (change instanceof Change.DeleteRoute delete) {
                deleted.add(delete.route());
            }
        });
        // After a failure an old route may still be there in place of the desired one.
        List<Route> others = new ArrayList<>(failures.isEmpty() ? desired.besides(before.routes()) : before.routes());
        others.addAll(failures.isEmpty() ? desired.besides(before.standby()) : before.standby());
        others.removeAll(deleted);
        // The routes for the sources of trials have destinations of their own.
        others.removeAll(failures.isEmpty() ? new HashSet<>(desired.standby()) : Set.of());
        return others;
    }

    private void apply(List<Change> changes, List<Change> applied, List<Failure> failures) throws KernelException {
        if (changes.isEmpty()) {
            return;
        }
        List<Failure> refused = kernel.apply(changes);
        failures.addAll(refused);
        if (refused.isEmpty()) {
            applied.addAll(changes);
            return;
        }
        Set<Change> refusedChanges = new HashSet<>();
        refused.forEach(failure -> refusedChanges.add(failure.change()));
        changes.stream().filter(change -> !refusedChanges.contains(change)).forEach(applied::add);
    }
}
