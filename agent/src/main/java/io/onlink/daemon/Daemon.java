package io.onlink.daemon;

import io.onlink.agent.Agent;
import io.onlink.agent.AgentContext;
import io.onlink.agent.EventQueue;
import io.onlink.agent.PassReport;
import io.onlink.agent.SubnetSearch;
import io.onlink.config.Config;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.config.Version;
import io.onlink.control.ControlApi;
import io.onlink.control.LoopWatchdog;
import io.onlink.control.StatusPage;
import io.onlink.crypto.BadKeyFile;
import io.onlink.crypto.KeyFile;
import io.onlink.crypto.Keyring;
import io.onlink.gossip.GossipDriver;
import io.onlink.gossip.GossipSockets;
import io.onlink.gossip.Membership;
import io.onlink.gossip.MembershipException;
import io.onlink.host.HostWatch;
import io.onlink.host.NameServers;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.host.preflight.GrantFiles;
import io.onlink.host.preflight.HostSetup;
import io.onlink.host.preflight.NodeIpWatch;
import io.onlink.host.restore.OriginalState;
import io.onlink.host.restore.RecordingKernel;
import io.onlink.http.Response;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Ipv6;
import io.onlink.inet.Prefix;
import io.onlink.linux.NamespaceLock;
import io.onlink.linux.rtnetlink.KernelMonitor;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.log.Logging;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.ClaimPolicy;
import io.onlink.mesh.KeyProofs;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Rejection;
import io.onlink.mesh.grant.Grant;
import io.onlink.observe.ConvergenceTimer;
import io.onlink.observe.GossipMetrics;
import io.onlink.observe.HistoryRecorder;
import io.onlink.observe.PassMetrics;
import io.onlink.observe.TrafficMetrics;
import io.onlink.observe.history.ChangeAttribution;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Metric;
import io.onlink.probe.Path;
import io.onlink.probe.ProbeThread;
import io.onlink.route.Carriers;
import io.onlink.route.Failure;
import io.onlink.route.Kernel;
import io.onlink.route.KernelException;
import io.onlink.route.Reconciler;
import io.onlink.route.TunnelFilter;
import io.onlink.route.TunnelSettings;
import io.onlink.route.UnreachableRoutes;
import io.onlink.state.DiskWriter;
import io.onlink.state.ListFile;
import io.onlink.state.NodeStateFile;
import io.onlink.state.PeerCacheFile;
import io.onlink.state.RejoinFile;
import io.onlink.subsystem.AutoSubnet;
import io.onlink.subsystem.Encryption;
import io.onlink.subsystem.KeyReloader;
import io.onlink.subsystem.PacketGuard;
import io.onlink.subsystem.PathProbing;
import io.onlink.subsystem.SeedReport;
import io.onlink.subsystem.UnreachablePrefixes;
import io.onlink.thread.InputFaults;
import io.onlink.thread.Resources;
import io.onlink.thread.Worker;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code onlink agent}: loads its files, prepares the host, joins the mesh, runs the loop and leaves.
 *
 * <p>{@link #run} shows the order. The fields below are set by these steps, in the order in which they are declared.
 */
@SuppressWarnings("NullAway.Init")
public final class Daemon {
    /** How long SIGTERM waits for the agent to end. */
    private static final int STOP_SECONDS = 10;

    /** A kernel that refuses one removal often refuses thousands. */
    private static final int MAX_FAILURES_NAMED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    /** With {@code subnet: auto}, it has this host's subnet once that is chosen. */
    private Config config;

    private final Version version;

    /** Whether another subnet than before must be chosen. */
    private final boolean renumber;

    /** Null if this agent changes the host. The class archive is prepared by agents that do not. */
    private final @Nullable Function<LinuxKernel, Kernel> dryRun;

    private final Resources resources = new Resources();
    private final Worker timer = resources.add(new Worker("onlink-timer"));
    private volatile EventQueue events = new EventQueue();
    private final History history = new History(InstantSource.system());
    private final ChangeAttribution attribution = new ChangeAttribution();
    private final StatusPage page = new StatusPage();
    private final LoopWatchdog watchdog;
    private final CompletableFuture<Response> leaveResponse = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Whether the agent leaves because of {@code onlink renumber}. */
    private volatile boolean renumbering;

    private boolean startAgain;

    // load()
    private LinuxKernel linux;
    private Kernel kernel;
    private OriginalState originalState;
    private HostSetup host;
    private KeyReloader keys;
    private KeyProofs keyProofs;
    private TunnelSettings links;
    private GrantFiles grants;
    private NodeStateFile nodeState;
    private @Nullable AutoSubnet autoSubnet;
    private Encryption encryption;
    private UnreachablePrefixes unreachable;

    // openPages()
    private AgentMetrics metrics;
    private PassMetrics passMetrics;
    private TrafficMetrics traffic;

    // prepareHost()
    private PacketGuard guard;
    private Carriers carriers = Carriers.PLAIN;
    private Node node;
    private Reconciler reconciler;
    private @Nullable HostWatch hostWatch;
    private NodeIpWatch nodeIpWatch;
    private boolean nodeIpChanged;

    // join()
    private PeerCacheFile peerCache;
    private RejoinFile rejoinFile;
    private volatile GossipSockets sockets;
    private boolean keysWatched;
    private Membership membership;
    private volatile PathProbing probing = PathProbing.none();
    private Agent agent;

    public Daemon(Config config, Version version) {
        this(config, version, null, false);
    }

    /** With {@code dryRun}, reads and writes the kernel only through what it returns. */
    public Daemon(Config config, Version version, Function<LinuxKernel, Kernel> dryRun) {
        this(config, version, dryRun, false);
    }

    private Daemon(Config config, Version version, @Nullable Function<LinuxKernel, Kernel> dryRun, boolean renumber) {
        this.config = config;
        this.version = version;
        this.dryRun = dryRun;
        this.renumber = renumber;
        this.watchdog = new LoopWatchdog(config.resync());
    }

    /** Runs an agent, and another one after {@code onlink renumber}, until it is stopped; returns the exit status. */
    public static int run(Config config, Version version) {
        Daemon agent = new Daemon(config, version);
        int status = agent.run();
        while (agent.startAgain) {
            agent = new Daemon(config, version, null, true);
            status = agent.run();
        }
        return status;
    }

    /** Runs until stopped; returns the exit status. */
    public int run() {
        Logging.begin(config.logLevel().name(), config.logFormat() == Config.LogFormat.JSON);
        try (resources) {
            load();
            openPages();
            unreachable.install(kernel);
            if (!chooseSubnet()) {
                return leaveWithoutSubnet();
            }
            prepareHost();
            join();
            boolean leave = agent.run();
            return !leave ? stop() : renumbering ? giveUpSubnet() : leave();
        } catch (StartupException e) {
            LOG.error("{}", e.text());
            return e.status();
        } catch (KernelException e) {
            LOG.error("{}", e.text());
            return StartupException.statusOf(e.errno());
        } catch (MembershipException | IOException e) {
            LOG.error("{}", e.getMessage());
            return StartupException.UNAVAILABLE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return StartupException.UNAVAILABLE;
        } finally {
            Logging.end();
            ended.countDown();
        }
    }

    /** Reads all files and finds the node IP. If this fails, only unreachable routes of earlier runs were added. */
    private void load() throws StartupException, KernelException, MembershipException {
        linux = resources.add(LinuxKernel.open(config.tunnel()));
        if (dryRun == null) {
            resources.add(NamespaceLock.take());
        }
        // Before the other files: a user without permission gets this one error only.
        HostSetup.prepareRunDir(config.runDir());
        DiskWriter disk = new DiskWriter();
        originalState = OriginalState.in(config.stateDir(), disk);
        kernel = dryRun == null ? new RecordingKernel(linux, linux, originalState) : dryRun.apply(linux);
        UnreachablePrefixes.restore(config, kernel);
        host = new HostSetup(config, kernel, linux, originalState);
        keys = resources.add(loadKeys());
        page.gossip = keys::text;
        Ipv4 nodeIp = host.nodeIp();
        grants = GrantFiles.read(config, nodeIp);
        nodeState = new NodeStateFile(config.stateDir(), new NodeName(config.nodeName()), disk);
        if (config.autoSubnet().isPresent()) {
            Optional<Grant> grant = grants.authority()
                    .flatMap(signer ->
                            Optional.ofNullable(signer.verify(grants.grant()).grant()));
            autoSubnet = new AutoSubnet(config, grant, nodeState.subnets(), linux);
            config = config.withSubnets(autoSubnet.subnets(autoSubnet.first()));
        }
        links = host.links(nodeIp, config.subnets());
        GossipSockets.checkPort(config.bind().orElse(links.nodeIp()), config.gossipPort());
        encryption = resources.add(new Encryption(config, history, () -> probing.paths()));
        if (dryRun == null) {
            encryption.check(linux, nodeIp);
        }
        unreachable = resources.add(new UnreachablePrefixes(config, nodeIp, NameServers::ofThisHost));
        keepSeedsReachable(Set::of);
        page.overlay = unreachable::text;
        ListFile<String> fingerprints = resources.add(ListFile.fingerprints(config.stateDir()));
        keyProofs = new KeyProofs(fingerprints.last(), fingerprints::keep);
        checkForDeletion(keys.keyring());
    }

    /** The seed that gave the node IP counts before gossip has resolved it. Under an unreachable route, the next start would fail. */
    private void keepSeedsReachable(Supplier<Set<Ipv4>> resolved) {
        unreachable.resolvedSeeds(() -> Stream.concat(host.detectedBy().stream(), resolved.get().stream())
                .collect(Collectors.toSet()));
    }

    private KeyReloader loadKeys() throws StartupException {
        try {
            return new KeyReloader(
                    config.insecure()
                            ? null
                            : new KeyFile(
                                    config.keyFile(),
                                    ConfigFileCheck.credentials().orElse(null)));
        } catch (BadKeyFile e) {
            throw new StartupException(
                    StartupException.CONFIG,
                    e.getMessage() + " (key-file), or use --insecure for a test without a key");
        }
    }

    /** Opens the control socket. */
    private void openPages() throws IOException {
        metrics = new AgentMetrics(version.version(), version.revision(), config.metricsPeerSeries());
        passMetrics = new PassMetrics(metrics, config.tunnel(), InstantSource.system());
        metrics.add(passMetrics);
        traffic = new TrafficMetrics(config.tunnel(), ProcFiles::counters);
        metrics.add(traffic);
        page.nodeIp = links.nodeIp();
        resources
                .add(new ControlApi(
                        config, metrics, watchdog, page, history, this::requestLeave, this::requestRenumber))
                .open();
    }

    /**
     * With {@code subnet: auto}, joins the mesh without a subnet until the other hosts leave one to this host. That run of
     * gossip then ends, and the agent starts as if the subnet was set.
     *
     * @return false if the agent is to stop before
     */
    private boolean chooseSubnet() throws StartupException, KernelException, MembershipException, InterruptedException {
        AutoSubnet auto = autoSubnet;
        if (auto != null && (renumber || auto.inUse().isEmpty())) {
            page.workloads.withdraw(config);
            Node searching = new Node(
                    nodeSettings(List.of()),
                    kernel,
                    TunnelFilter.OPEN,
                    nodeState,
                    PeerCacheFile.read(config.stateDir()),
                    new SecureRandom());
            sockets = new GossipSockets(searching.gossipSettings());
            EventRouter router = new EventRouter(
                    events,
                    new ConvergenceTimer(metrics::converged),
                    attribution,
                    PathProbing::none,
                    snapshot -> {},
                    keyProofs);
            try (RejoinFile places = new RejoinFile(config.stateDir());
                    GossipDriver driver = searching.gossip(sockets, places, router)) {
                SubnetSearch search = auto.search(searching.self(), rules(), driver, System::nanoTime);
                page.subnet = () -> "subnet " + search.text() + "\n";
                driver.start();
                watchKeys();
                keepSeedsReachable(driver::seeds);
                Optional<Prefix> chosen = search.run(events, this::afterSearchStep);
                if (chosen.isEmpty()) {
                    driver.leave();
                    return false;
                }
                config = config.withSubnets(auto.subnets(chosen.get()));
                links = host.links(links.nodeIp(), config.subnets());
            }
            events = new EventQueue(); // without the gossip of that run
            sockets.awaitClosed();
        }
        if (auto != null) {
            String subnet = config.subnets().stream().map(Prefix::toString).collect(Collectors.joining(", "));
            LOG.info("this host has the subnet {}", subnet);
            page.subnet = () -> "subnet " + subnet + " (auto)\n";
        }
        unreachable.ownSubnets(config.subnets());
        page.ownSubnets = config.subnets();
        return true;
    }

    private void afterSearchStep() {
        watchdog.passed();
        try {
            unreachable.install(kernel);
        } catch (KernelException e) {
            LOG.warn("{}; trying again", e.text());
        }
    }

    private int leaveWithoutSubnet() throws KernelException {
        unreachable.forget();
        List<Failure> failures = kernel.apply(UnreachableRoutes.deleteAll(kernel.dump()));
        String text = "stopped; this host had no subnet yet";
        leaveResponse.complete(
                failures.isEmpty()
                        ? Response.text(200, text)
                        : Response.text(202, text + "; " + failures.get(0) + ". Fix that, then run 'onlink cleanup'"));
        return 0;
    }

    /** Creates the packet guard and the tunnel. */
    private void prepareHost() throws StartupException, KernelException, IOException {
        guard = resources.add(dryRun == null ? PacketGuard.choose(config, history) : PacketGuard.none());
        page.filter = guard::text;
        page.encryption = () -> encryption.text(guard.backend().equals("tc"));
        page.pairs = encryption::pairs;
        page.rekey = encryption::rekey;
        boolean ipv6 = config.subnets().stream().anyMatch(subnet -> subnet.base() instanceof Ipv6);
        carriers = host.carriers(links, guard.coversCarriers());
        node = new Node(
                nodeSettings(config.subnets()),
                traffic.watching(kernel),
                encryption.open(ipv6, guard.gate()),
                nodeState,
                PeerCacheFile.read(config.stateDir()),
                new SecureRandom());
        reconciler = node.reconciler().with(carriers).with(unreachable);
        host.setUp(reconciler, links);
        guard.replaceOthers();

        if (dryRun == null) {
            HostWatch watch = new HostWatch(linux, links, config.gossipPort(), originalState, this::passLater);
            hostWatch = watch;
            page.host = watch::text;
            metrics.add(to -> to.set(Metric.HOST_OBSTACLES, watch.counts()));
            resources.add(page.workloads).start(config);
        }
        nodeIpWatch = new NodeIpWatch(
                (dump, heard) -> host.otherNodeIp(dump, links, heard), () -> passLater(NodeIpWatch.SETTLED.toNanos()));
    }

    /** Connects gossip, probes and kernel notifications to the loop, and starts them. */
    private void join() throws KernelException, MembershipException {
        ConvergenceTimer convergence = new ConvergenceTimer(metrics::converged);
        EventRouter router =
                new EventRouter(events, convergence, attribution, () -> probing, encryption::gossip, keyProofs);

        peerCache = resources.add(new PeerCacheFile(config.stateDir()));
        rejoinFile = resources.add(new RejoinFile(config.stateDir()));
        sockets = new GossipSockets(node.gossipSettings());
        GossipDriver driver = resources.add(node.gossip(sockets, rejoinFile, router));
        membership = driver;
        keepSeedsReachable(driver::seeds);
        probing = resources.add(
                dryRun == null
                        ? PathProbing.start(config, links, keys.keyring(), probeCallbacks())
                        : PathProbing.none());
        probing.connect(sockets, driver);
        page.paths = () -> probing.text() + page.pairLines();
        page.measured = probing::paths;
        page.pathProblems = probing::troubles;
        KernelMonitor monitor = resources.add(KernelMonitor.start(linux, router));
        resources.add(guard.watch(events::kernelChanged));

        SeedReport seeds = new SeedReport(config.seeds(), links.nodeIp(), System::nanoTime);
        page.seeds = seeds::text;
        HistoryRecorder recorder = new HistoryRecorder(history, attribution);
        AgentContext context = node.context(membership, events, System::nanoTime)
                .paths(probing.facts(linux, encryption::sendsEsp))
                .storePeers(peerCache::keep)
                .keyProofs(keyProofs)
                .reportTo(report -> {
                    page.update(report);

                    encryption.update(report, keyProofs.isPending());
                    monitor.watch(report.conflicts());
                    monitor.watchRoutesTo(
                            carriers.neighbourCandidates(report.status().view()));
                    passMetrics.count(report);
                    traffic.update(report);
                    convergence.record(report);
                    recorder.record(report, System.nanoTime());
                    seeds.update(report);
                    checkHost(report);
                    probing.update(report);
                    watchdog.passed();
                });
        if (autoSubnet != null) {
            context.subnetAdvice("run 'onlink renumber' to choose another one");
        }
        agent = node.agent(context);
        Advertisement self = node.self();
        connectMetrics(self, driver, monitor);

        membership.start();
        encryption.start(sockets, events::pathsChanged);
        watchKeys();
        LOG.info(
                "node {} at {} advertises {} (onlink {}, protocol 114, {} seeds)",
                self.name(),
                self.nodeIp(),
                self.subnets(),
                version.version(),
                config.seeds().size());
        timer.after(Duration.ofSeconds(SeedReport.WARN_AFTER_SECONDS), seeds::warn);
        stopOnSignal();
    }

    /** Passes new keys to gossip and probes. */
    private void watchKeys() {
        if (keysWatched) {
            useKeys();
            return;
        }
        keysWatched = true;
        keys.watch(changed -> useKeys());
    }

    /** Two threads call this. The one that comes last must not bring older keys. */
    private synchronized void useKeys() {
        Keyring keyring = keys.keyring();
        probing.keyring(keyring);
        sockets.keyring(keyring);
        // Gossip changes its keys on its own thread. A message that it accepted before that must not count as a proof.
        sockets.execute(() -> checkForDeletion(keyring));
    }

    private void checkForDeletion(Keyring keyring) {
        Set<String> deleted = keyProofs.keys(keyring.fingerprints(), System.nanoTime());
        if (!deleted.isEmpty()) {
            LOG.info(
                    "deleted from the mesh keys: {}; hosts that have no other key lose their routes",
                    String.join(", ", deleted));
            // A holder of that key may have taken part in a key exchange.
            var unused = encryption.rekey();
            events.pathsChanged();
        }
    }

    /**
     * Leaves the mesh and removes this host's routes.
     *
     * @return 0 even if the kernel refused to remove something: after a failure systemd would start the agent again
     */
    private int leave() {
        page.workloads.withdraw(config);
        // The next run may join another mesh.
        rejoinFile.forget();
        unreachable.forget();
        peerCache.keep(List.of());
        nodeState.surrender();
        membership.leave();
        Response response = withdraw(reconciler);
        if (response.status() == 200) {
            encryption.withdraw();
        }
        leaveResponse.complete(response);
        return 0;
    }

    /** Removes routes and the tunnel's address. The response is 202 if something is left to do. */
    static Response withdraw(Reconciler reconciler) {
        List<String> failures;
        try {
            failures = reconciler.withdraw().stream().map(Failure::toString).toList();
        } catch (KernelException e) {
            failures = List.of(e.text());
        }
        if (failures.isEmpty()) {
            String text = "left the mesh; Onlink's routes are removed from this host";
            LOG.info("{}", text);
            return Response.text(200, text);
        }
        String named = failures.stream().limit(MAX_FAILURES_NAMED).collect(Collectors.joining("; "));
        String more =
                failures.size() > MAX_FAILURES_NAMED ? "; and " + (failures.size() - MAX_FAILURES_NAMED) + " more" : "";
        String text = "left the mesh, but could not remove everything from this host: " + named + more
                + ". Fix that, then run 'onlink cleanup'";
        LOG.warn("{}", text);
        return Response.text(202, text);
    }

    /** Ends without removing routes, so that traffic goes on. */
    private int stop() {
        if (config.onStop() == Config.OnStop.LEAVE) {
            membership.leave();
        }
        LOG.info("stopped; routes stay. To remove them: onlink cleanup");
        refuseLeave();
        return nodeIpChanged ? StartupException.UNAVAILABLE : 0;
    }

    /** Answers {@code onlink leave}, also if it comes later, when the agent stops for another reason. */
    void refuseLeave() {
        leaveResponse.complete(Response.text(
                503,
                "the agent is already stopping; run 'onlink cleanup' when it has stopped, or 'onlink leave' after its"
                        + " next start"));
    }

    CompletionStage<Response> requestLeave() {
        events.leave();
        return leaveResponse;
    }

    /** {@code onlink renumber}: refused as long as this host gets the traffic of its subnet. */
    private CompletionStage<Response> requestRenumber() {
        String subnet = page.ownSubnets.stream().map(Prefix::toString).collect(Collectors.joining(", "));
        if (autoSubnet == null) {
            return CompletableFuture.completedFuture(Response.text(
                    409, "this host's settings have the subnet " + subnet + "; change it there and restart the agent"));
        }
        List<Rejection> taken = page.status.view().rejections().stream()
                .filter(one -> one.member().equals(config.nodeName())
                        && one.subnets().stream().anyMatch(page.ownSubnets::contains)
                        && one.reason() != Rejection.Reason.NODE_IP)
                .toList();
        if (taken.isEmpty()) {
            return CompletableFuture.completedFuture(
                    Response.text(200, "no other host has the subnet " + subnet + "; this host keeps it"));
        }
        renumbering = true;
        events.leave();
        return leaveResponse;
    }

    /** Ends this run, so that the next one chooses another subnet. Routes to peers stay. */
    private int giveUpSubnet() {
        startAgain = true;
        nodeState.surrender();
        String text = "another host has "
                + config.subnets().stream().map(Prefix::toString).collect(Collectors.joining(" or "))
                + ", so this host chooses another subnet now; 'onlink"
                + " status' shows it in a few seconds. Then give the workloads of this host addresses from it";
        LOG.info("{}", text);
        leaveResponse.complete(Response.text(200, text));
        return 0;
    }

    /** On SIGTERM and SIGINT, stops the loop and waits until everything is closed. */
    private void stopOnSignal() {
        Runtime.getRuntime().addShutdownHook(Worker.thread("shutdown", () -> {
            events.stop();
            try {
                if (!ended.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                    LOG.warn("the agent did not stop within {} s; exiting without waiting for it", STOP_SECONDS);
                    Logging.end();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    /** Maintains and checks the parts of the host that the pass itself does not handle. */
    private void checkHost(PassReport report) {
        HostWatch watch = hostWatch;
        if (watch == null || report.result() == null) {
            return;
        }
        boolean startup = report.trigger().equals("startup");
        if (!startup || report.status().ready()) {
            page.workloads.update(report);
        }
        if (startup) {
            // The first routes come first.
            passLater(TimeUnit.SECONDS.toNanos(1));
            return;
        }

        Set<NodeName> heard =
                probing.paths().stream().filter(Path::up).map(Path::peer).collect(Collectors.toUnmodifiableSet());
        watch.slowDown(10 * membership.overloadDelay());
        watch.check(report.result(), heard, System.nanoTime());
        nodeIpWatch
                .check(report.result().dump(), report.status().viewComplete(), System.nanoTime())
                .ifPresent(now -> {
                    LOG.error(
                            "the node IP changed from {} to {}; stopping, so that the service manager starts the agent"
                                    + " with the new one",
                            links.nodeIp(),
                            now);
                    nodeIpChanged = true;
                    events.stop();
                });
    }

    private void passLater(long nanos) {
        timer.after(Duration.ofNanos(nanos), events::kernelChanged);
    }

    private ProbeThread.Callbacks probeCallbacks() {
        return new ProbeThread.Callbacks(
                events::pathsChanged,
                guard::droppedSources,
                peer -> probing.alive(peer).ifPresent(sockets::tellProbesArrive),
                keyProofs::probeFrom);
    }

    private void connectMetrics(Advertisement self, GossipDriver driver, KernelMonitor monitor) {
        metrics.node(self.name().text(), self.nodeIp(), self.subnets());
        metrics.add(guard::measure);
        metrics.add(keys::measure);
        metrics.add(probing::measure);
        metrics.add(encryption::measure);
        metrics.add(new GossipMetrics(sockets::counters, driver::suspicions, driver.counts()));
        driver.counts().onRoundTrip(metrics::roundTrip);
        metrics.add(to -> {
            to.set(Metric.STATE_WRITE_ERRORS, (double) (peerCache.failures() + rejoinFile.failures()));
            to.set(Metric.NETLINK_REQUESTS, linux.counts().requests());
            to.set(Metric.NETLINK_ERRORS, linux.counts().errors());
            to.set(Metric.NETLINK_DUMP_RETRIES, (double) linux.counts().interruptedDumps());
            to.set(Metric.NETLINK_OVERRUNS, (double) monitor.overruns());
            to.set(Metric.LOOP_LAG, driver.counts().lag().worst(System.nanoTime()) / 1e9, "gossip");
            to.set(Metric.LOOP_LAG, agent.lag().worst(System.nanoTime()) / 1e9, "reconcile");
            to.set(Metric.LOG_EVENTS, Logging.events());
            to.set(Metric.INPUT_FAULTS, InputFaults.counts());
        });
    }

    private ClaimPolicy rules() {
        return new ClaimPolicy(config.overlay(), config.minPrefixLength(), grants.authority());
    }

    private Node.Settings nodeSettings(List<Prefix> subnets) {
        return new Node.Settings(
                new NodeName(config.nodeName()),
                config.bind().orElse(links.nodeIp()),
                config.gossipPort(),
                config.seeds(),
                keys.keyring(),
                links,
                subnets,
                grants.grant(),
                rules(),
                config.hold(),
                config.isSet(Setting.HOLD),
                config.massDepartureShare() < 100,
                config.resync(),
                config.viewMaxAge(),
                config.nexthops() == Config.Nexthops.AUTO,
                version.version(),
                Stream.concat(encryption.features().stream(), carriers.features().stream())
                        .collect(Collectors.toSet()));
    }
}
