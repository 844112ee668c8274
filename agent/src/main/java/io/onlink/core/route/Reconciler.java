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

/**
 * The reconciler configures the kernel's links and routes, so that this host routes to all its peers.
 *
 * <p>The reconciler keeps no list of what it has installed. Each pass (one call of {@link #reconcile}) reads the whole
 * state from the kernel, computes the desired state, and applies the difference. So the same code adds a new peer,
 * repairs a deleted route, and continues after a crash. The usual mistake is to write to the kernel when an event
 * arrives: that change is lost if the write fails, or if another program undoes it.
 *
 * <p>The order of the steps in {@link #reconcile} protects the traffic. Each {@link Protection} covers a peer before
 * the route to that peer exists, and until that route is gone. A route of type "unreachable" for a peer's subnet is
 * added before the route to the peer and deleted after it, so that no packet for that subnet follows the default route.
 *
 * <p>Only the loop's thread uses this class.
 */
public final class Reconciler {
    /** With more peers than this, routes use nexthop objects, which make changes faster. */
    public static final int MAX_PLAIN_PEERS = 1000;

    private final Kernel kernel;
    private final TunnelSettings settings;
    private final int maxPlainPeers;
    private final List<Protection> protections;
    private final DevicePlan devicePlan = new DevicePlan();
    private final StuckPeers stuckPeers = new StuckPeers();
    private Carriers carriers = Carriers.PLAIN;
    private UnreachableRoutes unreachable = UnreachableRoutes.NONE;

    /** True once the mesh has had enough peers for routes to use nexthop objects. It stays true if the mesh shrinks. */
    private boolean largeMesh;

    private boolean tunnelUp;
    private List<Hop> hops = List.of();

    /**
     * Creates a reconciler, which changes nothing until {@link #reconcile} is called.
     *
     * @param maxPlainPeers with more peers than this, routes use nexthop objects if the kernel supports them
     */
    public Reconciler(Kernel kernel, TunnelSettings settings, int maxPlainPeers, List<Protection> protections) {
        this.kernel = kernel;
        this.settings = settings;
        this.maxPlainPeers = maxPlainPeers;
        this.protections = List.copyOf(protections);
    }

    /** Sets the carriers that routes may use; the default is plain IPIP only. Call it before the first pass. */
    public Reconciler with(Carriers others) {
        carriers = others;
        return this;
    }

    /** Makes the reconciler maintain these routes of type "unreachable" too. Call it before the first pass. */
    public Reconciler with(UnreachableRoutes routes) {
        unreachable = routes;
        return this;
    }

    /**
     * Tells the reconciler which hosts have stopped being peers, before the next pass removes their routes. If a host
     * is no longer trusted, the links to it are deleted without the delay that applies to other unused links.
     */
    public void departed(Map<NodeName, Departure> hosts) {
        if (hosts.values().stream().anyMatch(Departure::isExpulsion)) {
            for (Hop hop : hops) {
                Departure why = hosts.get(hop.peer().name());
                if (why != null && why.isExpulsion()) {
                    devicePlan.expelled(hop.peer().nodeIp());
                }
            }
        }
    }

    /**
     * Returns when the next pass is due, in monotonic nanoseconds, to delete unused links, to close unused UDP ports,
     * or to re-create WireGuard peers that do not answer.
     */
    public OptionalLong dueAt() {
        return LongStream.concat(devicePlan.dueAt().stream(), stuckPeers.deadlines())
                .reduce((a, b) -> a - b < 0 ? a : b);
    }

    /** Returns whether the last pass restored a {@link Protection} that another program had changed. */
    public boolean filterRepaired() {
        return protections.stream().anyMatch(Protection::repaired);
    }

    /** Returns whether this host forwards packets between this peer and another member. */
    public boolean forwardsFor(Peer peer) {
        return peer.subnets().stream()
                .anyMatch(subnet -> protections.stream().anyMatch(one -> one.forwardsFor(subnet.tunnelAddress())));
    }

    /**
     * Returns whether the IPIP tunnel was up and had its addresses when the kernel's state was last read, even if that
     * pass failed afterwards.
     */
    public boolean tunnelUp() {
        return tunnelUp;
    }

    /** Runs one pass as the overload does, but without facts about paths, and without deleting unused tunnel links. */
    public ReconcileResult reconcile(Function<Dump, PeerView> admit, Predicate<Prefix> mayDelete)
            throws KernelException {
        return reconcile(admit, mayDelete, PathFacts.NONE, OptionalLong.empty());
    }

    /**
     * Reads the kernel's links and routes once, and changes them so that this host routes to its peers.
     *
     * @param admit selects the peers to route to, given this host's addresses and links
     * @param mayDelete says which of Onlink's routes may be deleted if no peer needs them
     * @param facts what is known about the paths to the peers, such as probe results and MTUs
     * @param now the current monotonic time in nanoseconds, used to delete a tunnel link only after no route has needed
     *     it for a while; if empty, no such link is deleted
     * @throws KernelException if the kernel could not be read or changed at all; the next call can continue
     */
    public ReconcileResult reconcile(
            Function<Dump, PeerView> admit, Predicate<Prefix> mayDelete, PathFacts facts, OptionalLong now)
            throws KernelException {
        Pass pass = new Pass(facts, now);
        pass.bringUpLinks();
        pass.planFor(admit);
        List<Change> spareUnreachable = pass.addUnreachableRoutes();
        if (pass.canRoute) {
            pass.protectPeers();
            pass.prepareCarriers();
        }
        Table desired = pass.chooseRoutes();
        if (pass.canRoute) {
            List<Route> leftOver = pass.writeRoutes(desired, mayDelete);
            pass.deleteUnusedCarriers(leftOver);
            pass.unprotectFormerPeers(leftOver);
        }
        pass.apply(spareUnreachable);
        return pass.result(desired);
    }

    /**
     * Removes Onlink's routes, nexthop objects and additional tunnel links, and the IPIP tunnel's address, for {@code
     * onlink leave}. That address stays if another program added it, or has routes that depend on it. The IPIP tunnel
     * and the bridge stay, because other programs may use them. The bridge's address stays too: it is the default
     * gateway of the local containers and VMs.
     *
     * @return the changes that the kernel has refused
     */
    public List<Failure> withdraw() throws KernelException {
        Pass pass = new Pass(PathFacts.NONE, OptionalLong.empty());
        Dump dump = pass.dump;
        List<Change> changes = new ArrayList<>(RouteDiff.between(dump.table(), Table.EMPTY, route -> true));
        changes.addAll(DevicePlan.deleteAll(dump));
        dump.link(settings.tunnel())
                .map(Link::ownAddresses)
                .orElse(List.of())
                .forEach(address -> changes.add(new Change.DeleteAddress(settings.tunnel(), address)));
        // The "unreachable" routes are deleted last. The kernel answers the peers' probes as long as it has the tunnel
        // links and the tunnel's address, and those answers must not follow the default route.
        changes.addAll(unreachable.changesAtLeave(dump));
        pass.apply(changes);
        List<Route> leftOver = pass.leftOver(Table.EMPTY);
        pass.plan = Plan.EMPTY.over(dump, carriers);
        for (Protection protection : protections) {
            protection.ensure(pass.plan.keeping(leftOver));
        }
        pass.unprotectFormerPeers(leftOver);
        return pass.failures;
    }

    /** Returns whether {@link #withdraw} leaves the routes of type "unreachable" in place. */
    public boolean keepsUnreachable() {
        return unreachable.outlastLeave();
    }

    private Dump readKernel() throws KernelException {
        Dump dump = kernel.dump();
        tunnelUp = dump.link(settings.tunnel())
                .filter(link -> link.up() && settings.tunnelAddresses().stream().allMatch(link::has))
                .isPresent();
        return dump;
    }

    /** One call of {@link Reconciler#reconcile}. The methods are its steps, and the fields hold their results. */
    private final class Pass {
        private final PathFacts facts;
        private final OptionalLong now;
        private final List<Change> applied = new ArrayList<>();
        private final List<Failure> failures = new ArrayList<>();

        /** The kernel's links and routes as last read. They are read again after links have changed. */
        private Dump dump = readKernel();

        private PeerView view = PeerView.EMPTY;
        private Plan plan = Plan.EMPTY;
        private int tunnelMtu;
        private boolean canRoute;

        Pass(PathFacts facts, OptionalLong now) throws KernelException {
            this.facts = facts;
            this.now = now;
        }

        /**
         * Configures the IPIP tunnel and the bridge for local containers and VMs. A new tunnel gets its packet filter
         * before its link state is set to up.
         */
        void bringUpLinks() throws KernelException {
            restoreProtections();
            List<Change> changes = linkChanges();
            int up = Math.max(0, changes.indexOf(new Change.SetUp(settings.tunnel())));
            if (up > 0) {
                apply(changes.subList(0, up));
                restoreProtections();
            }
            if (!changes.isEmpty()) {
                apply(changes.subList(up, changes.size()));
                dump = readKernel();
                restoreProtections();
            }
            tunnelMtu = dump.link(settings.tunnel()).map(Link::mtu).orElse(0);
            canRoute = tunnelUp;
        }

        private void restoreProtections() throws KernelException {
            for (Protection protection : protections) {
                protection.follow(dump);
                protection.ensure(Plan.EMPTY.keeping(dump.table().all()));
            }
        }

        private List<Change> linkChanges() {
            List<Change> changes = new ArrayList<>(LinkPlan.between(dump, settings));
            Link tunnel = dump.link(settings.tunnel()).orElse(null);
            var header = carriers.header().orElse(null);
            if (tunnel != null && !tunnel.kind().equals("ipip")) {
                return changes;
            }
            if (header != null && (tunnel == null || !tunnel.tunnel().header().equals(header))) {
                changes.add(new Change.SetHeader(settings.tunnel(), header));
            }
            boolean hasTrials = carriers.list().stream().anyMatch(one -> one.needsTrial() && !one.isFallback());
            if (hasTrials && tunnel != null && !tunnel.tunnel().loose()) {
                changes.add(new Change.SetLooseFilter(settings.tunnel()));
            }
            return changes;
        }

        void planFor(Function<Dump, PeerView> admit) {
            view = admit.apply(dump);
            Set<Prefix> blocked = UnreachableRoutes.withPlaceholders(unreachable.desired(dump, view), dump, view);
            plan = Plan.of(carriers, settings, facts, view, dump, blocked);
        }

        /**
         * Adds missing "unreachable" routes. Returns the deletions of obsolete ones, which the caller must apply after
         * it has written the routes to the peers.
         */
        List<Change> addUnreachableRoutes() throws KernelException {
            Map<Boolean, List<Change>> changes = Stream.concat(
                            UnreachableRoutes.changes(dump, plan.unreachable()).stream(),
                            UnreachableRoutes.changesOfSinks(dump, canRoute ? unreachable.sinks() : Set.of()).stream())
                    .collect(Collectors.partitioningBy(
                            change -> change instanceof Change.SetUnreachable route && route.present()));
            apply(changes.getOrDefault(true, List.of()));
            failures.removeIf(UnreachableRoutes::isHarmless);
            return changes.getOrDefault(false, List.of());
        }

        void protectPeers() throws KernelException {
            for (Protection protection : protections) {
                protection.widen(plan);
            }
        }

        /** Creates and configures the carriers' links that the plan needs, and then the peers of WireGuard links. */
        void prepareCarriers() throws KernelException {
            // A link can be configured only when it exists, so each iteration computes the missing changes again. No
            // change is tried twice.
            Set<Change> tried = new HashSet<>();
            List<Change> changes;
            do {
                changes = new ArrayList<>(DevicePlan.create(dump, plan.devices(), settings, tunnelMtu));
                changes.removeAll(tried);
                tried.addAll(changes);
                applyAndRead(changes);
            } while (!changes.isEmpty());
            applyAndRead(WireGuardPlan.configure(
                    dump, plan, now.isEmpty() ? Set.of() : stuckPeers.due(dump, plan, facts, now.getAsLong())));
        }

        Table chooseRoutes() {
            List<Hop> chosen = plan.hops(carriers, settings, facts, dump);
            // If the hops are unchanged, the old list object is kept, so that readers of the ReconcileResult can detect
            // a change by comparing references.
            hops = chosen.equals(hops) ? hops : chosen;
            // largeMesh is never reset. Otherwise, a mesh with about maxPlainPeers peers would switch all its routes
            // between plain routes and nexthop objects whenever a host joins or leaves.
            largeMesh |= view.peers().size() > maxPlainPeers;
            return DesiredTable.of(hops, dump, largeMesh && dump.nexthopObjects());
        }

        /** Adds, replaces and deletes routes. Returns Onlink's routes that stay although they are not desired. */
        List<Route> writeRoutes(Table desired, Predicate<Prefix> mayDelete) throws KernelException {
            Predicate<Route> leaks = route -> protections.stream().anyMatch(one -> one.cannotCover(route));
            apply(RouteDiff.between(dump.table(), desired, route -> mayDelete.test(route.dst()) || leaks.test(route)));
            return leftOver(desired);
        }

        List<Route> leftOver(Table desired) {
            Table before = dump.table();
            List<Route> routes = new ArrayList<>();
            if (failures.isEmpty()) {
                routes.addAll(desired.besides(before.routes()));
                routes.addAll(desired.besides(before.standby()));
                // besides() returns each route whose destination has no desired non-standby route, so its result can
                // include standby routes that are still desired.
                routes.removeAll(new HashSet<>(desired.standby()));
            } else {
                // The kernel has refused a change, so any old route may still exist in place of the desired one.
                routes.addAll(before.routes());
                routes.addAll(before.standby());
            }
            Set<Route> deleted = new HashSet<>();
            for (Change change : applied) {
                if (change instanceof Change.DeleteRoute delete) {
                    deleted.add(delete.route());
                }
            }
            routes.removeAll(deleted);
            return routes;
        }

        void deleteUnusedCarriers(List<Route> leftOver) throws KernelException {
            WireGuardPlan.Deletions unused = WireGuardPlan.delete(dump, plan, leftOver);
            apply(unused.now());
            if (now.isEmpty()) {
                return;
            }
            DevicePlan.PeerUse use = DevicePlan.PeerUse.of(dump, view.peers(), facts);
            List<Change> deletions =
                    devicePlan.delete(dump, plan.devices().keySet(), leftOver, unused.later(), use, now.getAsLong());
            if (!deletions.isEmpty()) {
                apply(deletions);
                plan = plan.over(readKernel(), carriers);
            }
        }

        /** Removes each {@link Protection} from hosts that are not peers, unless a {@code leftOver} route needs it. */
        void unprotectFormerPeers(List<Route> leftOver) throws KernelException {
            plan = plan.keeping(leftOver);
            for (int i = protections.size() - 1; i >= 0; i--) {
                protections.get(i).narrow(plan);
            }
        }

        /**
         * Returns the outcome of this pass, for status, metrics and probes. Its hops and its {@link Plan} omit absent
         * hosts, which have a route only for liveness probes.
         */
        ReconcileResult result(Table desired) {
            int workloadMtu = tunnelMtu == 0 ? 0 : carriers.workloadMtu(tunnelMtu);
            if (view.absent().isEmpty()) {
                return new ReconcileResult(view, plan, dump, desired, applied, failures, canRoute, hops, workloadMtu);
            }
            Set<NodeName> absent = view.absent().stream().map(Peer::name).collect(Collectors.toSet());
            List<Hop> ofPeers = hops.stream()
                    .filter(hop -> !absent.contains(hop.peer().name()))
                    .toList();
            return new ReconcileResult(
                    view, plan.without(absent), dump, desired, applied, failures, canRoute, ofPeers, workloadMtu);
        }

        private void applyAndRead(List<Change> changes) throws KernelException {
            if (!changes.isEmpty()) {
                apply(changes);
                dump = readKernel();
            }
        }

        void apply(List<Change> changes) throws KernelException {
            if (changes.isEmpty()) {
                return;
            }
            List<Failure> refused = kernel.apply(changes);
            failures.addAll(refused);
            if (refused.isEmpty()) {
                applied.addAll(changes);
                return;
            }
            Set<Change> refusedChanges = refused.stream().map(Failure::change).collect(Collectors.toSet());
            changes.stream().filter(change -> !refusedChanges.contains(change)).forEach(applied::add);
        }
    }
}
