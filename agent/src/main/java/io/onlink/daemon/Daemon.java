package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.config.Version;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.Logging;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Resources;
import io.onlink.base.thread.Worker;
import io.onlink.cli.OnlinkCommand;
import io.onlink.control.ControlApi;
import io.onlink.control.LoopWatchdog;
import io.onlink.control.MeshApi;
import io.onlink.control.MeshWide;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.liveness.SignOfLife;
import io.onlink.core.loop.Agent;
import io.onlink.core.loop.AgentContext;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.SubnetSearch;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.UnreachableRoutes;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.NodeStatus;
import io.onlink.feature.Subsystem;
import io.onlink.feature.Subsystems;
import io.onlink.feature.address.AutoSubnet;
import io.onlink.feature.address.NatHosts;
import io.onlink.feature.kubernetes.Cluster;
import io.onlink.feature.names.HostNames;
import io.onlink.feature.names.HostsFile;
import io.onlink.feature.names.NameService;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.feature.report.DiskReport;
import io.onlink.feature.report.LoopStatus;
import io.onlink.feature.report.Roster;
import io.onlink.feature.report.SettingsReport;
import io.onlink.feature.report.SizeReport;
import io.onlink.feature.report.StaleSeeds;
import io.onlink.feature.rotation.Rotations;
import io.onlink.feature.rotation.protocol.Host;
import io.onlink.feature.rotation.protocol.Self;
import io.onlink.feature.workload.Workloads;
import io.onlink.host.preflight.AccessGap;
import io.onlink.host.preflight.EarlyAccess;
import io.onlink.host.preflight.NodeIpWatch;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkCounts;
import io.onlink.linux.rtnetlink.KernelMonitor;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.observe.ConvergenceTimer;
import io.onlink.observe.GossipMetrics;
import io.onlink.observe.HistoryRecorder;
import io.onlink.observe.PassMetrics;
import io.onlink.observe.TrafficMetrics;
import io.onlink.observe.history.ChangeAttribution;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Metric;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code onlink agent}: loads its files, prepares the host, joins the mesh, runs the loop and leaves. {@link #run} shows the order. */
public final class Daemon implements ControlApi.Agent {
    /** How long SIGTERM waits for the agent to end. */
    private static final int STOP_SECONDS = 10;

    /** A kernel that refuses one removal often refuses thousands. */
    private static final int MAX_FAILURES_NAMED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private final Config given;
    private final Version version;
    private final Platform platform;

    /** Whether another subnet than before must be chosen. */
    private final boolean renumber;

    private final Resources resources = new Resources();
    private final EventQueue events = new EventQueue();
    private final History history = new History(InstantSource.system());
    private final ChangeAttribution attribution = new ChangeAttribution();
    private final HistoryRecorder recorder = new HistoryRecorder(history, attribution);
    private final AgentMetrics metrics;
    private final PassMetrics passMetrics;
    private final Subsystems subsystems;
    private final LoopWatchdog watchdog;
    private final CompletableFuture<Response> leaveResponse = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile Ipv4 nodeIp = Ipv4.ANY;

    /** None as long as the agent looks for one. */
    private volatile List<Prefix> subnets = List.of();

    /** Whether the agent leaves because of {@code onlink renumber}. */
    private volatile boolean renumbering;

    private volatile boolean joined;
    private volatile boolean startAgain;
    private volatile boolean reloading;
    private boolean nodeIpChanged;

    /** A public address that a run of this process has found. The disk may be unable to store it. */
    private final AtomicReference<@Nullable Ipv4> foundAddress = new AtomicReference<>();

    /** What a run of this process has found. A new run can begin before a user has seen it. */
    private Optional<AccessGap> accessGap = Optional.empty();

    /** What all phases use. */
    public record Shared(
            Resources resources,
            Subsystems subsystems,
            EventQueue events,
            History history,
            LoopWatchdog watchdog,
            Runnable restart,
            AtomicReference<@Nullable Ipv4> foundAddress) {}

    /** A node whose tunnel is up. */
    private record Prepared(Node node, Platform.Routing routing, TrafficMetrics traffic) {}

    /** A node in the mesh. */
    private record Joined(Agent agent, Membership membership, PeerCacheFile peerCache) {}

    public Daemon(Config config, Version version, Platform platform, boolean renumber) {
        this.given = config;
        this.version = version;
        this.platform = platform;
        this.renumber = renumber;
        this.watchdog = new LoopWatchdog(config.resync());
        this.metrics = new AgentMetrics(version.version(), version.revision(), config.metricsPeerSeries());
        this.passMetrics = new PassMetrics(metrics, config.tunnel(), InstantSource.system());
        this.subsystems = new Subsystems(resources, metrics);
    }

    /** Runs an agent until it is stopped, and another one after {@code onlink renumber}, a new public address or a late module; returns the exit status. */
    public static int run(Config config, Version version) {
        Daemon agent = new Daemon(config, version, Platform.HOST, false);
        int status = agent.run();
        while (agent.startAgain && !agent.reloading) {
            agent = agent.nextRun();
            status = agent.run();
        }
        return agent.reloading ? OnlinkCommand.RELOAD : status;
    }

    private Daemon nextRun() {
        Daemon next = new Daemon(given, version, platform, renumbering);
        next.foundAddress.set(foundAddress.get());
        next.accessGap = accessGap;
        return next;
    }

    /** Runs until stopped; returns the exit status. */
    public int run() {
        Thread hook = Worker.thread("shutdown", this::stopOnSignal);
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            return 0; // the signal came while the previous run ended
        }
        Logging.begin(given.logLevel().name(), given.logFormat() == Config.LogFormat.JSON);
        Shared shared = new Shared(resources, subsystems, events, history, watchdog, this::restart, foundAddress);
        try (resources) {
            subsystems.add(new LoopStatus(
                    given.nodeName(), given.tunnel(), given.autoSubnet().isPresent(), history));
            subsystems.add(new SettingsReport(given));
            if (given.kubernetes()) {
                Cluster.awaitKey(given);
            }
            Startup loaded = Startup.load(given, platform, shared);
            nodeIp = loaded.links().nodeIp();
            metrics.add(passMetrics);
            subsystems.add(new DiskReport(loaded.memory().directory()));
            accessGap = accessGap.isPresent() ? accessGap : AccessGap.find(given);
            accessGap.ifPresent(subsystems::add);
            ControlApi api = resources.add(new ControlApi(given, this, subsystems, watchdog, metrics, history));
            if (given.kubernetes()) {
                subsystems.add(
                        Cluster.ofPod(given, new Cluster.Loop(api::isReady, events::deleted, events::stop), history));
            }
            api.open();
            // Commands take the end of the control socket for the end of the agent, so the state is written before.
            resources.add(loaded.memory().directory()::flush);
            loaded.unreachable().install(loaded.kernel());
            Startup startup = chooseSubnet(loaded).orElse(null);
            if (startup == null) {
                return startAgain ? 0 : leaveWithoutSubnet(loaded);
            }
            Prepared host = prepareHost(startup, shared);
            startup.links()
                    .subnet(Family.IPV4)
                    .ifPresent(subnet -> api.tunnelIsUp(subnet.tunnelAddress().v4()));
            Joined mesh = join(startup, host, api);
            boolean leave = mesh.agent.run();
            return !leave ? stop(mesh) : renumbering ? giveUpSubnet(startup) : leave(startup, host, mesh);
        } catch (ExitException e) {
            LOG.error("{}", e.text());
            return e.status();
        } catch (KernelException e) {
            LOG.error("{}", e.text());
            return ExitException.statusOf(e.errno());
        } catch (MembershipException | IOException e) {
            LOG.error("{}", e.getMessage());
            return ExitException.UNAVAILABLE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitException.UNAVAILABLE;
        } finally {
            Logging.end();
            ended.countDown();
            release(hook);
        }
    }

    /** The hook would keep all objects of this run in memory during the next ones. */
    private static void release(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The process ends anyway.
        }
    }

    /**
     * With {@code subnet: auto}, joins the mesh without a subnet until the other hosts leave one to this host. That run of
     * gossip then ends, and the agent starts as if the subnet was set.
     *
     * @return empty if the agent is to stop before
     */
    private Optional<Startup> chooseSubnet(Startup loaded)
            throws ExitException, KernelException, MembershipException, InterruptedException {
        AutoSubnet auto = loaded.autoSubnet().orElse(null);
        // The mesh may have given the subnet to another host while this one was out.
        boolean newcomer = loaded.memory().isInvited()
                && loaded.state().seniority(loaded.state().subnets()) == 0;
        if (auto == null || (!renumber && !newcomer && auto.inUse().isPresent())) {
            return Optional.of(loaded);
        }
        Workloads.removeFiles(given);
        Node searching = loaded.node(version.version(), List.of(), loaded.kernel(), Platform.Routing.PLAIN);
        GossipSockets sockets = new GossipSockets(searching.gossipSettings());
        EventRouter router =
                new EventRouter(events, new ConvergenceTimer(metrics::converged), attribution, loaded.keyProofs());
        Optional<Prefix> chosen;
        try (GossipDriver driver =
                searching.gossip(sockets, new RejoinFile(loaded.memory().directory()), router)) {
            SubnetSearch search = auto.search(searching.self(), loaded.rules(), driver, System::nanoTime);
            if (loaded.memory().startsNewMesh(loaded.keys().keyring())) {
                search.startsNewMesh();
            }
            new Messenger(sockets, driver).listen(FrameType.SUBNET_ACK, (from, boot, payload) -> {
                boolean valid = search.receive(boot, payload);
                events.pathsChanged();
                return valid;
            });
            start(loaded, sockets, driver);
            chosen = search.run(events, () -> duringSearch(loaded));
            if (chosen.isEmpty()) {
                driver.leave();
                return Optional.empty();
            }
        }
        sockets.awaitClosed();
        loaded.memory().directory().flush();
        events.forgetGossip();
        return Optional.of(loaded.withSubnets(auto.subnets(chosen.get())));
    }

    private void duringSearch(Startup loaded) {
        watchdog.passed(LoopWatchdog.ROUTES);
        try {
            loaded.unreachable().install(loaded.kernel());
            if (EarlyAccess.restore(given)) {
                LOG.info("the access rules were missing; wrote them");
            }
        } catch (KernelException e) {
            LOG.warn("{}; trying again", e.text());
        }
    }

    private int leaveWithoutSubnet(Startup loaded) throws KernelException {
        subsystems.all().forEach(subsystem -> subsystem.leave(false));
        List<Failure> failures = loaded.kernel()
                .apply(UnreachableRoutes.deleteAll(loaded.kernel().dump()));
        String text = "stopped; this host had no subnet yet";
        leaveResponse.complete(
                failures.isEmpty()
                        ? Response.text(200, text)
                        : Response.text(202, text + "; " + failures.get(0) + ". Fix that, then run 'onlink cleanup'"));
        return 0;
    }

    /** Creates the packet guard and the tunnel. */
    private Prepared prepareHost(Startup startup, Shared shared) throws ExitException, KernelException, IOException {
        subnets = startup.links().subnets();
        startup.unreachable().ownSubnets(subnets);
        startup.autoSubnet().ifPresent(auto -> {
            LOG.info("this host has the subnet {}", Prefix.joined(subnets));
            auto.settle(subnets);
        });
        TrafficMetrics traffic = new TrafficMetrics(given.tunnel(), ProcFiles::counters);
        metrics.add(traffic);
        Platform.Routing routing = platform.addSubsystems(startup, shared);
        Node node = startup.node(version.version(), subnets, traffic.watching(startup.kernel()), routing);
        startup.host().setUp(node.reconciler().with(startup.unreachable()), startup.links());
        Dump dump = startup.kernel().dump();
        node.observe(dump);
        startup.host().rememberCard(startup.memory().facts(), dump, startup.links());
        if (node.self().grant().namesKey() && !AdvertisementCodec.hasRoomForSignature(node.self())) {
            throw ExitException.config(
                    "grant: it names a node key, but with so many subnets this host's claim has no room for a signature; sign one with fewer prefixes, or without --node-key");
        }
        return new Prepared(node, routing, traffic);
    }

    /** Connects gossip and kernel notifications to the loop, and starts them and the subsystems. */
    private Joined join(Startup startup, Prepared host, ControlApi api) throws KernelException, MembershipException {
        ConvergenceTimer convergence = new ConvergenceTimer(metrics::converged);
        EventRouter router = new EventRouter(events, convergence, attribution, startup.keyProofs());
        StateDirectory disk = startup.memory().directory();
        PeerCacheFile peerCache = new PeerCacheFile(disk);
        recorder.continueWith(host.node.gossipSettings().remembered());
        GossipSockets sockets = new GossipSockets(host.node.gossipSettings());
        GossipDriver driver = resources.add(host.node.gossip(sockets, new RejoinFile(disk), router));
        KernelMonitor monitor = resources.add(KernelMonitor.start(startup.linux(), router));

        Advertisement self = host.node.self();
        addMemberSubsystems(startup, self, sockets, driver, api);

        SignOfLife hosts = Node.signOfLife(sockets, driver, host.routing.tunnel());
        AgentContext context = host.node
                .context(driver, events, System::nanoTime)
                .askHosts(peer -> hosts.ask(peer, answer -> events.answered(peer.name(), peer.boot(), answer)))
                .paths(host.routing.paths(), host.routing.probes())
                .storePeers(peerCache::keep)
                .newMesh(startup.memory().startsNewMesh(startup.keys().keyring()))
                .keyProofs(startup.keyProofs())
                .exclusions(startup.exclusions())
                .reportTo(observers(startup, host, sockets, monitor, convergence));
        startup.autoSubnet().ifPresent(auto -> context.subnetAdvice("run 'onlink renumber' to choose another one"));
        Joined mesh = new Joined(host.node.agent(context), driver, peerCache);
        addMetrics(startup, self, sockets, driver, monitor, mesh.agent);

        start(startup, sockets, driver);
        startup.memory().started(nodeIp, startup.nodeKey().key());
        LOG.info(
                "node {} at {} advertises {} (onlink {}, protocol 114, {} seeds)",
                self.name(),
                nodeIp,
                self.subnets(),
                version.version(),
                given.seeds().size());
        joined = true;
        return mesh;
    }

    /** The subsystems that need this node's advertisement. */
    private void addMemberSubsystems(
            Startup startup, Advertisement self, GossipSockets sockets, GossipDriver driver, ControlApi api) {
        StateDirectory disk = startup.memory().directory();
        subsystems.add(new StaleSeeds(given.seeds(), self, driver::namedSeeds));

        sockets.adviseBy(subsystems.add(new NatHosts(self, given.tunnel(), driver, history))::advise);
        subsystems.add(new SizeReport(driver::isFull, history));
        Roster roster = subsystems.add(new Roster(self, ListFile.dead(disk), InstantSource.system()));
        Rotations rotations = subsystems.add(rotations(startup, self, roster));
        subsystems.add(new MeshApi(
                api::status,
                () -> sockets.counters().unknownKeys().keySet(),
                roster,
                () -> MeshWide.of(
                        given, startup.keys().keyring(), startup.grants().authority()),
                rotations::gone,
                driver.delivery()::send));
        Peer host = new Peer(self.name(), nodeIp, subnets, 0, self.features());
        subsystems.add(
                new HostNames(given, host, HostsFile.SYSTEM, () -> api.status().paths()));
        if (NameService.isNeeded(given)) {
            subsystems.add(new NameService(given, host, () -> api.status().paths(), history));
        }
    }

    /** All that learn of each pass. */
    private Consumer<PassReport> observers(
            Startup startup,
            Prepared host,
            GossipSockets sockets,
            KernelMonitor monitor,
            ConvergenceTimer convergence) {
        Consumer<PassReport> nodeIpWatch = watchNodeIp(startup, sockets);
        return report -> {
            monitor.watch(report.conflicts());
            monitor.watchRoutesTo(
                    host.routing.carriers().neighbourCandidates(report.status().view()));
            passMetrics.count(report);
            host.traffic.update(report);
            convergence.record(report);
            recorder.record(report, System.nanoTime());
            subsystems.all().forEach(subsystem -> subsystem.afterPass(report));
            nodeIpWatch.accept(report);
            watchdog.passed(LoopWatchdog.ROUTES);
        };
    }

    private void addMetrics(
            Startup startup,
            Advertisement self,
            GossipSockets sockets,
            GossipDriver driver,
            KernelMonitor monitor,
            Agent agent) {
        metrics.node(given.nodeName(), nodeIp, self.subnets());
        metrics.add(new GossipMetrics(sockets::counters, driver::suspicions, driver.counts(), recorder.events()));
        driver.counts().onRoundTrip(metrics::roundTrip);
        NetlinkCounts netlink = startup.linux().counts();
        metrics.add(to -> {
            to.set(Metric.NETLINK_REQUESTS, netlink.requests());
            to.set(Metric.NETLINK_ERRORS, netlink.errors());
            to.set(Metric.NETLINK_DUMP_RETRIES, (double) netlink.interruptedDumps());
            to.set(Metric.NETLINK_OVERRUNS, (double) monitor.overruns());
            to.set(Metric.LOOP_LAG, driver.counts().lag().worst(System.nanoTime()) / 1e9, "gossip");
            to.set(Metric.LOOP_LAG, agent.lag().worst(System.nanoTime()) / 1e9, "reconcile");
            to.set(Metric.LOG_EVENTS, Logging.events());
            to.set(Metric.INPUT_FAULTS, InputFaults.counts());
        });
    }

    private Rotations rotations(Startup startup, Advertisement run, Roster roster) {
        Self self = new Self(
                new Host(KnownNode.of(run, 0), Host.State.ALIVE, run.boot()),
                startup.nodeKey(),
                given.acceptKeys() && !given.insecure(),
                startup.grants().authority());
        return new Rotations(
                self,
                startup.keys(),
                startup.exclusions(),
                startup.memory().directory(),
                new Rotations.Loop(events::pathsChanged, events::leave, roster::hasLeftUnseen, !given.kubernetes()),
                history);
    }

    private void start(Startup startup, GossipSockets sockets, GossipDriver driver)
            throws KernelException, MembershipException {
        startup.keepSeedsReachable(driver::seeds);
        if (given.kubernetes()) {
            driver.awaitDiscovery();
        }
        driver.start();
        startup.keys().supply(sockets);
        if (startup.publicAddress().needsCheck()) {
            sockets.checkAddress(driver, startup.publicAddress()::found);
        }
        Messenger messenger = new Messenger(sockets, driver);
        for (Subsystem subsystem : subsystems.all()) {
            subsystem.start(messenger, driver);
        }
    }

    /** Stops the agent when a detected node IP has changed. */
    private Consumer<PassReport> watchNodeIp(Startup startup, GossipIo timer) {
        NodeIpWatch watch = new NodeIpWatch(
                (dump, heard) -> startup.host().otherNodeIp(dump, startup.links(), heard),
                () -> timer.schedule(events::kernelChanged, NodeIpWatch.SETTLED.toNanos()));
        return report -> Optional.ofNullable(report.result())
                .flatMap(result -> watch.check(result.dump(), report.status().viewComplete(), System.nanoTime()))
                .ifPresent(now -> {
                    LOG.error(
                            "the node IP changed from {} to {}; stopping, so that the service manager starts the agent with the new one",
                            nodeIp,
                            now);
                    nodeIpChanged = true;
                    events.stop();
                });
    }

    /**
     * Leaves the mesh and removes this host's routes.
     *
     * @return 0 even if the kernel refused to remove something: after a failure systemd would start the agent again
     */
    private int leave(Startup startup, Prepared host, Joined mesh) {
        // No new workload may get an address of the subnet.
        subsystems.find(Workloads.class).ifPresent(workloads -> workloads.leave(false));
        startup.memory().leave(startup.keys().keyring());
        mesh.peerCache.keep(List.of());
        startup.state().surrender();
        mesh.membership.leave();
        // A probe needs no route through the tunnel. Without one, no IPsec policy would match it.
        subsystems.find(PathSubsystem.class).ifPresent(PathSubsystem::close);
        Response response = withdraw(host.node.reconciler());
        subsystems.all().forEach(subsystem -> subsystem.leave(response.status() == 200));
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

    /** Ends this run after the pass, and starts the next one in the same process. Any thread. */
    private void restart() {
        startAgain = true;
        events.stop();
    }

    @Override
    public void reload() {
        reloading = true;
        restart();
    }

    /** Ends without removing routes, so that traffic goes on. */
    private int stop(Joined mesh) {
        if (given.onStop() == Config.OnStop.LEAVE && !startAgain) {
            mesh.membership.leave();
        }
        LOG.info(startAgain ? "starting again; routes stay" : "stopped; routes stay. To remove them: onlink cleanup");
        refuseLeave();
        return nodeIpChanged ? ExitException.UNAVAILABLE : 0;
    }

    /** Answers {@code onlink leave}, also if it comes later, when the agent stops for another reason. */
    void refuseLeave() {
        leaveResponse.complete(
                Response.text(
                        503,
                        "the agent is already stopping; run 'onlink cleanup' when it has stopped, or 'onlink leave' after its next start"));
    }

    @Override
    public NodeStatus.Self self() {
        return new NodeStatus.Self(
                given.nodeName(),
                nodeIp,
                subnets,
                version.version(),
                given.encrypt().name().toLowerCase(Locale.ROOT));
    }

    @Override
    public CompletionStage<Response> requestLeave() {
        events.leave();
        return leaveResponse;
    }

    /** Refused as long as this host gets the traffic of its subnet. */
    @Override
    public CompletionStage<Response> requestRenumber(NodeStatus status) {
        String subnet = Prefix.joined(subnets);
        if (given.autoSubnet().isEmpty()) {
            return CompletableFuture.completedFuture(Response.text(
                    409,
                    "this host's settings have the subnet " + subnet
                            + "; change it with 'onlink set --force subnet=PREFIX'"));
        }
        if (status.refused().stream()
                .noneMatch(one -> one.member().equals(given.nodeName())
                        && one.subnets().stream().anyMatch(subnets::contains)
                        && one.reason() != Rejection.Reason.NODE_IP)) {
            return CompletableFuture.completedFuture(
                    Response.text(200, "no other host has the subnet " + subnet + "; this host keeps it"));
        }
        renumbering = true;
        return requestLeave();
    }

    /** Ends this run, so that the next one chooses another subnet. Routes to peers stay. */
    private int giveUpSubnet(Startup startup) {
        startAgain = true;
        startup.state().surrender();
        String text =
                "another host has " + subnets.stream().map(Prefix::toString).collect(Collectors.joining(" or "))
                        + ", so this host chooses another subnet now; 'onlink status' shows it in a few seconds. Then give the"
                        + " workloads of this host addresses from it";
        LOG.info("{}", text);
        leaveResponse.complete(Response.text(200, text));
        return 0;
    }

    /** On SIGTERM and SIGINT, stops the loop and waits until everything is closed. Before the loop runs, it waits for nothing. */
    private void stopOnSignal() {
        if (joined) {
            events.stop();
            try {
                if (!ended.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                    LOG.warn("the agent did not stop within {} s; exiting without waiting for it", STOP_SECONDS);
                    Logging.end();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        } else if (ended.getCount() > 0) {
            LOG.info("stopped by a signal before this host had joined the mesh");
            Logging.end();
        }
    }
}
