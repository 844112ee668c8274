package io.onlink.feature.guard;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardReadings;
import io.onlink.feature.guard.rules.GuardReconciler;
import io.onlink.feature.guard.rules.GuardedHost;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packet guard: the filter that decides which tunnel packets may enter. Chooses its back end (nftables or tc) at the
 * start. The filter stays in the kernel when the agent ends. Any thread.
 */
public final class PacketGuard implements Subsystem, GuardReadings {
    /** Sources of dropped packets that the status explains. */
    private static final int MAX_SOURCES = 32;

    private static final Logger LOG = LoggerFactory.getLogger(PacketGuard.class);

    private final List<GuardBackend> others;
    private final Config config;
    private final @Nullable Guard guard;
    private final @Nullable GuardReconciler reconciler;
    private final @Nullable SourceCheck sources;
    private final @Nullable GuardMetrics counters;

    /** The counters were last read on the loop's thread after this many repairs. */
    private long countedRepairs = -1;

    private Runnable changed = () -> {};
    private Guard.Watch watch = () -> {};
    private volatile Plan plan = Plan.EMPTY;

    private PacketGuard(
            @Nullable Guard guard,
            @Nullable GuardReconciler reconciler,
            List<Prefix> subnets,
            List<GuardBackend> others,
            Config config) {
        this.guard = guard;
        this.reconciler = reconciler;
        this.sources = guard == null ? null : new SourceCheck(guard, config, subnets);
        this.counters = guard == null
                ? null
                : new GuardMetrics(guard, config.carriers().direct() == CarrierSettings.Direct.AUTO);
        this.others = List.copyOf(others);
        this.config = config;
    }

    /**
     * Chooses the back end. Writes nothing yet.
     *
     * @throws ExitException if the kernel does not support the configured back end
     */
    public static PacketGuard choose(Config config, List<Prefix> subnets, History history) throws ExitException {
        return choose(config, subnets, GuardBackend.ALL, history);
    }

    static PacketGuard choose(Config config, List<Prefix> subnets, List<GuardBackend> backEnds, History history)
            throws ExitException {
        if (config.guard() == Config.PacketGuard.OFF) {
            LOG.warn(
                    "the packet guard is off: any host that can reach this one can send IPIP packets into the overlay");
            return new PacketGuard(null, null, subnets, backEnds, config);
        }
        Guard guard = open(config.guard().name().toLowerCase(Locale.ROOT), config.tunnel(), backEnds);
        String backend = guard.backend();
        LOG.info("the packet guard uses {}", backend);
        List<GuardBackend> others =
                backEnds.stream().filter(one -> !one.name().equals(backend)).toList();
        GuardReconciler reconciler = new GuardReconciler(
                guard,
                Stream.concat(subnets.stream(), config.lans().stream()).toList(),
                found -> repaired(backend, found, history));
        return new PacketGuard(guard, reconciler, subnets, others, config);
    }

    private static void repaired(String backend, InstalledGuard.Standing found, History history) {
        String what = switch (found) {
            case ABSENT -> "removed the packet guard";
            case ALTERED -> "changed the packet guard";
            case INTACT -> "added hosts to the packet guard";
        };
        String text = "another program " + what + "; restored it (" + backend + ")";
        LOG.warn("{}", text);
        history.add(HistoryEvent.What.GUARD_REPAIRED, "", text, Map.of("backend", backend));
    }

    private static Guard open(String setting, String tunnel, List<GuardBackend> backEnds) throws ExitException {
        List<String> problems = new ArrayList<>();
        for (GuardBackend backEnd : backEnds) {
            if (!setting.equals("auto") && !setting.equals(backEnd.name())) {
                continue;
            }
            try {
                return backEnd.probed(tunnel);
            } catch (KernelException e) {
                if (ExitException.statusOf(e.errno()) == ExitException.NO_PERMISSION) {
                    throw new ExitException(ExitException.NO_PERMISSION, e.text());
                }
                problems.add(backEnd.name() + ": " + e.text());
            }
        }
        String modules = setting.equals("tc") ? "-a sch_ingress cls_u32 act_gact" : "nf_tables";
        throw ExitException.unavailable(
                "this kernel cannot filter tunnel packets (" + String.join("; ", problems) + "); run 'modprobe "
                        + modules
                        + "' and load any module named above, or use --guard off if your own firewall filters IPIP");
    }

    /** Adapts the rules to this host. Call it before the first pass. */
    public void fitTo(List<Prefix> subnets, Dump dump) {
        if (guard != null) {
            guard.fitTo(new GuardedHost(
                    Family.IPV4.among(subnets).stream().findFirst(),
                    config.bridge().filter(any -> config.masquerade()),
                    dump.link(config.tunnel())
                            .filter(link -> !link.kind().equals("ipip"))
                            .isPresent()));
        }
    }

    /** Sets what is called when another program changes the filter. Before {@link #start}. */
    public void onChange(Runnable callback) {
        changed = callback;
    }

    @Override
    public void start(Messenger messenger, Membership membership) throws KernelException {
        replaceOthers();
        if (guard != null) {
            watch = guard.watch(changed);
        }
    }

    @Override
    public void afterPass(PassReport report) {
        plan = report.result() == null ? plan : report.result().plan();
        if (counters != null
                && reconciler != null
                && countedRepairs != reconciler.state().repairs()) {
            countedRepairs = reconciler.state().repairs();
            try {
                // The totals begin with the first reading of a table, so that reading must not wait for a scrape.
                counters.measure(new Readings(), hasPeerSeries());
            } catch (KernelException e) {
                LOG.debug("cannot read the counters of the packet guard: {}", e.text());
            }
        }
    }

    private boolean hasPeerSeries() {
        return plan.peers().size() <= config.metricsPeerSeries();
    }

    /** Removes filters that previous runs made with other back ends. Call it when this run's filter is in place. */
    void replaceOthers() {
        for (GuardBackend other : others) {
            try {
                if (other.remove(config.tunnel())) {
                    LOG.info("removed the previous run's packet guard ({})", other.name());
                }
            } catch (KernelException e) {
                LOG.warn("cannot remove the previous run's packet guard ({}): {}", other.name(), e.text());
            }
        }
    }

    /** Whether carriers other than plain IPIP may be used: the back end checks them, or the guard is off. */
    public boolean coversCarriers() {
        return guard == null || guard.coversCarriers();
    }

    /** Updates the filter in step with the routes. */
    public List<Protection> protections() {
        return reconciler == null || sources == null ? List.of() : List.of(reconciler, sources);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        boolean active = reconciler == null || reconciler.state().installed();
        to.fact("filter", guard == null ? "off" : guard.backend() + (active ? "" : ", not active (see the log)"));
        Optional.ofNullable(sources).flatMap(SourceCheck::problem).ifPresent(to::problem);
        boolean tc = guard != null && !guard.coversCarriers();
        if (tc && plan.peers().stream().anyMatch(one -> one.peer().wantsEsp())) {
            to.problem(Code.ENCRYPT
                    .note("tc cannot see into ESP, so encrypted peers are not limited to their own subnets")
                    .run("run", "onlink set guard=nftables"));
        }
        if ((tc || guard == null)
                && plan.peers().stream().anyMatch(one -> one.peer().requiresEncryption())) {
            to.problem(Code.ENCRYPT
                    .note("packets from the peers' subnets that arrive without a tunnel are not dropped")
                    .run("run", "onlink set guard=nftables"));
        }
        if (to.wantsDrops()) {
            drops(droppedSources(), plan, !config.lans().isEmpty(), config.masquerade(), config.overlay())
                    .forEach(to::problem);
        }
    }

    /** One problem for each sender of packets that were dropped in the last minute, and still would be. */
    static Collection<Problem> drops(
            Set<DroppedSource> dropped, Plan plan, boolean gateway, boolean masquerades, List<Prefix> overlay) {
        Map<Ipv4, Problem> problems = new TreeMap<>();
        for (DroppedSource source : dropped.stream().limit(MAX_SOURCES).toList()) {
            Optional<NodeName> sender = peer(plan, to -> to.endpoints().contains(source.outer()));
            Optional<NodeName> owner = peer(
                    plan, to -> to.peer().destinations().stream().anyMatch(subnet -> subnet.contains(source.inner())));
            String drops = "the packet guard drops packets from "
                    + sender.map(NodeName::text).orElse(source.outer().toString());
            if (sender.isEmpty()) {
                // Anybody can send these, and a peer that has moved may have.
                String claims = owner.map(name -> "; their inner source " + source.inner() + " belongs to " + name)
                        .orElse("");
                problems.put(source.outer(), Code.GUARD_DROPS.note(drops + ", which is no peer's node IP" + claims));
            } else if (gateway && source.inner().equals(source.outer())) {
                // Each join from inside the LAN causes these, until the peer knows the new host.
                problems.putIfAbsent(
                        source.outer(),
                        Code.GUARD_DROPS
                                .note(
                                        drops
                                                + " that have its node IP as their source, such as its answers to a machine in this host's LAN")
                                .about(sender.get())
                                .advise("machines in the LAN must use the mesh address of " + sender.get()));
            } else if (!masquerades && source.inner().equals(source.outer())) {
                problems.put(
                        source.outer(),
                        Code.GUARD_DROPS
                                .error(drops
                                        + " that have its node IP as their source, such as its replies to a workload"
                                        + " of this host")
                                .about(sender.get())
                                .run(
                                        "let workloads use the mesh address of " + sender.get() + ", or run",
                                        "onlink set masquerade=true"));
            } else if (owner.isPresent() && !sender.equals(owner) && (gateway || isInLan(source.inner(), plan))) {
                problems.putIfAbsent(
                        source.outer(),
                        Code.GUARD_DROPS
                                .note(drops + " whose source " + source.inner() + " belongs to " + owner.get()
                                        + "; a former gateway sends such packets for a moment when a LAN moves")
                                .about(sender.get()));
            } else if (!sender.equals(owner)) {
                boolean ofMesh = owner.isPresent() || overlay.stream().anyMatch(one -> one.contains(source.inner()));
                Problem problem = Code.GUARD_DROPS
                        .error(drops + (ofMesh ? " (" + source.outer() + ")" : "") + ": their source " + source.inner()
                                + " is in none of its subnets")
                        .about(sender.get());
                problems.put(
                        source.outer(),
                        problem.advise(
                                ofMesh
                                        ? "'onlink explain " + source.inner() + "' on " + sender.get()
                                                + " shows whether the source is on that host"
                                        : "on " + sender.get()
                                                + ", offer that network with the setting lan,"
                                                + " or masquerade these packets"));
            }
        }
        return problems.values();
    }

    private static boolean isInLan(Ipv4 address, Plan plan) {
        return peer(plan, to -> to.peer().lanRoutes().stream().anyMatch(lan -> lan.contains(address)))
                .isPresent();
    }

    private static Optional<NodeName> peer(Plan plan, Predicate<Plan.Candidates> which) {
        return plan.peers().stream().filter(which).map(to -> to.peer().name()).findFirst();
    }

    /** Reads the kernel's counters last, so that a failure there does not hide a missing guard. */
    @Override
    public void measure(Readings to) throws KernelException {
        if (guard == null || reconciler == null || counters == null) {
            return;
        }
        GuardReconciler.State state = reconciler.state();
        to.set(Metric.GUARD_ACTIVE, state.installed() ? 1 : 0, guard.backend());
        to.set(Metric.GUARD_REPAIRS, (double) state.repairs());
        counters.measure(to, to.perPeer() || hasPeerSeries());
    }

    @Override
    public Map<Ipv4, GuardCounts.Traffic> traffic() {
        try {
            return guard == null ? Map.of() : guard.counts(true).peers();
        } catch (KernelException e) {
            LOG.debug("cannot read the traffic of the peers: {}", e.text());
            return Map.of();
        }
    }

    @Override
    public Set<DroppedSource> droppedSources() {
        try {
            return guard == null ? Set.of() : guard.droppedSources();
        } catch (KernelException e) {
            LOG.debug("cannot read the sources of dropped packets: {}", e.text());
            return Set.of();
        }
    }

    @Override
    public void close() {
        watch.close();
        if (guard != null) {
            guard.close();
        }
    }
}
