package io.onlink.daemon;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Endpoint;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.Logging;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Resources;
import io.onlink.control.ControlApi;
import io.onlink.control.LoopWatchdog;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipSettings;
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
import io.onlink.core.loop.Gate;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.route.Protection;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.status.NodeStatus;
import io.onlink.daemon.RunControl.End;
import io.onlink.extension.LiveConfig;
import io.onlink.extension.Subsystem;
import io.onlink.feature.nat.AddressQuestions;
import io.onlink.feature.report.AddressReport;
import io.onlink.feature.report.DiskReport;
import io.onlink.feature.report.LoopStatus;
import io.onlink.feature.report.SettingsReport;
import io.onlink.feature.subnet.SubnetAnswers;
import io.onlink.host.preflight.ConfigFileCheck;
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
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the objects that all parts of one run share, and creates the parts of the core: the HTTP server, the tunnel,
 * gossip and the loop. {@link Wiring} passes the features' parts to these methods.
 */
final class Core {
    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    /** These are the settings at the start of this run. {@link #settings} has the values that can change. */
    final Config config;

    final LiveConfig settings;
    final Version version;
    final Resources resources = new Resources();
    final EventQueue events = new EventQueue();
    final History history = new History(InstantSource.system());
    final LoopWatchdog watchdog;
    final RunControl control;

    /** One thread adds the subsystems while the agent starts, and any thread may read this list. */
    private final List<Subsystem> subsystems = new CopyOnWriteArrayList<>();

    private final ChangeAttribution attribution = new ChangeAttribution();
    private final HistoryRecorder recorder = new HistoryRecorder(history, attribution);
    private final AgentMetrics metrics;
    private final PassMetrics passMetrics;
    private final ConvergenceTimer convergence;

    /** Creates the parts of an agent, runs its loop, and returns the exit status. */
    interface Body {
        int run() throws ExitException, KernelException, MembershipException, IOException, InterruptedException;
    }

    /**
     * Holds the objects that exist once this host's tunnel is up.
     *
     * @param isNew true if no earlier run of the agent has left cached peers or routes
     */
    record Tunnel(Node node, Carriers carriers, TrafficMetrics traffic, boolean isNew) {}

    /** Holds the sockets and the protocol of one run of gossip. */
    record Gossip(GossipSockets sockets, GossipDriver driver) {}

    /** Holds the objects of a member of the mesh: the loop, gossip, the reconciler, and the cache of peers. */
    record Joined(Agent agent, Membership membership, Reconciler reconciler, PeerCacheFile peerCache) {}

    Core(LiveConfig settings, Version version) {
        this.settings = settings;
        this.config = settings.get();
        this.version = version;
        this.control = new RunControl(settings, version, events);
        this.watchdog =
                new LoopWatchdog(config.resync(), ConfigFileCheck.credentials().isPresent());
        this.metrics = new AgentMetrics(version.version(), version.revision(), config.metricsPeerSeries());
        this.passMetrics = new PassMetrics(metrics, config.tunnel(), InstantSource.system(), System::nanoTime);
        this.convergence = new ConvergenceTimer(metrics::converged);
    }

    /** Runs {@code body}, closes all that it has opened, and returns the exit status. A failed start is logged. */
    int run(Body body) {
        if (!control.open()) {
            return 0;
        }
        Logging.begin(config.logLevel().name(), config.logFormat() == Config.LogFormat.JSON);
        try (resources) {
            history.beginRun();
            add(new LoopStatus(
                    config.nodeName(), config.tunnel(), config.autoSubnet().isPresent(), history));
            add(new SettingsReport(settings));
            return body.run();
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

    /** Adds a subsystem to the status, the metrics and the resources that close with this run. Returns it. */
    <T extends Subsystem> T add(T subsystem) {
        subsystems.add(resources.add(subsystem));
        metrics.add(subsystem);
        return subsystem;
    }

    /** Returns a live view of the subsystems, in the order in which they were added. */
    List<Subsystem> subsystems() {
        return Collections.unmodifiableList(subsystems);
    }

    /** Ends this run, so that the next one begins in the same process. */
    void restart() {
        control.end(End.RESTART);
    }

    /** Creates the HTTP server, with the reports on this host's address and disk. It opens no socket yet. */
    ControlApi api(Startup startup, Function<NodeStatus.Source, List<Endpoint>> featurePages) {
        control.addresses(startup.links().nodeIp(), List.of());
        metrics.add(passMetrics);
        add(new AddressReport(startup.links(), history));
        add(new DiskReport(startup.memory().directory()));
        ControlApi api = resources.add(new ControlApi(
                settings,
                control,
                subsystems(),
                startup.seeds(),
                startup.publicAddress().advertised(),
                featurePages,
                watchdog,
                metrics,
                history));
        add(api.clients());
        // Resources close in reverse order, so the state files are flushed before the control socket closes. The CLI
        // takes the closing of that socket to mean that the agent has ended.
        resources.add(startup.memory().directory()::flush);
        return api;
    }

    /** Returns the listener that passes the events of gossip and kernel to the loop. */
    EventRouter router(Startup startup) {
        return new EventRouter(events, convergence, attribution, startup.keyProofs(), subsystems);
    }

    /** Takes this host's subnets as final, and returns them. */
    List<Prefix> settle(Startup startup) throws KernelException {
        List<Prefix> subnets = startup.links().subnets();
        control.addresses(startup.links().nodeIp(), subnets);
        startup.unreachable().ownSubnets(subnets);
        startup.autoSubnet().ifPresent(auto -> {
            LOG.info("this host has the subnet {}", Prefix.joined(subnets));
            auto.settle(subnets);
        });
        return subnets;
    }

    /**
     * Creates the tunnel, and this run's first advertisement.
     *
     * @param protections each pass widens them in this order, and narrows them in the opposite order
     */
    Tunnel setUpTunnel(Startup startup, Carriers carriers, List<Protection> protections)
            throws ExitException, KernelException, IOException {
        TrafficMetrics traffic = new TrafficMetrics(config.tunnel(), ProcFiles::counters);
        metrics.add(traffic);
        Node node = startup.node(
                version.version(),
                startup.links().subnets(),
                traffic.watching(startup.kernel()),
                carriers,
                protections);
        startup.host().setUp(node.reconciler().with(startup.unreachable()), startup.links());
        Dump dump = startup.kernel().dump();
        node.observe(dump, this::offers);
        node.advertise(this::features);
        startup.host().rememberCard(startup.memory().facts(), dump, startup.links());
        if (node.self().grant().namesKey() && !AdvertisementCodec.hasRoomForSignature(node.self())) {
            throw ExitException.config(
                    "grant: it names a node key, but with so many subnets this host's claim has no room for a"
                            + " signature; sign one with fewer prefixes, or without --node-key");
        }
        subsystems.forEach(subsystem -> subsystem.begin(node.self()));
        node.observe(dump, this::offers);
        return new Tunnel(
                node,
                carriers,
                traffic,
                node.gossipSettings().remembered().isEmpty()
                        && dump.table().routes().isEmpty());
    }

    private Attachment offers(Attachment ofLinks) {
        Attachment all = ofLinks;
        for (Subsystem subsystem : subsystems) {
            all = subsystem.offer(all);
        }
        return all;
    }

    private Set<Feature> features(Set<Feature> advertised) {
        Set<Feature> all = advertised;
        for (Subsystem subsystem : subsystems) {
            all = subsystem.advertise(all);
        }
        return all;
    }

    /** Creates the gossip of this member. It sends nothing before {@link #start}. */
    Gossip gossip(Startup startup, Tunnel tunnel, EventRouter router) {
        GossipSettings settings = tunnel.node.gossipSettings();
        recorder.continueWith(settings.remembered());
        GossipSockets sockets = new GossipSockets(settings);
        RejoinFile places = new RejoinFile(startup.memory().directory());
        return new Gossip(sockets, resources.add(tunnel.node.gossip(sockets, places, router)));
    }

    /**
     * Creates the loop, and connects gossip and the kernel's notifications to it.
     *
     * @param paths gives a snapshot of the results of the path probes
     * @param probes gives their live results
     * @param liveness sends liveness probes through the tunnel
     * @param gate says whether this host may admit new peers
     */
    Joined loop(
            Startup startup,
            Tunnel tunnel,
            Gossip gossip,
            EventRouter router,
            Supplier<PathFacts> paths,
            ProbeResults probes,
            TunnelQuestions liveness,
            Gate gate)
            throws KernelException {
        PeerCacheFile peerCache = new PeerCacheFile(startup.memory().directory());
        KernelMonitor monitor = resources.add(KernelMonitor.start(startup.linux(), router));
        monitor.watchReplacementsIn(Stream.of(startup.rules().overlay(), config.acceptLans(), config.lans())
                .flatMap(List::stream)
                .toList());
        SignOfLife hosts = Node.signOfLife(gossip.sockets, gossip.driver, liveness);
        boolean newMesh = startup.memory().startsNewMesh(startup.keys().keyring());
        Agent agent = tunnel.node.agent(new AgentContext(
                tunnel.node.reconciler(),
                gossip.driver,
                events,
                System::nanoTime,
                advert -> hosts.ask(advert, answer -> events.answered(advert.name(), advert.boot(), answer)),
                observers(startup, tunnel, gossip.sockets, monitor),
                tunnel.node.memory(startup.register(), startup.exclusions(), startup.keyProofs(), peerCache::keep),
                new AgentContext.Additions(
                        paths,
                        probes,
                        this::offers,
                        this::features,
                        gate,
                        new SubnetAnswers(startup.register(), gossip.driver, newMesh, System.nanoTime()),
                        startup.autoSubnet().isPresent()
                                ? "run 'onlink renumber' to choose another one"
                                : "choose another --subnet")));
        addMetrics(startup, tunnel.node.self(), gossip.sockets, gossip.driver, monitor, agent);
        return new Joined(agent, gossip.driver, tunnel.node.reconciler(), peerCache);
    }

    /**
     * Starts gossip first, and then the subsystems, which send their messages through gossip. A host that chooses its
     * subnet calls this twice.
     *
     * @param adviser advises the hosts that ask this one for their public address
     */
    void start(Startup startup, Gossip gossip, AddressQuestions.Adviser adviser)
            throws KernelException, MembershipException {
        GossipDriver driver = gossip.driver;
        startup.keepSeedsReachable(driver::seeds);
        if (config.kubernetes()) {
            driver.awaitDiscovery();
        }
        AddressQuestions questions = AddressQuestions.answerAt(gossip.sockets, adviser);
        if (startup.publicAddress().needsCheck()) {
            questions.check(driver, startup.publicAddress()::found);
        }
        driver.start();
        startup.keys().supply(gossip.sockets);
        Messenger messenger = new Messenger(gossip.sockets, driver);
        for (Subsystem subsystem : subsystems) {
            subsystem.start(messenger, driver);
        }
    }

    /** Runs the loop until this run ends. Returns whether this host must then leave the mesh. */
    boolean runLoop(Startup startup, Advertisement self, Joined mesh) throws InterruptedException {
        startup.memory().started(self.nodeIp(), startup.nodeKey().key());
        LOG.info(
                "node {} at {} advertises {} (onlink {}, {} seeds)",
                self.name(),
                self.nodeIp(),
                self.subnets(),
                version.version(),
                config.seeds().size());
        control.joined();
        return mesh.agent.run();
    }

    /** Returns a callback that gives the report of each pass to the metrics, the history and the subsystems. */
    private Consumer<PassReport> observers(Startup startup, Tunnel host, GossipSockets sockets, KernelMonitor monitor) {
        Consumer<PassReport> nodeIpWatch = watchNodeIp(startup, host.isNew, sockets);
        return report -> {
            monitor.watch(report.conflicts());
            monitor.watchRoutesTo(
                    host.carriers.neighbourCandidates(report.status().view()));
            passMetrics.count(report);
            host.traffic.update(report);
            convergence.record(report);
            recorder.record(report, System.nanoTime());
            subsystems.forEach(subsystem -> subsystem.afterPass(report));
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
        metrics.node(config.nodeName(), self.nodeIp(), self.subnets());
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
