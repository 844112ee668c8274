package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.config.Config;
import io.onlink.crypto.Keyring;
import io.onlink.gossip.FrameType;
import io.onlink.gossip.Membership;
import io.onlink.gossip.Messenger;
import io.onlink.guard.DroppedSource;
import io.onlink.guard.GuardCounts;
import io.onlink.host.Forwarding;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.TunnelSocket;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.liveness.TunnelQuestions;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.probe.Flows;
import io.onlink.probe.ProbeThread;
import io.onlink.probe.Prober;
import io.onlink.probe.Target;
import io.onlink.route.Fallback;
import io.onlink.route.KernelException;
import io.onlink.route.Link;
import io.onlink.route.LinkCounters;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerEntry;
import io.onlink.route.PeerIndex;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Trial;
import io.onlink.route.TunnelSettings;
import io.onlink.status.Code;
import io.onlink.status.NodeStatus;
import io.onlink.status.PathStatus;
import io.onlink.status.Problem;
import io.onlink.thread.Job;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the probers, one for each family, to the agent. Has none if {@code probe} is false. */
public final class PathProbing implements Subsystem, TunnelQuestions {
    /** How often paths with a problem are looked at again. */
    private static final Duration REVIEW = Duration.ofSeconds(2);

    private final Config config;
    private final TunnelSettings links;
    private final Others others;
    private final ProblemLog log;
    private final PathProblems problems = new PathProblems();
    private final Job review = new Job("onlink-paths", this::review);

    private final Job traffic = new Job("onlink-traffic", this::readTraffic);

    private final TrafficWatch watch;
    private Runnable troubled = () -> {};

    private volatile List<String> tunnels = List.of();

    private volatile Map<Family, ProbeThread> probers = Map.of();
    private volatile PeerIndex peers = PeerIndex.NONE;
    private volatile @Nullable Membership gossip;
    private Forwarding forwarding = Forwarding.UNCHECKED;

    /** The rest of the agent: the mesh keys, and the packet guard's counters by node IP. {@link ProbeThread.Callbacks} explains the last three. */
    public record Others(
            Supplier<Keyring> keys,
            Supplier<Map<Ipv4, GuardCounts.Traffic>> counters,
            Runnable changed,
            Supplier<Set<DroppedSource>> dropped,
            Consumer<Ipv4> authenticated) {}

    public PathProbing(Config config, TunnelSettings links, Others others, History history) {
        this.config = config;
        this.links = links;
        this.others = others;
        this.watch = new TrafficWatch(others.counters, this::sentByTunnels);
        this.log = new ProblemLog(history);
    }

    /** Sets what is called when a path is no longer ok. It must not wait. Before {@link #start}. */
    public void onTrouble(Runnable callback) {
        troubled = callback;
    }

    /** Also lets gossip slow the probes down under overload. */
    @Override
    public synchronized void start(Messenger messenger, Membership membership) {
        gossip = membership;
        ProbeThread.Callbacks callbacks = new ProbeThread.Callbacks(
                others.changed,
                others.dropped,
                name -> peers.named(name)
                        .flatMap(PeerEntry::agent)
                        .ifPresent(peer -> messenger.sendDirectly(peer, FrameType.HEARD, new byte[0])),
                others.authenticated,
                () -> {
                    troubled.run();
                    review.runWithin(log.current().isEmpty() ? REVIEW.dividedBy(4) : REVIEW);
                });
        Map<Family, ProbeThread> started = new EnumMap<>(Family.class);
        for (Prefix subnet : config.probe() ? links.firstSubnets() : List.<Prefix>of()) {
            String link = subnet.family() == Family.IPV4 ? config.tunnel() : "";
            TunnelSocket.Place place = new TunnelSocket.Place(link, subnet.tunnelAddress(), ProbeThread.PORT);
            ProbeThread prober = ProbeThread.start(place, subnet, others.keys.get(), callbacks);
            prober.overloadDelay(membership::overloadDelay);
            prober.forwarding(forwarding);
            prober.avoidFragments(config.pathMtu());
            started.put(subnet.family(), prober);
        }
        probers = started;
        if (!started.isEmpty()) {
            traffic.runWithin(Flows.INTERVAL);
        }
        messenger.listen(FrameType.HEARD, this::heardThere);
    }

    /** What the probes, the kernel, {@code keys} and the agreements with peers say about paths. */
    public PathFacts facts(PathFacts keys, Function<NodeName, Optional<Fallback>> agreed) {
        return new PathFacts() {
            @Override
            public OptionalInt mtu(Peer peer, Family family, String link) {
                ProbeThread prober = probers.get(family);
                return prober == null || !config.pathMtu() ? OptionalInt.of(0) : prober.mtuTo(peer.name(), link);
            }

            @Override
            public Trial trial(NodeName peer, Family family, int carrier) {
                ProbeThread prober = probers.get(family);
                return prober == null ? Trial.UNKNOWN : prober.trial(peer, carrier);
            }

            @Override
            public Trial inUse(NodeName peer, Family family) {
                ProbeThread prober = probers.get(family);
                return prober == null ? Trial.UNKNOWN : prober.inUse(peer);
            }

            @Override
            public boolean hearsAgent(NodeName peer) {
                return target(peer).filter(Target::alive).isPresent();
            }

            @Override
            public boolean blocked(NodeName peer, Family family) {
                ProbeThread prober = probers.get(family);
                return prober != null && prober.blocked(peer);
            }

            @Override
            public boolean encrypted(Ipv4 endpoint) {
                return keys.encrypted(endpoint);
            }

            @Override
            public boolean lacksKeys(Peer peer, Ipv4 endpoint) {
                return keys.lacksKeys(peer, endpoint);
            }

            @Override
            public boolean lacksEsp(Peer peer) {
                return keys.lacksEsp(peer);
            }

            @Override
            public Optional<Fallback> fallback(NodeName peer) {
                return agreed.apply(peer);
            }
        };
    }

    /** The peer with the first family that both hosts have. */
    private Optional<Target> target(NodeName peer) {
        return probers.values().stream()
                .flatMap(prober -> prober.target(peer).stream())
                .findFirst();
    }

    /** The agent with this boot id reports that it receives our probes. The message is empty. */
    private boolean heardThere(Ipv4 from, long boot, byte[] payload) {
        peers.ofRun(boot).ifPresent(peer -> probers.values().forEach(prober -> prober.heardThere(peer.name())));

        return true;
    }

    @Override
    public CompletableFuture<Boolean> probe(Advertisement peer) {
        return probers.values().stream()
                .flatMap(prober -> prober.ask(peer.nodeIp(), peer.subnets()).stream())
                .findFirst()
                .orElseGet(CompletableFuture::new);
    }

    @Override
    public Optional<Ends> ends(Advertisement peer) {
        return Optional.ofNullable(probers.get(Family.IPV4))
                .flatMap(ipv4 -> ipv4.address(peer.nodeIp(), peer.subnets()))
                .map(to -> new Ends(
                        links.subnet(Family.IPV4).orElseThrow().tunnelAddress().v4(), to.v4()));
    }

    @Override
    public boolean isRelayed(Advertisement peer) {
        return target(peer.name()).filter(one -> one.hop().way().isRelayed()).isPresent();
    }

    @Override
    public synchronized void keysChanged(Keyring keys) {
        probers.values().forEach(prober -> prober.keyring(keys));
    }

    /** Tells the probers what this host does with the packets of workloads. Any thread. */
    public synchronized void forwarding(Forwarding now) {
        forwarding = now;
        probers.values().forEach(prober -> prober.forwarding(now));
    }

    /** Tells the probers which peers have routes. */
    @Override
    public void afterPass(PassReport report) {
        peers = report.peers();
        ReconcileResult result = report.result();
        if (result == null) {
            return;
        }
        tunnels = result.tunnelLinks(config.tunnel());
        int mtu = result.dump().link(config.tunnel()).map(Link::mtu).orElse(0);
        boolean allLinks = !result.dump().devices().isEmpty()
                || result.desired().all().stream()
                        .anyMatch(route -> !route.via().isTunnel());
        probers.forEach((family, prober) -> {
            prober.allLinks(allLinks);
            prober.peers(Target.after(result, peers, report.paths(), family), mtu);
        });
    }

    /** Tells the probers where traffic flows. */
    private void readTraffic() {
        traffic.runWithin(
                Flows.INTERVAL.plusNanos(10 * Objects.requireNonNull(gossip).overloadDelay()));
        Flows flows = watch.read(sums -> probers.values().forEach(prober -> prober.takeSent(sums)));
        probers.values().forEach(prober -> prober.traffic(flows));
    }

    private long sentByTunnels() {
        try {
            Map<String, LinkCounters> all = ProcFiles.counters();
            return tunnels.stream()
                    .mapToLong(link -> all.getOrDefault(link, LinkCounters.ZERO).transmitPackets())
                    .sum();
        } catch (KernelException e) {
            return 0; // a scrape warns
        }
    }

    /** Runs again as long as something is wrong. */
    private void review() {
        List<PathStatus> measured = probers.values().stream()
                .flatMap(prober -> prober.troubled().stream())
                .toList();
        problems.ping(measured, peers, Objects.requireNonNull(gossip));
        log.update(problems(measured.stream()
                .map(problems::judged)
                .filter(path -> !problems.isOpen(path))
                .toList()));
        if (!log.current().isEmpty() || measured.stream().anyMatch(PathStatus::down)) {
            review.runWithin(REVIEW);
        }
    }

    /** One path for each peer and family, IPv4 first. */
    private List<PathStatus> paths() {
        return probers.values().stream()
                .flatMap(prober -> prober.paths().stream())
                .map(problems::judged)
                .toList();
    }

    /** One path for each peer. */
    private static Collection<PathStatus> worst(List<PathStatus> paths) {
        Map<NodeName, PathStatus> worst = new LinkedHashMap<>();
        paths.forEach(path -> worst.merge(path.peer(), path, PathStatus::worse));
        return worst.values();
    }

    private List<Problem> problems(List<PathStatus> paths) {
        List<Problem> all = new ArrayList<>();
        probers.values().stream()
                .map(ProbeThread::problem)
                .filter(text -> !text.isEmpty())
                .forEach(text -> all.add(Code.NO_PROBES.error(text)));
        for (PathStatus path : worst(paths)) {
            peers.named(path.peer())
                    .flatMap(entry -> PathProblems.of(path, entry.peer().nodeIp(), config.pathMtu()))
                    .ifPresent(all::add);
        }
        return all;
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        List<PathStatus> paths = paths();
        to.paths(paths, !config.probe() ? "probe is set to false" : probers.isEmpty() ? "the agent is starting" : "");
        problems(paths).forEach(to::problem);
    }

    @Override
    public void measure(Readings to) {
        if (!probers.isEmpty()) {
            to.set(Metric.PROBE_UP, probers.values().stream().allMatch(ProbeThread::isUp) ? 1 : 0);
        }
        probers.values().forEach(prober -> measure(prober.counts(), to));
        worst(paths()).forEach(path -> measure(path, to));
    }

    static void measure(Prober.Counts counts, Readings to) {
        to.add(Metric.PROBES_SENT, (double) counts.sent());
        to.add(Metric.PROBES_ANSWERED, (double) counts.answered());
        to.add(Metric.PROBES_SERVED, (double) counts.served());
    }

    /** Unknown values have no series. */
    static void measure(PathStatus path, Readings to) {
        to.add(Metric.PATHS, 1, path.verdict().label());
        if (!to.perPeer()) {
            return;
        }
        String peer = path.peer().text();
        if (path.up() || path.down()) {
            to.set(Metric.PEER_UP, path.up() ? 1 : 0, peer);
        }
        to.set(Metric.PEER_PROBE_LOSS, path.loss(), peer);
        if (path.roundTripNanos() > 0) {
            to.set(Metric.PEER_RTT, path.roundTripNanos() / 1e9, peer);
        }
        if (path.mtu() > 0) {
            to.set(Metric.PEER_PATH_MTU, path.mtu(), peer);
        }
        // The other verdicts would add ten series with 0 for each peer.
        to.set(Metric.PEER_VERDICT, 1, peer, path.verdict().label());
    }

    @Override
    public void close() {
        traffic.close();
        review.close();
        probers.values().forEach(ProbeThread::close);
    }
}
