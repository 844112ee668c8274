package io.onlink.feature.fastpath;

import io.onlink.base.config.Config;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Job;
import io.onlink.base.thread.Resources;
import io.onlink.core.loop.PassReport;
import io.onlink.core.route.Protection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.guard.rules.GuardCounts.Traffic;
import io.onlink.linux.Offloads;
import io.onlink.linux.bpf.BpfFilters;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.LinkCounters;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Readings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This class runs the fast path of the setting {@code fast-path}. Once a second, it checks the links and hands busy
 * connections over. If anything fails, all packets take the normal path, and the status names the cause.
 *
 * <p>No lease may outlast a change of the routes, the packet guard, the access rules or the IPsec policies. So there
 * are no leases during a pass of the loop, and {@link #endLeases} follows each change of a policy.
 */
public final class FastPath implements Subsystem, Protection {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Path KERNEL_VERSION = Path.of("/proc/sys/kernel/version");
    private static final Logger LOG = LoggerFactory.getLogger(FastPath.class);

    private final Job job = new Job("onlink-fast-path", this::tick);
    private final FastTraffic counted;
    private final Resources resources = new Resources();
    private final ProblemLog problems;
    private final Ipv4 nodeIp;
    private final String tunnel;

    /** This field is null if the fast path cannot be used in this run. */
    private final @Nullable Parts parts;

    private volatile String uplink;
    private volatile Placement placement = Placement.blocked("");
    private volatile Plan plan = Plan.EMPTY;

    /** This is the plan for which the counters of former peers were last deleted. Only the job's thread uses it. */
    private Plan countedPlan = Plan.EMPTY;

    private boolean closed;

    private record Parts(Leases leases, NftTable rules, Attachments links, Handover handover) {}

    /**
     * Returns the fast path if the settings ask for it. Otherwise removes the programs of an earlier run.
     *
     * @param espLimitsOffload whether encryption has turned segmentation off, which does not concern fast packets
     */
    public static Optional<FastPath> of(
            Config config,
            Ipv4 nodeIp,
            PacketGuard guard,
            LinuxKernel linux,
            BooleanSupplier espLimitsOffload,
            History history)
            throws KernelException {
        if (!config.fastPath()) {
            removeEarlierRun();
            return Optional.empty();
        }
        return Optional.of(new FastPath(config, nodeIp, guard, linux.dump(), espLimitsOffload, history));
    }

    /** Loads the programs, and replaces those of an earlier run. Call it before the first pass of the loop. */
    public FastPath(
            Config config, Ipv4 nodeIp, PacketGuard guard, Dump dump, BooleanSupplier espLimitsOffload, History history)
            throws KernelException {
        this.counted = new FastTraffic(ProcFiles.counters().getOrDefault(config.tunnel(), LinkCounters.ZERO));
        this.nodeIp = nodeIp;
        this.tunnel = config.tunnel();
        this.problems = new ProblemLog(history);
        this.uplink = uplink(dump);
        this.parts = load(config, !guard.coversCarriers(), espLimitsOffload);
        if (parts == null || !updateLinks(parts)) {
            stopEarlierRun();
        }
    }

    /** After a crash, the programs of the earlier run could give leases for some more seconds. */
    private static void stopEarlierRun() {
        try (BpfFilters filters = new BpfFilters()) {
            filters.detachIngress();
        } catch (KernelException e) {
            LOG.warn("{}", e.text());
        }
    }

    private @Nullable Parts load(Config config, boolean guardedByTc, BooleanSupplier espLimitsOffload) {
        String release = System.getProperty("os.version", "");
        Optional<Problem> obstacle = FastPathObstacles.find(config, guardedByTc, release, kernelVersion());
        if (obstacle.isPresent()) {
            problems.update(List.of(obstacle.get()));
            return null;
        }
        try {
            String bridge = config.bridge().orElseThrow();
            Leases leases = resources.add(new Leases());
            NftTable rules = LeaseRules.of(config.tunnel(), bridge);
            LeaseRules.probe(rules);
            return new Parts(
                    leases,
                    rules,
                    resources.add(new Attachments(
                            leases,
                            tunnel,
                            bridge,
                            nic -> FastPathObstacles.ofLinks(
                                    config,
                                    nic,
                                    release,
                                    offload -> offload.isOff(tunnel)
                                            && !(offload == Offloads.SEGMENTATION
                                                    && espLimitsOffload.getAsBoolean())))),
                    resources.add(new Handover()));
        } catch (KernelException e) {
            release();
            problems.update(List.of(FastPathObstacles.refused(e)));
            return null;
        }
    }

    private static String kernelVersion() {
        try {
            return Files.readString(KERNEL_VERSION);
        } catch (IOException e) {
            return "";
        }
    }

    private String uplink(Dump dump) {
        return dump.links().stream()
                .filter(link -> link.addresses().stream()
                        .anyMatch(address -> address.ip().equals(nodeIp)))
                .map(Link::name)
                .findFirst()
                .orElse("");
    }

    /** Removes the programs from all links, and returns whether there were any. */
    public static boolean remove() throws KernelException {
        try (BpfFilters filters = new BpfFilters()) {
            return filters.detachAll();
        }
    }

    /** Removes the programs of an earlier run. A failure is only logged, because their leases end by themselves. */
    private static void removeEarlierRun() {
        try {
            if (remove()) {
                LOG.info("removed the programs of the fast path");
            }
        } catch (KernelException e) {
            LOG.warn(
                    "cannot remove the programs of the fast path: {}; run 'onlink cleanup' while the agent is stopped",
                    e.text());
        }
    }

    /** Returns the rules that the table of the masquerading must also have. */
    public NftTable rules() {
        return parts == null ? NftTable.EMPTY : parts.rules;
    }

    /** A pass begins. This must be its first protection. */
    @Override
    public void ensure(Plan installed) throws KernelException {
        if (parts != null) {
            parts.leases.suspend();
        }
    }

    @Override
    public void afterPass(PassReport report) {
        if (parts == null) {
            return;
        }
        ReconcileResult result = report.result();
        if (result != null) {
            uplink = uplink(result.dump());
            plan = result.plan();
        }
        try {
            parts.leases.resume();
        } catch (KernelException e) {
            LOG.warn("{}", e.text());
        }
        job.runWithin(TICK);
    }

    /** Makes the next packet of each flow take the normal path. Any thread may call this. */
    public void endLeases() throws KernelException {
        if (parts != null) {
            parts.leases.endAll();
        }
    }

    /** A tick that fails does not extend the leases, so they end within {@link Leases#WITHOUT_AGENT}. */
    private void tick() {
        job.runWithin(TICK);
        if (parts == null) {
            return;
        }
        boolean usable = updateLinks(parts);
        try {
            // Connections that were fast need their corrections in any case.
            parts.handover.pass(usable, System.nanoTime());
            forgetFormerPeers(parts.leases);
            if (usable) {
                parts.leases.keepAlive();
                problems.update(List.of());
            }
        } catch (KernelException e) {
            problems.update(List.of(FastPathObstacles.note(e.text())));
        }
    }

    /** Returns whether the uplink has the programs, and nothing is in their way. */
    private boolean updateLinks(Parts loaded) {
        try {
            placement = loaded.links.update(uplink, System.nanoTime());
            if (placement.uplink().isEmpty()) {
                problems.update(List.of(FastPathObstacles.note(placement.obstacle())));
            }
            return placement.uplink().isPresent();
        } catch (KernelException e) {
            problems.update(List.of(FastPathObstacles.refused(e)));
            return false;
        }
    }

    /** The programs have room for a limited number of peers, and an autoscaler uses ever new addresses. */
    @SuppressWarnings("ReferenceEquality") // Most ticks follow no pass.
    private void forgetFormerPeers(Leases leases) throws KernelException {
        Plan present = plan;
        if (present == countedPlan) {
            return;
        }
        Set<Ipv4> endpoints = present.endpoints();
        synchronized (counted) {
            for (Map.Entry<Ipv4, Traffic> peer : leases.traffic().entrySet()) {
                if (!endpoints.contains(peer.getKey())) {
                    leases.forget(peer.getKey());
                    counted.addFormerPeer(peer.getValue());
                }
            }
        }
        countedPlan = present;
    }

    /** Returns the traffic with each peer, by node IP. These packets skip the packet guard and its counters. */
    public Map<Ipv4, Traffic> traffic() {
        try {
            return parts == null ? Map.of() : parts.leases.traffic();
        } catch (KernelException e) {
            LOG.warn("{}", e.text());
            return Map.of();
        }
    }

    @Override
    public void complete(Readings all) {
        if (parts != null) {
            synchronized (counted) {
                counted.addTo(all, traffic());
            }
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (to.isThorough()) {
            OpenCgroups.find().ifPresent(to::problem);
        }
        problems.current().forEach(to::problem);
        if (!problems.current().isEmpty()) {
            to.fact("fast", "not in use");
            return;
        }
        Placement now = placement;
        int containers = now.veths().size();
        String where = " on " + uplink + " for " + containers + (containers == 1 ? " container" : " containers");
        String total = "; " + packets(counted.total(traffic()));
        to.factOfPeers("fast", peers -> {
            if (peers.stream().noneMatch(peer -> peer.routes().stream().anyMatch(route -> carries(peer, route)))) {
                return "idle" + where + ", because no peer gets plain IPIP through " + tunnel + total;
            }
            return (containers == 0 ? "idle" : "in use") + where + total;
        });
        if (!now.limited().isEmpty()) {
            to.fact("fast", "not for " + Problem.some(now.limited()) + ", where another program uses tc");
        }
        if (parts != null && !parts.links.kernelHasTcx()) {
            to.fact("fast", "a container can lose a few packets 5 s after its start; Linux 6.6 or later avoids that");
        }
    }

    /** Returns whether traffic with this peer can take the fast path, as a text for {@code onlink explain}. */
    private String reason(PeerStatus peer, PeerStatus.Route route) {
        if (!problems.current().isEmpty()) {
            return "not in use; 'onlink status' says why";
        }
        if (!carries(peer, route)) {
            return "not in use, because it carries only plain IPIP through " + tunnel;
        }
        return "in use for busy connections of containers; "
                + packets(traffic().getOrDefault(peer.peer().nodeIp(), Traffic.NONE));
    }

    private boolean carries(PeerStatus peer, PeerStatus.Route route) {
        return route.carrier().equals(SharedIpip.FORMAT.name()) && route.link().equals(tunnel) && !peer.isEncrypted();
    }

    private static String packets(Traffic traffic) {
        return traffic.transmitPackets() + " packets sent, " + traffic.receivePackets() + " received";
    }

    @Override
    public void leave(boolean clean) {
        close();
        removeEarlierRun();
    }

    /** Ends the leases, and then corrects the tracked connections for the last time. */
    @Override
    public synchronized void close() {
        if (closed || parts == null) {
            return;
        }
        closed = true;
        boolean stopped = job.stop();
        try {
            parts.leases.suspend();
            if (stopped) {
                parts.handover.finish();
            }
        } catch (KernelException e) {
            LOG.warn("{}", e.text());
        }
        if (stopped) {
            release();
        }
    }

    private void release() {
        try {
            resources.close();
        } catch (IOException e) {
            LOG.warn("cannot release the fast path: {}", IoErrors.text(e));
        }
    }

    @Override
    public void explain(PeerStatus peer, PeerStatus.Route route, Map<String, Object> facts) {
        facts.put("fast", reason(peer, route));
    }

    /** No lease may outlast the routes. */
    @Override
    public void beforeLeave() {
        close();
    }
}
