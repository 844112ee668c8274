package io.onlink.feature.encryption;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.error.IoErrors;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.route.Protection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects encryption to the agent. It has no thread and no socket until a pair needs keys, or until keys of an earlier
 * time show up here or on a peer: their use has to end in agreement. So a private mesh pays nothing for it.
 */
public final class Encryption implements Subsystem, Protection, EncryptionThread.Listener {
    /** A peer moves its routes to WireGuard within this many seconds after this host. No message confirms that. */
    private static final long WIREGUARD_SETTLES = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Encryption.class);

    private final TunnelSettings links;
    private final OwnEncryption own;
    private final EspSupport support;
    private final History history;
    private final ProblemLog problems;
    private final Loop loop;

    private volatile @Nullable EncryptionThread thread;
    private @Nullable Messenger messenger;

    /** Whether a peer has sent a key message. */
    private volatile boolean asked;

    private volatile EspReconciler.Result last = new EspReconciler.Result(Map.of(), 0, 0);
    private volatile PairReport report = PairReport.NONE;
    private volatile boolean knowsAllPeers;
    private final AtomicBoolean planChanged = new AtomicBoolean();

    /** What was last logged about each peer. Belongs to the pass. */
    private final Map<NodeName, Kind> logged = new HashMap<>();

    /**
     * The rest of the agent.
     *
     * @param pairs takes the state of all pairs by node IP, after it has changed
     * @param passSoon asks for a pass of the loop, which also updates the advertisement
     * @param members gives the other hosts, also those that have no routes and are expected back
     * @param alive called every few seconds while the thread runs
     * @param expelling whether a mesh key was deleted or a host removed lately. Hosts without routes then lose their
     *     IPsec keys at once
     * @param policies must make sure that no later packet skips the new policy
     */
    public record Loop(
            Consumer<Map<Ipv4, PairStatus>> pairs,
            Runnable passSoon,
            Supplier<List<HostEntry>> members,
            Runnable alive,
            BooleanSupplier expelling,
            Xfrm.PolicyListener policies) {}

    /** Takes over what a previous run has left, before the tunnel is set up. */
    public Encryption(TunnelSettings links, OwnEncryption own, Loop loop, History history) throws KernelException {
        this.links = links;
        this.own = own;
        this.support = own.esp();
        this.loop = loop;
        this.history = history;
        this.problems = new ProblemLog(history);
        openIf(support.hasLeftovers());
    }

    /** Creates the thread if it is missing and needed. Runs on the loop's thread. */
    private void openIf(boolean needed) throws KernelException {
        if (thread != null || !support.hasXfrm() || !(needed || own.config().encrypt() == Config.Encrypt.REQUIRE)) {
            return;
        }
        try {
            EncryptionThread opened =
                    new EncryptionThread(this::settings, links.tunnel(), support, this, loop.policies);
            thread = opened;
            if (messenger != null) {
                opened.start(messenger);
            }
        } catch (IOException e) {
            throw new KernelException("cannot open the socket that tests IPsec keys: " + IoErrors.text(e), "");
        }
    }

    private EspSettings settings(int testPort) {
        Config config = own.config();
        List<Outer> ipip = List.of(Outer.IPIP, Outer.FOU);
        List<Outer> shared = links.subnet(Family.IPV6).isPresent() ? List.of(Outer.IPIP, Outer.FOU, Outer.GRE) : ipip;
        // The guard can close the link for IPv6 to strangers without harm to other GRE tunnels.
        List<Outer> closed = config.encrypt() != Config.Encrypt.REQUIRE
                ? List.of()
                : config.guard() == Config.PacketGuard.OFF ? shared : ipip;
        Set<Feature> features = own.features();
        features.addAll(config.carriers().mode() == CarrierSettings.Mode.VTI ? Set.of(Feature.VTI) : Set.of());
        return new EspSettings(
                links.nodeIp(),
                features,
                testPort,
                shared,
                closed,
                awaited(Upgrade.Awaited::address).collect(Collectors.toSet()));
    }

    private <T> Stream<T> awaited(Function<Upgrade.Awaited, T> part) {
        return own.upgrade().awaited(own.config()).stream().map(part);
    }

    @Override
    public Attachment offer(Attachment attachment) {
        return attachment.awaiting(awaited(Upgrade.Awaited::key).toList());
    }

    @Override
    public Set<Feature> advertise(Set<Feature> features) {
        return own.updated(features);
    }

    @Override
    public void follow(Dump dump) {
        support.follow(dump);
    }

    @Override
    public void widen(Plan plan) throws KernelException {
        boolean encrypts = plan.peers().stream().anyMatch(to -> to.peer().mode() != PairMode.PLAIN);
        if (encrypts && support.test()) {
            loop.passSoon.run();
        }
        // A route of the previous run may lead to a public address before its peer is known.
        openIf(encrypts || asked || (hasPublicRoute(plan) && PairMode.wish(own.features(), true) == PairMode.REQUIRE));
        EncryptionThread running = thread;
        if (running != null) {
            running.protection.widen(plan);
        }
    }

    private boolean hasPublicRoute(Plan plan) {
        return plan.kept().routes().stream().anyMatch(support::isPublic);
    }

    /** The policies match only tunnel packets, and WireGuard needs none. */
    @Override
    public boolean cannotCover(Route route) {
        boolean hidden = route.via().isWireGuard()
                || (support.hasPolicies() && route.via().form() != Via.Form.GATEWAY);
        return !hidden
                && PairMode.wish(own.features(), support.isPublic(route)) == PairMode.REQUIRE
                && awaited(Upgrade.Awaited::address).noneMatch(route.gateway()::equals);
    }

    @Override
    public void narrow(Plan plan) throws KernelException {
        widen(plan);
    }

    @Override
    public void start(Messenger gossip, Membership membership) {
        messenger = gossip;
        EncryptionThread running = thread;
        if (running != null) {
            running.start(gossip);
        }
        gossip.listen(FrameType.KEYS, this::receive);
    }

    private boolean receive(Ipv4 from, long boot, byte[] payload) {
        EncryptionThread running = thread;
        if (running != null) {
            return running.receive(from, boot, payload);
        }
        // The peer repeats its message, and the thread answers it then.
        boolean valid = EspMessage.decode(payload).isPresent();
        if (valid && !asked) {
            asked = true;
            loop.passSoon.run();
        }
        return valid;
    }

    /** The key exchange hears gossip also after a pass that has failed: a peer may have rebooted. */
    @Override
    public void afterPass(PassReport pass) {
        ReconcileResult result = pass.result();
        if (result != null) {
            report = report.after(result, pass.paths(), now());
        }
        knowsAllPeers = result != null && pass.status().viewComplete();
        planChanged.set(true);
        followUpgrade();
        EncryptionThread running = thread;
        if (running == null) {
            return;
        }
        if (result != null) {
            running.links(Stream.concat(
                            Stream.of(links.tunnel()),
                            result.dump().devices().stream()
                                    .filter(link -> !link.isWireGuard())
                                    .map(Device::name))
                    .toList());
        }
        running.protection.observe(result, pass.peers(), pass.paths(), loop.expelling.getAsBoolean());
        running.wake();
    }

    private static long now() {
        return InstantSource.system().instant().getEpochSecond();
    }

    private void followUpgrade() {
        if (knowsAllPeers && own.upgrade().follow(own.config(), report.peers(), this::isReady, loop.members)) {
            loop.passSoon.run();
        }
    }

    /** Returns whether both ends encrypt, so that the pair can require that without a loss. */
    private boolean isReady(Peer peer) {
        PairStatus pair = status(peer);
        return peer.mode() != PairMode.PLAIN
                && pair.kind() == Kind.ENCRYPTED
                && (pair.sendsEsp() || Math.abs(now() - pair.since()) >= WIREGUARD_SETTLES);
    }

    /** Returns the pairs that would lose packets if this host had that value now. */
    private Map<Peer, PairStatus> unready(Config.Encrypt value) {
        Set<Feature> wish = OwnEncryption.wish(value);
        Map<Peer, PairStatus> unready = new LinkedHashMap<>();
        for (Peer peer : report.peers()) {
            if (!peer.requiresEncryption()
                    && PairMode.wish(wish, peer.isPublic()) == PairMode.REQUIRE
                    && !isReady(peer)) {
                unready.put(peer, status(peer));
            }
        }
        return unready;
    }

    /** Starts or extends the trial of a value. Returns why that value is not safe yet. */
    public Optional<String> tryOut(Config.Encrypt value) {
        own.tryOut(value);
        loop.passSoon.run();
        if (!knowsAllPeers) {
            return Optional.of("the agent is starting");
        }
        Map<Peer, PairStatus> unready = unready(value);
        List<NodeName> names = unready.keySet().stream().map(Peer::name).toList();
        return unready.values().stream()
                .findFirst()
                .map(pair -> "encrypt=" + value.name().toLowerCase(Locale.ROOT) + " would cut off "
                        + Problem.some(names) + ": traffic with " + names.get(0) + " is " + pair.text());
    }

    public void endTrial() {
        own.endTrial();
        loop.passSoon.run();
    }

    /** Applies the settings file's value of {@code encrypt}. Returns false if the file needs a restart. */
    boolean followFile() throws ConfigException {
        Config before = own.config();
        if (!own.followFile()) {
            return false;
        }
        if (!before.differences(own.config()).isEmpty()) {
            LOG.info("the setting encrypt is now {}", own.config().text(Setting.ENCRYPT));
        }
        loop.passSoon.run();
        return true;
    }

    @Override
    public void running(String trouble) {
        loop.alive.run();
        followUpgrade();
        problems.update(trouble.isEmpty() ? List.of() : List.of(Code.ENCRYPT.error(trouble)));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // most passes change no status
    public void passed(EspReconciler.Result result) {
        Map<Ipv4, PairStatus> before = last.pairs();
        last = result;
        if (!planChanged.getAndSet(false) && result.pairs() == before) {
            return;
        }
        loop.pairs.accept(result.pairs());
        Map<NodeName, PairStatus> pairs = pairs();
        logged.keySet().retainAll(pairs.keySet());
        pairs.forEach((peer, pair) -> {
            if (pair.kind() != Kind.NEGOTIATING && pair.kind() != logged.getOrDefault(peer, Kind.OFF)) {
                logged.put(peer, pair.kind());
                String text = "traffic with " + peer + " is " + pair.text();
                (pair.kind().isProblem() ? LOG.atWarn() : LOG.atInfo()).log("{}", text);
                history.add(
                        HistoryEvent.What.ENCRYPTION_CHANGED,
                        peer.text(),
                        text,
                        Map.of("state", pair.kind().label()));
            }
        });
    }

    private Map<NodeName, PairStatus> pairs() {
        Map<NodeName, PairStatus> pairs = new LinkedHashMap<>();
        report.peers().forEach(peer -> pairs.put(peer.name(), status(peer)));
        return pairs;
    }

    private PairStatus status(Peer peer) {
        return report.status(peer, last.pairs(), support);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems.current().forEach(to::problem);
        new EncryptionStatus(own.config(), support, own.upgrade())
                .describe(to.detailed(report.peers(), Peer::name), this::status, to);
    }

    @Override
    public void measure(Readings to) {
        pairs().forEach((peer, pair) -> measure(peer, pair, to));
        to.set(Metric.ENCRYPTION_KEY_CHANGES, (double) last.keyChanges());
        if (thread != null) {
            to.set(Metric.ENCRYPTION_DROPPED, (double) Xfrm.droppedUnencrypted());
        }
    }

    static void measure(NodeName peer, PairStatus pair, Readings to) {
        to.add(Metric.ENCRYPTION_PEERS, 1, pair.kind().label());
        if (pair.kind() != Kind.OFF
                && to.shows(peer.text(), pair.kind().isProblem() || pair.kind() == Kind.NEGOTIATING)) {
            to.set(Metric.PEER_ENCRYPTION, 1, peer.text(), pair.kind().label());
        }
        if (to.perPeer() && pair.kind() == Kind.ENCRYPTED) {
            to.set(Metric.PEER_ENCRYPTED_SINCE, (double) pair.since(), peer.text());
        }
    }

    /** A holder of that key may have taken part in a key exchange. */
    @Override
    public void keyDeleted() {
        EncryptionThread running = thread;
        if (running != null) {
            running.protection.rekey();
            running.wake();
        }
    }

    /** {@code onlink rekey}. */
    public Response rekey() {
        long pairs = pairs().values().stream().filter(PairStatus::hasKeys).count();
        if (pairs == 0) {
            return Response.text(
                    409,
                    report.peers().stream().allMatch(peer -> peer.mode() == PairMode.PLAIN)
                            ? "there are no keys to replace, because no traffic is encrypted with IPsec"
                            : "there are no keys to replace; 'onlink status' shows why");
        }
        keyDeleted();
        return Response.text(200, "replacing the keys for " + pairs + (pairs == 1 ? " peer" : " peers"));
    }

    /** Removes all keys and policies, unless a route is left that needs them. */
    @Override
    public void leave(boolean clean) {
        // The next mesh of this host is not the upgraded one.
        own.upgrade().end();
        try {
            if (clean && thread != null) {
                close();
                Xfrm.removeAll(links.tunnel());
            }
        } catch (KernelException | IOException e) {
            LOG.warn("{}; run 'onlink cleanup'", e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        EncryptionThread running = thread;
        if (running != null) {
            running.close();
        }
    }
}
