package io.onlink.feature.names;

import io.onlink.base.config.Config;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Family;
import io.onlink.base.thread.Job;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.RootRequest;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Readings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps dnsmasq's files current, and says if it does not run.
 *
 * <p>The agent may not start units. While dnsmasq has other files than it should, the agent sends a {@link RootRequest}.
 */
public final class NameService implements Subsystem {

    private static final Duration CHECK = Duration.ofSeconds(5);

    /** How long systemd may take to give dnsmasq new files, and to start it. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** The name server's socket as {@code /proc/net/udp} prints it, with the address in the byte order of the host. */
    private static final String SOCKET = String.format(
            ": %08X:0035 ",
            ByteBuffer.wrap(Network.RESOLVER.bytes())
                    .order(ByteOrder.nativeOrder())
                    .getInt());

    private static final Problem NOT_RUNNING = Code.DNS
            .error("dnsmasq does not run with the present names")
            .run("see 'journalctl -u onlink-dns -u onlink-names'; to try again", "onlink names");

    private final Job job = new Job("onlink-dns", this::update);
    private final Config config;
    private final Peer self;
    private final Supplier<List<PathStatus>> paths;
    private final Supplier<String> services;
    private final IntUnaryOperator mtu;
    private final ProblemLog problems;
    private final AtomicReference<@Nullable ReconcileResult> news = new AtomicReference<>();
    private final LookupCheck lookups = new LookupCheck();
    private volatile @Nullable ResolverFiles wanted;

    // Used only by the job's thread.
    private ResolverFiles files = ResolverFiles.NONE;
    private ContainerBridges bridges = ContainerBridges.NONE;
    private String instances = "";
    private boolean instancesAreNew;
    private final RootRequest request;

    /**
     * Takes the arguments of {@link HostNames}, and two more.
     *
     * @param services gives further lines in the format of hosts(5)
     * @param mtu gives the MTU of the workloads from that of a new network
     */
    public NameService(
            Config config,
            Peer self,
            Supplier<List<PathStatus>> paths,
            Supplier<String> services,
            IntUnaryOperator mtu,
            History history) {
        this.mtu = mtu;
        this.services = services;
        this.config = config;
        this.self = self;
        this.paths = paths;
        this.request = new RootRequest(config.runDir(), PATIENCE);
        this.problems = new ProblemLog(history);
    }

    /** Whether an agent has to run dnsmasq, or to stop the dnsmasq of its earlier run. */
    public static boolean isNeeded(Config config) {
        return config.dns() || ResolverFiles.exist();
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null && result.workloadMtu() > 0) {
            news.set(result);
            // The delay gathers the passes of a burst. An update costs more in a large mesh.
            job.runWithin(
                    Duration.ofMillis(Math.min(200, 20 + result.view().peers().size())));
        }
    }

    private void update() {
        try {
            if (config.dns()) {
                job.runWithin(CHECK);
                prepare();
            }
            ResolverFiles now = config.dns() ? files.on(ResolverHost.facts()) : files;
            if (!now.equals(wanted) && problems.current().isEmpty()) {
                request.renew();
            }
            wanted = now;
            String stamp = Files.exists(ResolverFiles.APPLIED) ? Files.readString(ResolverFiles.APPLIED) : "";
            boolean applied = config.dns() ? stamp.equals(now.stamp()) : !ResolverFiles.exist();
            boolean hasInstances = !config.dns() || ServicesFile.offer(config.runDir(), instances);
            if (applied && instancesAreNew) {
                // Root has done the earlier work, so the time of that request does not count for the new one.
                request.renew();
            }
            if (config.dns() && stamp.startsWith(now.settingsStamp())) {
                if (!applied || !hasInstances) {
                    request.sendQuickly();
                }
            } else if (!applied) {
                request.send();
            }
            // In a busy mesh, each check may find new instances. That is no sign of a fault.
            boolean copied = hasInstances || instancesAreNew;
            instancesAreNew = false;
            boolean listens = config.dns() && isListening();
            // Without the socket, the query could follow the default route.
            lookups.run(() -> listens && answers());
            if (request.isLate(!config.dns() || (applied && copied && listens))) {
                problems.update(List.of(ResolverHost.portLeft().orElse(NOT_RUNNING)));
            } else {
                problems.update(listens ? lookups.problem().stream().toList() : List.of());
            }
        } catch (KernelException e) {
            problems.update(List.of(Code.DNS.error("cannot keep the name server from the underlay: " + e.text())));
        } catch (IOException e) {
            problems.update(List.of(Code.DNS.error("cannot update the name server: " + IoErrors.text(e))));
        }
    }

    /** This comes before the request to root, so that dnsmasq never starts without it. */
    private void prepare() throws KernelException {
        ReconcileResult result = news.getAndSet(null);
        if (result != null) {
            String before = instances;
            instances = services.get();
            instancesAreNew = !instances.equals(before);
            List<Peer> peers = result.view().peers();
            files = ResolverFiles.of(
                            self,
                            Network.of(config, self.subnets(), mtu.applyAsInt(result.workloadMtu())),
                            config.tunnel(),
                            peers,
                            HostNames.lines(self, peers, paths))
                    .with(ReverseZones.of(config, self, result.plan().unreachable()));
            bridges = BridgePort.containerBridges(
                    result.dump().links(),
                    config.bridge().orElse(""),
                    result.dump().gateways());
        }
        ResolverTable.ensure(config, Family.IPV4.among(self.subnets()).get(0).tunnelAddress(), bridges);
    }

    private boolean answers() {
        return DnsAnswer.ask(Network.RESOLVER.toString(), "onlink", 1).isAnswer();
    }

    private static boolean isListening() throws IOException {
        try (Stream<String> sockets = Files.lines(Path.of("/proc/self/net/udp"))) {
            return sockets.anyMatch(line -> line.contains(SOCKET));
        }
    }

    /** Empty before the first pass. Any thread. */
    public Optional<ResolverFiles> wanted() {
        return Optional.ofNullable(wanted);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (config.dns()) {
            Network network = Network.of(config, self.subnets(), 0);
            to.fact(
                    "dns",
                    Network.RESOLVER + "; workloads are NAME." + ResolverFiles.domain(self)
                            + network.forGuests(network.pools().get(0))
                                    .map(range -> "; DHCP in " + range)
                                    .orElse(""));
        }
        problems.current().forEach(to::problem);
        if (to.isThorough()) {
            ResolverHost.sharedNames(ResolverFiles.domain(self)).ifPresent(to::problem);
            if (RootRequest.helperRuns()) {
                ResolverHost.silentRuntimes(ResolverFiles.DIRECTORY).forEach(to::problem);
            }
        }
        wanted().map(ResolverFiles::ambiguous)
                .filter(names -> !names.isEmpty())
                .ifPresent(names -> to.problem(Code.DNS
                        .note("DNS leaves out " + Problem.some(names)
                                + ", because the end of such a name is the name of another host")
                        .advise("rename one of the two hosts")));
    }

    @Override
    public void measure(Readings to) {
        if (config.dns()) {
            lookups.measure(to);
        }
    }

    @Override
    public void close() {
        job.close();
    }
}
