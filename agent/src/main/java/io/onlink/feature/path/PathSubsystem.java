package io.onlink.feature.path;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.base.thread.Job;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.guard.rules.GuardReadings;
import io.onlink.feature.path.fallback.FallbackChannel;
import io.onlink.feature.path.fallback.Fallbacks;
import io.onlink.feature.path.fallback.PathMessage;
import io.onlink.feature.path.fallback.Relay;
import io.onlink.feature.path.probe.Flows;
import io.onlink.feature.path.probe.Forwarding;
import io.onlink.feature.path.probe.Pings;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects {@link Paths} to the loop, to gossip and to the packet guard. Any thread.
 *
 * <p>Encryption and the host checks also feed {@link Paths} through this class. The loop shares the pairs that this host relays for
 * with the thread {@code onlink-fallback}, by a lock.
 */
public final class PathSubsystem implements Subsystem, ProbeResults, TunnelQuestions {
    private static final Logger LOG = LoggerFactory.getLogger(PathSubsystem.class);

    private final PathSettings settings;
    private final Relay relay;
    private final GuardReadings guard;
    private final Supplier<Keyring> keys;
    private final PathThread thread;
    private final TrafficWatch traffic;

    /** Signatures, the relay's table and the log must not delay the reply to a probe. */
    private final Worker slow = new Worker("onlink-fallback");

    private final Job leases = new Job(slow, this::expireLeases);

    /** Runs behind the waiting messages and signatures, so that a backlog causes no further offers. */
    private final Job afterMessages = new Job(slow, this::followMessages);

    /** Reading the guard of a large mesh must delay neither probes nor offers. */
    private final Worker guardReader = new Worker("onlink-traffic");

    private final Job drops = new Job(guardReader, this::readDrops);

    private volatile List<String> tunnels = List.of();
    private volatile Forwarding forwarding = Forwarding.UNCHECKED;
    private volatile PeerIndex peers = PeerIndex.NONE;
    private volatile @Nullable Started started;

    private record Started(Messenger messenger, Membership gossip, FallbackChannel channel) {}

    /** Sends nothing before {@link #start}. {@code keys} gives the mesh keys, and {@code proofs} learns which peers have one. */
    public PathSubsystem(
            PathSettings settings,
            Relay relay,
            GuardReadings guard,
            Supplier<Keyring> keys,
            KeyProofs proofs,
            EventQueue events,
            History history)
            throws KernelException {
        this.settings = settings;
        this.relay = relay;
        this.guard = guard;
        this.keys = keys;
        this.traffic = new TrafficWatch(() -> guard.traffic(), this::sentByTunnels);
        this.thread = new PathThread(settings, new Io(proofs, events, new ProblemLog(history)));
    }

    @Override
    public synchronized void start(Messenger messenger, Membership membership) {
        FallbackChannel channel = new FallbackChannel(
                messenger.keys().node(),
                messenger.keys().boot(),
                settings.self().address(),
                relay,
                (to, payload, attempt) -> messenger.send(to, FrameType.FALLBACK, payload, attempt));
        started = new Started(messenger, membership, channel);
        thread.start(keys.get());
        if (!settings.probed().isEmpty()) {
            guardReader.after(TrafficWatch.IDLE_PAUSE, this::readTraffic);
        }
        messenger.listen(FrameType.HEARD, (from, boot, payload) -> {
            thread.tell((paths, now) -> paths.heardThere(boot, now));
            return true;
        });
        messenger.listen(FrameType.UNANSWERED, (from, boot, payload) -> {
            thread.tell((paths, now) -> paths.failsThere(boot, now));
            return true;
        });
        if (settings.hasWireGuard() || settings.has(Feature.RELAYS)) {
            messenger.listen(FrameType.FALLBACK, slow::execute, (from, boot, payload) -> {
                channel.receive(boot, payload, peers, this, System.nanoTime())
                        .ifPresent(message -> thread.tell((paths, now) -> paths.received(message, now)));
                afterMessages.runWithin(Duration.ZERO);
                return true;
            });
        }
    }

    private Started started() {
        return Objects.requireNonNull(started);
    }

    /** See {@link Paths#table}. */
    public PathFacts table() {
        return thread.read(Paths::table);
    }

    /** Sends one probe on a path that the status lists. */
    public CompletableFuture<Pings.Result> ping(NodeName peer, Family family) {
        return thread.ping(peer, family);
    }

    /** See {@link Paths#esp}. */
    public void esp(Map<Ipv4, PairStatus> pairs) {
        thread.tell((paths, now) -> paths.esp(pairs));
    }

    /** See {@link Paths#forwarding}. Most host checks find no change, and so wake no thread. */
    public void forwarding(Forwarding host) {
        if (!host.equals(forwarding)) {
            forwarding = host;
            thread.tell((paths, now) -> paths.forwarding(host));
        }
    }

    @Override
    public synchronized void keysChanged(Keyring keyring) {
        thread.keyring(keyring);
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        thread.tell((paths, now) -> paths.afterPass(result, report.peers(), now));
        peers = report.peers();
        if (result != null) {
            tunnels = result.tunnelLinks(settings.tunnel());
        }
        if (settings.has(Feature.RELAYS)) {
            leases.runWithin(Duration.ZERO);
        }
    }

    @Override
    public CompletableFuture<Boolean> probe(Advertisement advert) {
        return thread.askHost(advert);
    }

    @Override
    public Optional<Ends> ends(Advertisement advert) {
        return thread.read(paths -> paths.ends(advert));
    }

    @Override
    public boolean isRelayed(Advertisement advert) {
        return peers.isRelayed(advert.name());
    }

    @Override
    public Trial inUse(NodeName peer, Family family) {
        return thread.read(paths -> paths.inUse(peer, family));
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return thread.read(paths -> paths.trial(peer, family, carrier));
    }

    @Override
    public boolean isUntried(NodeName peer) {
        return thread.read(paths -> paths.isUntried(peer));
    }

    private void followMessages() {
        thread.tell(Paths::offerSoon);
        expireLeases();
    }

    private void readDrops() {
        Set<DroppedSource> sources = guard.droppedSources();
        thread.tell((paths, now) -> paths.dropped(sources, now));
    }

    private void expireLeases() {
        if (started().channel.expireLeases(peers, System.nanoTime())) {
            leases.runWithin(Fallbacks.TICK);
        }
    }

    private void readTraffic() {
        Flows flows = traffic.read(thread::takeSent);
        guardReader.after(
                traffic.pause(peers.all().size())
                        .plusNanos(10 * started().gossip.overloadDelay()),
                this::readTraffic);
        if (!flows.isEmpty()) {
            thread.tell((paths, now) -> paths.traffic(flows, now));
        }
    }

    private long sentByTunnels() {
        try {
            return ProcFiles.sentPackets(Set.copyOf(tunnels));
        } catch (KernelException e) {
            return 0; // a scrape warns
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        List<PathStatus> all = thread.read(paths -> paths.statuses(to.detailed(), System.nanoTime()));
        to.paths(
                all,
                settings.probed().isEmpty() ? "probe is set to false" : started == null ? "the agent is starting" : "");
        thread.read(paths -> paths.problems(all)).forEach(to::problem);
    }

    @Override
    public void measure(Readings to) {
        if (started == null || settings.probed().isEmpty()) {
            return;
        }
        to.set(Metric.PROBE_UP, thread.isUp() ? 1 : 0);
        thread.read(paths -> paths.all().stream()
                        .map(probes -> probes.prober().counts())
                        .toList())
                .forEach(counts -> PathMetrics.measure(counts, to));
        PathStatus.worstOfEachPeer(thread.read(paths -> paths.statuses(Optional.empty(), System.nanoTime()))).stream()
                .sorted(Comparator.comparingInt(PathStatus::severity).reversed())
                .forEach(path -> PathMetrics.measure(path, to));
    }

    @Override
    public void close() {
        thread.close();
        drops.close();
        leases.close();
    }

    private final class Io implements PathIo {
        private final KeyProofs proofs;
        private final EventQueue events;
        private final ProblemLog log;

        Io(KeyProofs proofs, EventQueue events, ProblemLog log) {
            this.proofs = proofs;
            this.events = events;
            this.log = log;
        }

        @Override
        public void passSoon() {
            events.pathsChanged();
        }

        @Override
        public Membership gossip() {
            return started().gossip;
        }

        @Override
        public void send(Advertisement to, PathMessage message, Attempt attempt) {
            slow.execute(() -> started().channel.send(to, message, attempt));
        }

        @Override
        public void tell(Advertisement advert, FrameType news) {
            started().messenger.sendDirectly(advert, news, new byte[0]);
        }

        @Override
        public void authenticated(Ipv4 nodeIp) {
            proofs.probeFrom(nodeIp);
        }

        @Override
        public void readDrops() {
            drops.runWithin(Duration.ZERO);
        }

        @Override
        public void works(NodeName peer) {
            slow.execute(() -> LOG.info("path to {}: ok", peer));
        }

        @Override
        public void report(List<Problem> problems) {
            slow.execute(() -> log.update(problems));
        }
    }

    /** Stops the probes, because no IPsec policy would match them once the routes are gone. */
    @Override
    public void beforeLeave() {
        close();
    }
}
