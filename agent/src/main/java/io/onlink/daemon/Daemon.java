package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.config.Version;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.Logging;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Resources;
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
import io.onlink.core.liveness.SignOfLife;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.loop.Agent;
import io.onlink.core.loop.AgentContext;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.daemon.RunControl.End;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.Subsystem;
import io.onlink.extension.Subsystems;
import io.onlink.feature.Features;
import io.onlink.feature.grants.TokenReport;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.feature.report.AddressReport;
import io.onlink.feature.report.DiskReport;
import io.onlink.feature.report.LoopStatus;
import io.onlink.feature.report.Roster;
import io.onlink.feature.report.SettingsReport;
import io.onlink.feature.subnet.SubnetAnswers;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.host.preflight.HiddenServers;
import io.onlink.host.preflight.NodeIpWatch;
import io.onlink.linux.model.Dump;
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
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@code onlink agent}: {@link #run} creates the parts of an agent and connects them. */
public final class Daemon {
    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private final Config given;
    private final Version version;
    private final Platform platform;
    private final List<Extension> features;

    /** True if the user has run {@code onlink renumber}, so the agent must choose a new subnet. */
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
    private final RunControl control;

    /**
     * This host's detected public address. It is kept in memory when the agent restarts within its process, because the
     * disk may be unable to store it.
     */
    private final AtomicReference<@Nullable Ipv4> foundAddress = new AtomicReference<>();

    /** Holds the objects that all phases of the agent's startup share. */
    public record Shared(
            Resources resources,
            Subsystems subsystems,
            EventQueue events,
            History history,
            LoopWatchdog watchdog,
            Runnable restart,
            AtomicReference<@Nullable Ipv4> foundAddress) {}

    /**
     * Holds the objects that exist once this host's tunnel is up, before the host joins the mesh. {@code isNew} is true
     * if no earlier run of the agent has left cached peers or routes.
     */
    private record Prepared(Node node, Carriers carriers, TrafficMetrics traffic, boolean isNew) {}

    /** Holds the objects that exist once this host has joined the mesh: the loop, gossip, and the cache of peers. */
    record Joined(Agent agent, Membership membership, PeerCacheFile peerCache) {}

    public Daemon(Config config, Version version, Platform platform, List<Extension> features, boolean renumber) {
        this.features = features;
        this.given = config;
        this.version = version;
        this.platform = platform;
        this.renumber = renumber;
        this.control = new RunControl(config, version, events);
        this.watchdog =
                new LoopWatchdog(config.resync(), ConfigFileCheck.credentials().isPresent());
        this.metrics = new AgentMetrics(version.version(), version.revision(), config.metricsPeerSeries());
        this.passMetrics = new PassMetrics(metrics, config.tunnel(), InstantSource.system());
        this.subsystems = new Subsystems(resources, metrics);
    }

    /**
     * Runs an agent until it is stopped, and returns the exit status. The agent starts again within this process after
     * {@code onlink renumber}, a new public address, or a kernel module that was loaded late.
     */
    public static int run(Config config, Version version) {
        Daemon agent = new Daemon(config, version, Platform.HOST, Features.all(), false);
        int status = agent.run();
        while (agent.control.reason() == End.RESTART || agent.control.reason() == End.RENUMBER) {
            agent = agent.nextRun();
            status = agent.run();
        }
        return agent.control.reason() == End.RELOAD ? OnlinkCommand.RELOAD : status;
    }

    private Daemon nextRun() {
        Daemon next = new Daemon(given, version, platform, features, control.reason() == End.RENUMBER);
        next.foundAddress.set(foundAddress.get());

        return next;
    }

    /** Runs this agent once, until it stops, leaves or has to restart. Returns the exit status. */
    public int run() {
        if (!control.open()) {
            return 0;
        }
        Logging.begin(given.logLevel().name(), given.logFormat() == Config.LogFormat.JSON);
        Shared shared = new Shared(
                resources, subsystems, events, history, watchdog, () -> control.end(End.RESTART), foundAddress);
        try (resources) {
            history.beginRun();
            subsystems.add(new LoopStatus(
                    given.nodeName(), given.tunnel(), given.autoSubnet().isPresent(), history));
            subsystems.add(new SettingsReport(given));
            for (Extension feature : features) {
                feature.awaitStart(given);
            }
            Startup loaded = Startup.load(given, platform, shared);
            control.addresses(loaded.links().nodeIp(), List.of());
            metrics.add(passMetrics);
            subsystems.add(new AddressReport(loaded.links(), history));
            subsystems.add(new DiskReport(loaded.memory().directory()));
            ControlApi api = resources.add(new ControlApi(given, control, subsystems, watchdog, metrics, history));
            AgentParts parts = new AgentParts(
                    given, subsystems, events, history, shared.restart(), watchdog::passed, api::status, api::isReady);
            for (Extension feature : features) {
                feature.open(parts);
            }
            api.open();
            // Resources close in reverse order, so the state files are flushed before the control socket closes. The
            // CLI takes the closing of that socket to mean that the agent has ended.
            resources.add(loaded.memory().directory()::flush);
            loaded.unreachable().install(loaded.kernel());
            subsystems.add(new HiddenServers(given, loaded.linux(), Path.of("/"), history));
            EventRouter router =
                    new EventRouter(events, new ConvergenceTimer(metrics::converged), attribution, loaded.keyProofs());
            Optional<Startup> withSubnets = new SearchRun(
                            loaded, shared, version, router, (sockets, driver) -> start(loaded, parts, sockets, driver))
                    .chooseSubnet(renumber);
            if (withSubnets.isEmpty()) {
                return control.reason().startsAgain()
                        ? 0
                        : control.left(Leaving.withoutSubnet(loaded.kernel(), subsystems));
            }
            Startup startup = withSubnets.get();
            Prepared host = prepareHost(startup, parts);
            startup.links()
                    .subnet(Family.IPV4)
                    .ifPresent(subnet -> api.tunnelIsUp(subnet.tunnelAddress().v4()));
            Joined mesh = join(startup, host, parts, router);
            boolean leave = mesh.agent.run();
            return leave
                    ? control.left(Leaving.member(startup, subsystems, mesh, host.node.reconciler()))
                    : control.stopped(mesh, subsystems, startup.state());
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
            control.close();
        }
    }

    /** Prepares this host for joining the mesh: lets the features add their parts, and creates the tunnel. */
    private Prepared prepareHost(Startup startup, AgentParts parts) throws ExitException, KernelException, IOException {
        List<Prefix> subnets = startup.links().subnets();
        control.addresses(startup.links().nodeIp(), subnets);
        startup.unreachable().ownSubnets(subnets);
        startup.autoSubnet().ifPresent(auto -> {
            LOG.info("this host has the subnet {}", Prefix.joined(subnets));
            auto.settle(subnets);
        });
        TrafficMetrics traffic = new TrafficMetrics(given.tunnel(), ProcFiles::counters);
        metrics.add(traffic);
        for (Extension feature : features) {
            platform.prepare(feature, parts, startup.parts());
        }
        Carriers carriers = subsystems.find(Carriers.class).orElse(Carriers.PLAIN);
        Node node = startup.node(
                version.version(), subnets, traffic.watching(startup.kernel()), carriers, subsystems.protections());
        startup.host().setUp(node.reconciler().with(startup.unreachable()), startup.links());
        Dump dump = startup.kernel().dump();
        node.observe(dump, this::offers);
        startup.host().rememberCard(startup.memory().facts(), dump, startup.links());
        if (node.self().grant().namesKey() && !AdvertisementCodec.hasRoomForSignature(node.self())) {
            throw ExitException.config(
                    "grant: it names a node key, but with so many subnets this host's claim has no room for a"
                            + " signature; sign one with fewer prefixes, or without --node-key");
        }
        subsystems.all().forEach(subsystem -> subsystem.begin(node.self()));
        node.observe(dump, this::offers);
        return new Prepared(
                node,
                carriers,
                traffic,
                node.gossipSettings().remembered().isEmpty()
                        && dump.table().routes().isEmpty());
    }

    private Attachment offers(Attachment ofLinks) {
        Attachment all = ofLinks;
        for (Subsystem subsystem : subsystems.all()) {
            all = subsystem.offer(all);
        }
        return all;
    }

    /** Joins the mesh: connects gossip and the kernel's notifications to the loop, and starts the subsystems. */
    private Joined join(Startup startup, Prepared host, AgentParts parts, EventRouter router)
            throws KernelException, MembershipException {
        StateDirectory disk = startup.memory().directory();
        PeerCacheFile peerCache = new PeerCacheFile(disk);
        recorder.continueWith(host.node.gossipSettings().remembered());
        GossipSockets sockets = new GossipSockets(host.node.gossipSettings());
        GossipDriver driver = resources.add(host.node.gossip(sockets, new RejoinFile(disk), router));
        KernelMonitor monitor = resources.add(KernelMonitor.start(startup.linux(), router));

        Advertisement self = host.node.self();
        features.forEach(feature -> feature.join(parts, startup.parts(), self, driver));
        subsystems.add(meshApi(startup, parts, sockets, driver));

        Optional<PathSubsystem> paths = subsystems.find(PathSubsystem.class);
        SignOfLife hosts = Node.signOfLife(sockets, driver, paths.isPresent() ? paths.get() : TunnelQuestions.NONE);
        boolean newMesh = startup.memory().startsNewMesh(startup.keys().keyring());
        AgentContext context = new AgentContext(
                host.node.reconciler(),
                driver,
                events,
                System::nanoTime,
                advert -> hosts.ask(advert, answer -> events.answered(advert.name(), advert.boot(), answer)),
                observers(startup, host, sockets, monitor, router.convergence()),
                host.node.memory(startup.register(), startup.exclusions(), startup.keyProofs(), peerCache::keep),
                new AgentContext.Additions(
                        paths.isPresent() ? paths.get()::table : () -> PathFacts.NONE,
                        paths.isPresent() ? paths.get() : PathFacts.NONE,
                        this::offers,
                        new SubnetAnswers(startup.register(), driver, newMesh, System.nanoTime()),
                        startup.autoSubnet().isPresent()
                                ? "run 'onlink renumber' to choose another one"
                                : "choose another --subnet"));
        Joined mesh = new Joined(host.node.agent(context), driver, peerCache);
        addMetrics(startup, self, sockets, driver, monitor, mesh.agent);

        start(startup, parts, sockets, driver);
        startup.memory().started(self.nodeIp(), startup.nodeKey().key());
        LOG.info(
                "node {} at {} advertises {} (onlink {}, {} seeds)",
                self.name(),
                self.nodeIp(),
                self.subnets(),
                version.version(),
                given.seeds().size());
        control.joined();
        return mesh;
    }

    private MeshApi meshApi(Startup startup, AgentParts parts, GossipSockets sockets, GossipDriver driver) {
        TokenReport tokens = subsystems.get(TokenReport.class);
        return new MeshApi(
                parts.status(),
                () -> sockets.counters().unknownKeys().keySet(),
                subsystems.get(Roster.class),
                () -> tokens.addTo(MeshWide.of(
                        given, startup.keys().keyring(), startup.grants().authority())),
                driver.delivery()::send);
    }

    /** Starts gossip first, and then the subsystems, which send their messages through gossip. */
    private void start(Startup startup, AgentParts parts, GossipSockets sockets, GossipDriver driver)
            throws KernelException, MembershipException {
        startup.keepSeedsReachable(driver::seeds);
        features.forEach(feature -> feature.connect(parts, sockets, driver));
        driver.start();
        startup.keys().supply(sockets);
        Messenger messenger = new Messenger(sockets, driver);
        for (Subsystem subsystem : subsystems.all()) {
            subsystem.start(messenger, driver);
        }
    }

    /** Returns a callback that gives the report of each pass to the metrics, the history and the subsystems. */
    private Consumer<PassReport> observers(
            Startup startup,
            Prepared host,
            GossipSockets sockets,
            KernelMonitor monitor,
            ConvergenceTimer convergence) {
        Consumer<PassReport> nodeIpWatch = watchNodeIp(startup, host.isNew, sockets);
        return report -> {
            monitor.watch(report.conflicts());
            monitor.watchRoutesTo(
                    host.carriers.neighbourCandidates(report.status().view()));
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
        metrics.node(given.nodeName(), self.nodeIp(), self.subnets());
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

    /** Returns a callback that checks the node IP after each pass, and ends this run if the address has changed. */
    private Consumer<PassReport> watchNodeIp(Startup startup, boolean newHost, GossipIo timer) {
        NodeIpWatch watch = new NodeIpWatch(
                (dump, heard) -> startup.host().otherNodeIp(dump, startup.links(), heard),
                newHost,
                () -> timer.schedule(events::kernelChanged, NodeIpWatch.SETTLED.toNanos()));
        return report -> {
            var result = report.result();
            if (result != null) {
                watch.check(result.dump(), report.status().viewComplete(), System.nanoTime())
                        .ifPresent(now -> control.nodeIpChanged(startup, now, watch.movesAtOnce()));
            }
        };
    }
}
