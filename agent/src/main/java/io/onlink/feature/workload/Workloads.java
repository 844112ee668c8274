package io.onlink.feature.workload;

import io.onlink.base.config.Config;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Job;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Trigger;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.Protection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.ListFile;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.extension.original.Notes;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.ChangeWatch;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.nft.NftTable;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Readings;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the network of this host's workloads after each pass. It has a thread of its own, because a slow disk must not
 * delay routing.
 */
public final class Workloads implements Subsystem {
    /** How often it is asked whether files or rules have changed. */
    private static final Duration REPAIR = Duration.ofSeconds(5);

    /** The ports of the bridge are read this long after a change, so that one reading covers a container's start. */
    private static final Duration PORTS = Duration.ofMillis(200);

    /** Least time between two checks of the bridge for the log. That costs a request for each container. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Set<Feature> ESP_IN_UDP = Set.of(Feature.ENCRYPT, Feature.UDP_ALWAYS);

    private static final Logger LOG = LoggerFactory.getLogger(Workloads.class);

    private final Job job = new Job("onlink-workloads", this::maintain);
    private final Config config;
    private final List<Prefix> subnets;
    private final Carriers carriers;
    private final WorkloadMtu mtu;
    private final Runnable mtuChanged;
    private final NetworkSetup setup;
    private final Transit transit;
    private final ProblemLog problems;
    private final Optional<DetachedPorts> ports;

    private final AtomicBoolean news = new AtomicBoolean();
    private final AtomicBoolean newPorts = new AtomicBoolean();

    /** Destinations that have got a route, and whose packets may have taken the default route until then. */
    private final Set<Prefix> newRoutes = ConcurrentHashMap.newKeySet();

    private volatile boolean encryptsAllPairs;
    private volatile boolean allPeersSendEspInUdp;
    private volatile @Nullable PassReport lastPass;
    private volatile @Nullable WorkloadPage page;
    private volatile @Nullable NetworkCheck bridge;

    /** Used only by the job's thread. */
    private long nextCheck;

    private final ChangeWatch kernel = new ChangeWatch();
    private List<Long> lastStamps = List.of();

    /**
     * Changes nothing before the first pass.
     *
     * @param moreNatRules are written into the table of the masquerading, for the fast path
     * @param mtuChanged asks for a pass, so that the advertisement and DHCP get the new MTU
     */
    public Workloads(
            Config config,
            TunnelSettings links,
            Carriers carriers,
            NftTable moreNatRules,
            Notes notes,
            ListFile<String> storedPorts,
            Runnable mtuChanged,
            History history) {
        this.encryptsAllPairs = config.encryptsAllPairs(links.nodeIp());
        // Until the peers are known, they are taken to have this host's value. With auto, they may lack ESP.
        this.allPeersSendEspInUdp = config.encrypt() != Config.Encrypt.AUTO;
        this.carriers = carriers;
        this.mtuChanged = mtuChanged;
        this.mtu =
                new WorkloadMtu(new NetworkFiles(config.runDir(), config.stateDir()).earlierMtu(), System.nanoTime());
        this.config = config;
        this.subnets = links.subnets();
        this.setup = new NetworkSetup(config, links, moreNatRules, notes, () -> natRestored(history));
        this.transit = new Transit(config, subnets);
        this.problems = new ProblemLog(history);
        this.ports = config.bridge().map(name -> new DetachedPorts(name, storedPorts));
    }

    /** Returns the filter that must be in place before a pass turns forwarding on. */
    public Protection transit() {
        return transit;
    }

    /** Returns the MTU of the workloads, given that of a new network. Any thread may call this. */
    public int mtu(int fresh) {
        return mtu.get(fresh);
    }

    /**
     * Peers that encrypt leave room for that themselves, and an agent of 0.8.0 would subtract it a second time. But
     * ESP in UDP needs more room than WireGuard, and only a peer that uses it with everybody leaves that much.
     */
    @Override
    public Attachment offer(Attachment attachment) {
        if (config.bridge().isEmpty() || attachment.mtu() == 0) {
            return attachment;
        }
        int bridgeMtu = network(carriers.workloadMtu(attachment.mtu())).mtu();
        int expected = allPeersSendEspInUdp
                ? carriers.workloadMtu(attachment.mtu())
                : attachment.mtu() - Carriers.ENCRYPTION_ROOM;
        return encryptsAllPairs && bridgeMtu >= expected ? attachment : attachment.takingIpv6Upto(bridgeMtu);
    }

    private Network network(int fresh) {
        return Network.of(config, subnets, mtu.get(fresh));
    }

    /** No repair is fast enough: the host resets a connection whose packet arrives while the table is missing. */
    private static void natRestored(History history) {
        String text =
                "another program deleted the masquerading, as 'nft flush ruleset' does; restored it. Busy connections from workloads"
                        + " to the outside may have ended. Let your firewall replace only its own tables";
        LOG.warn("{}", text);
        history.add(
                HistoryEvent.What.REPAIRED,
                "",
                text,
                Map.of("repair", "nft add table inet " + NatTable.NAME, "kind", "missing"));
    }

    /** Waits for a pass that has found the tunnel. */
    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null && result.workloadMtu() > 0 && !report.repeats(lastPass)) {
            lastPass = report;
            noteNewRoutes(result);
            notePairs(result.view().peers());
            news.set(true);
            // The first routes come first.
            boolean joining =
                    report.trigger() == Trigger.STARTUP && !report.status().ready();
            job.runWithin(Duration.ofSeconds(joining ? 1 : 0));
        }
    }

    @Override
    public void portsChanged() {
        if (lastPass != null) {
            newPorts.set(true);
            job.runWithin(PORTS);
        }
    }

    /** No flow begins under the unreachable route of the overlay, so most joins need no reading of the tracked connections. */
    private void noteNewRoutes(ReconcileResult result) {
        Set<Prefix> closed = new HashSet<>(config.overlay());
        closed.retainAll(result.plan().unreachable());
        for (Change change : config.masquerade() ? result.applied() : List.<Change>of()) {
            if (change instanceof Change.AddRoute add
                    && !add.route().standby()
                    && !add.route().dst().isWithin(closed)) {
                newRoutes.add(add.route().dst());
            }
        }
    }

    private void notePairs(List<Peer> peers) {
        boolean encrypted = peers.stream().allMatch(Peer::wantsEsp);
        boolean inUdp = peers.stream().allMatch(peer -> peer.features().containsAll(ESP_IN_UDP));
        if (!peers.isEmpty() && (encrypted != encryptsAllPairs || inUdp != allPeersSendEspInUdp)) {
            encryptsAllPairs = encrypted;
            allPeersSendEspInUdp = inUdp;
            mtuChanged.run();
        }
    }

    private void maintain() {
        transit.update();
        WorkloadPage before = page;
        List<Long> stamps = setup.stamps();
        boolean isNew = news.getAndSet(false);
        PassReport pass = Objects.requireNonNull(lastPass);
        ReconcileResult result = Objects.requireNonNull(pass.result());
        boolean hasNewPorts = newPorts.getAndSet(false);
        boolean known = isNew
                || hasNewPorts
                || mtu.hasExpired(result.workloadMtu(), System.nanoTime())
                || setup.waitsForRoot()
                || ports.flatMap(DetachedPorts::problem).isPresent()
                || before == null
                || !before.setup().problems().isEmpty()
                || !stamps.equals(lastStamps);
        if (!kernel.isDue(known, System.nanoTime())) {
            job.runWithin(REPAIR);
            return;
        }
        lastStamps = stamps;
        ports.ifPresent(DetachedPorts::update);
        followPorts(result.workloadMtu(), result.dump().links(), hasNewPorts);
        WorkloadPage next = WorkloadPage.after(config, network(result.workloadMtu()), pass, setup::apply);
        Set<Prefix> routed = Set.copyOf(newRoutes);
        newRoutes.removeAll(routed);
        setup.routesAdded(routed);
        if (before == null
                || !before.setup().equals(next.setup())
                || !before.conflict().equals(next.conflict())
                || System.nanoTime() - nextCheck >= 0) {
            nextCheck = System.nanoTime() + CHECK_NANOS;
            problems.update(next.check(found -> bridge = found));
        }
        page = next;
        job.runWithin(REPAIR);
    }

    /** The links are those of the last pass, so they lack any new ports. */
    private void followPorts(int fresh, List<Link> links, boolean hasNewPorts) {
        try {
            if ((hasNewPorts || mtu.dependsOnPorts(fresh, links))
                    && mtu.follow(fresh, WorkloadMtu.ports(network(fresh), links), System.nanoTime())) {
                mtuChanged.run();
            }
        } catch (KernelException e) {
            // The check of the bridge reads the ports too, and reports the failure.
            LOG.debug("{}", e.text());
        }
    }

    /** Empty before the first pass. Any thread. */
    public Optional<WorkloadPage> page() {
        return Optional.ofNullable(page);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        WorkloadPage now = page;
        to.readyIf(now == null ? !config.masquerade() && config.cni().isEmpty() : now.ready());
        if (now != null) {
            now.describe(to, problems.current());
        }
        if (to.isThorough()) {
            ports.ifPresent(DetachedPorts::update);
        }
        ports.flatMap(DetachedPorts::problem).ifPresent(to::problem);
        transit.problems(to.wantsDrops()).forEach(to::problem);
    }

    @Override
    public void measure(Readings to) {
        NetworkCheck last = bridge;
        if (last != null) {
            last.measure(to);
        }
    }

    @Override
    public void leave(boolean clean) {
        close();
        removeFiles(config);
    }

    /** Deletes the files, because this host has no subnet now. Masquerading stays. */
    public static void removeFiles(Config config) {
        try {
            new NetworkFiles(config.runDir(), config.stateDir()).remove();
        } catch (IOException e) {
            LOG.warn("cannot delete subnet.env or the CNI configuration: {}; delete them by hand", IoErrors.text(e));
        }
    }

    @Override
    public void close() {
        if (job.stop()) {
            setup.close();
            transit.close();
            kernel.close();
        }
    }
}
