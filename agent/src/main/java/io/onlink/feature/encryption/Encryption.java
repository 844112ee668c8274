package io.onlink.feature.encryption;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.Protection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.encryption.xfrm.XfrmSwitches;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.io.IOException;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects encryption to the agent. With {@code encrypt: off} it has no thread and no socket, unless a previous run has
 * left keys: their use has to end in agreement with the peers.
 */
public final class Encryption implements Subsystem, EncryptionThread.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Encryption.class);

    private final Config config;
    private final Ipv4 nodeIp;
    private final Support support;
    private final History history;
    private final ProblemLog problems;
    private final Loop loop;
    private final Set<Feature> features;
    private final @Nullable EncryptionThread thread;

    private volatile EspReconciler.Result last = new EspReconciler.Result(Map.of(), 0, 0);
    private volatile Plan plan = Plan.EMPTY;
    private final AtomicBoolean planChanged = new AtomicBoolean();

    /**
     * The peers whose traffic goes through WireGuard in all families, and since when, in seconds since 1970. With {@code encrypt: off},
     * only those that require encryption.
     */
    private volatile Map<NodeName, Long> byWireGuard = Map.of();

    /** The sysctl that makes the kernel ignore the policies, or empty. */
    private volatile String bypassed = "";

    /** What was last logged about each peer. Belongs to the pass. */
    private final Map<NodeName, Kind> logged = new HashMap<>();

    /**
     * What this host can do.
     *
     * @param features what it advertises
     * @param obstacle why it cannot encrypt although it should, or empty
     * @param wireGuard whether WireGuard can take the place of ESP
     */
    public record Support(Set<Feature> features, String obstacle, boolean wireGuard) {
        /**
         * The same for a host whose carriers have these features. They lack WireGuard if the guard has fallen back to tc.
         *
         * @throws ExitException if encryption is required, and nothing can do it
         */
        public Support with(Set<Feature> carriers) throws ExitException {
            if (!wireGuard || carriers.contains(Feature.WIREGUARD)) {
                return this;
            }
            if (features.contains(Feature.ENCRYPT_REQUIRED)) {
                throw ExitException.unavailable("encrypt: " + obstacle);
            }
            return new Support(features, obstacle, false);
        }
    }

    /**
     * The rest of the agent.
     *
     * @param pairs takes the state of all pairs by node IP, after it has changed
     * @param alive called every few seconds while the thread runs
     * @param expelling whether a mesh key was deleted or a host removed lately. Hosts without routes then lose their IPsec keys at once
     * @param policies must make sure that no later packet skips the new policy
     */
    public record Loop(
            Consumer<Map<Ipv4, PairStatus>> pairs,
            Runnable alive,
            BooleanSupplier expelling,
            Xfrm.PolicyListener policies) {}

    /** Takes over what a previous run has left, before the tunnel is set up. */
    public Encryption(Config config, TunnelSettings links, Support support, Loop loop, History history)
            throws KernelException, IOException {
        this.config = config;
        this.nodeIp = links.nodeIp();
        this.support = support;
        this.loop = loop;
        this.history = history;
        this.problems = new ProblemLog(history);
        this.features = support.features;
        if (!support.obstacle.isEmpty()) {
            LOG.warn(
                    "{}: {}",
                    support.wireGuard ? "only WireGuard can encrypt" : "traffic is not encrypted",
                    support.obstacle);
        }
        List<Outer> ipip = List.of(Outer.IPIP, Outer.FOU);
        List<Outer> shared = links.subnet(Family.IPV6).isPresent() ? List.of(Outer.IPIP, Outer.FOU, Outer.GRE) : ipip;
        // The guard can close the link for IPv6 to strangers without harm to other GRE tunnels.
        List<Outer> closed = !required(config) ? List.of() : config.guard() == Config.PacketGuard.OFF ? shared : ipip;
        thread = features.contains(Feature.KEY_EXCHANGE)
                ? new EncryptionThread(
                        port -> new EspSettings(nodeIp, wanted(config), features, port, shared, closed),
                        config.tunnel(),
                        this,
                        loop.policies)
                : null;
    }

    /** Why the kernel cannot encrypt, if the settings ask for that. */
    public static Optional<KernelException> obstacle(Config config) {
        return config.encrypt() == Config.Encrypt.OFF ? Optional.empty() : Xfrm.problem();
    }

    /**
     * Finds out what this node can advertise.
     *
     * @throws ExitException if encryption is required and the kernel cannot do it
     */
    public static Support check(Config config, LinuxKernel kernel, Ipv4 nodeIp) throws ExitException, KernelException {
        boolean vti = config.carriers().mode() == CarrierSettings.Mode.VTI;
        Optional<KernelException> obstacle = obstacle(config);
        boolean wireGuard = obstacle.isPresent() && wireGuardSuffices(config, kernel);
        Optional<KernelException> fatal = obstacle.filter(any -> vti || (required(config) && !wireGuard));
        if (fatal.isEmpty() && required(config)) {
            fatal = XfrmSwitches.problem(kernel.dump(), nodeIp).map(text -> new KernelException(text, ""));
        }
        if (fatal.isPresent()) {
            throw ExitException.of(
                    fatal.get().errno(), "encrypt: " + fatal.get().text());
        }
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        features.addAll(required(config) ? Set.of(Feature.ENCRYPT_REQUIRED) : Set.of());
        if (obstacle.isEmpty() && wanted(config)) {
            features.add(Feature.ENCRYPT);
            features.addAll(vti ? Set.of(Feature.VTI) : Set.of());
        }
        // Without ESP, policies still block plain text to a peer that has require.
        if (!features.isEmpty() || (wanted(config) ? Xfrm.hasPolicies() : Xfrm.isInstalled())) {
            features.add(Feature.KEY_EXCHANGE);
        }
        return new Support(
                Set.copyOf(features), obstacle.map(KernelException::text).orElse(""), wireGuard);
    }

    /** Whether settings and kernel let WireGuard take the place of ESP. With {@code require}, policies must keep plain text off the tunnel. */
    public static boolean wireGuardSuffices(Config config, LinuxKernel kernel) {
        return allowsWireGuard(config) && kernel.hasWireGuard() && (!required(config) || Xfrm.hasPolicies());
    }

    /** Whether the settings let WireGuard take the place of ESP. */
    public static boolean allowsWireGuard(Config config) {
        return Selection.allows(config, "wireguard") && config.carriers().mode() != CarrierSettings.Mode.VTI;
    }

    /** The problem of a host that cannot use ESP for this reason. */
    public static Problem withoutEsp(String obstacle, boolean wireGuard) {
        return wireGuard ? Code.ENCRYPT.note("only WireGuard can encrypt: " + obstacle) : Code.ENCRYPT.error(obstacle);
    }

    private static boolean wanted(Config config) {
        return config.encrypt() != Config.Encrypt.OFF;
    }

    private static boolean required(Config config) {
        return config.encrypt() == Config.Encrypt.REQUIRE;
    }

    public List<Protection> protections() {
        return thread == null ? List.of() : List.of(thread.protection);
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        if (thread != null) {
            thread.start(messenger);
        }
    }

    /** The key exchange hears gossip also after a pass that has failed: a peer may have rebooted. */
    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (thread != null && result != null) {
            bypassed = features.contains(Feature.ENCRYPT) || required(config)
                    ? XfrmSwitches.problem(result.dump(), nodeIp).orElse("")
                    : "";
            thread.links(Stream.concat(
                            Stream.of(config.tunnel()),
                            result.dump().devices().stream()
                                    .filter(link -> !link.isWireGuard())
                                    .map(Device::name))
                    .toList());
        }
        plan = result == null ? plan : result.plan();
        byWireGuard = result == null ? byWireGuard : byWireGuard(result.hops());
        planChanged.set(true);
        if (thread != null) {
            thread.protection.observe(result, report.peers(), report.paths(), loop.expelling.getAsBoolean());
            thread.wake();
        }
    }

    private Map<NodeName, Long> byWireGuard(List<Hop> hops) {
        Map<NodeName, Long> peers = new HashMap<>();
        for (Hop hop : hops) {
            if (hop.way().wireGuard().isPresent()
                    && (wanted(config) || hop.peer().features().contains(Feature.ENCRYPT_REQUIRED))) {
                peers.put(
                        hop.peer().name(),
                        byWireGuard.getOrDefault(
                                hop.peer().name(),
                                InstantSource.system().instant().getEpochSecond()));
            }
        }
        if (!peers.isEmpty()) {
            hops.stream()
                    .filter(hop -> hop.way().wireGuard().isEmpty())
                    .forEach(hop -> peers.remove(hop.peer().name()));
        }
        return peers;
    }

    @Override
    public void running(String trouble) {
        loop.alive.run();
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
            if (pair.kind() != Kind.NEGOTIATING && logged.put(peer, pair.kind()) != pair.kind()) {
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
        plan.peers().forEach(to -> pairs.computeIfAbsent(to.peer().name(), name -> status(to)));
        return pairs;
    }

    private PairStatus status(Plan.Candidates to) {
        Long since = byWireGuard.get(to.peer().name());
        if (since != null) {
            PairStatus esp = last.pairs().getOrDefault(to.peer().nodeIp(), PairStatus.EXCHANGING);
            return new PairStatus(Kind.ENCRYPTED, "by WireGuard", since, false, esp.hasKeys());
        }
        if (!support.obstacle.isEmpty() || !bypassed.isEmpty()) {
            return PairStatus.plain(Kind.FAILED, bypassed.isEmpty() ? "this host cannot encrypt" : bypassed);
        }
        PairStatus unknown = features.contains(Feature.ENCRYPT)
                ? PairStatus.EXCHANGING
                : to.peer().features().contains(Feature.ENCRYPT_REQUIRED)
                        ? PairStatus.REQUIRED_THERE
                        : PairStatus.OFF_HERE;
        return last.pairs().getOrDefault(to.endpoints().get(0), unknown);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        Map<NodeName, PairStatus> pairs = pairs();
        pairs.forEach((peer, pair) -> {
            to.encryption(peer, pair);
            if (pair.kind().isProblem()) {
                Problem problem = Code.NOT_ENCRYPTED
                        .error("traffic with " + peer + " is " + pair.text())
                        .about(peer);
                to.problem(
                        pair.kind() == Kind.BLOCKED
                                ? problem.advise("'onlink doctor' on " + peer + " checks its own firewall")
                                : problem);
            }
        });
        problems.current().forEach(to::problem);
        if (config.encrypt() == Config.Encrypt.OFF) {
            return;
        }
        long encrypted = pairs.values().stream()
                .filter(pair -> pair.kind() == Kind.ENCRYPTED)
                .count();
        to.fact(
                "encrypt",
                (required(config) ? "require: " : "prefer: ") + encrypted + " of " + pairs.size() + " peers encrypted, "
                        + Xfrm.droppedUnencrypted() + " unencrypted packets dropped");
        if (!support.obstacle.isEmpty()) {
            to.problem(withoutEsp(support.obstacle, support.wireGuard));
        }
        if (!bypassed.isEmpty()) {
            to.problem(Code.ENCRYPT.error(bypassed));
        }
        if (config.carriers().mode() == CarrierSettings.Mode.SIT) {
            to.problem(Code.ENCRYPT
                    .note("IPv6 uses gre, because a sit link would accept unencrypted packets")
                    .run("run", "onlink unset mode"));
        }
        if (config.carriers().direct() == CarrierSettings.Direct.AUTO && encrypted > 0) {
            to.problem(Code.NOT_IN_EFFECT.note(
                    "'direct: auto' is not in effect for encrypted peers: encryption needs a tunnel"));
        }
        if (config.insecure()) {
            to.problem(Code.ENCRYPT
                    .note("without a mesh key, any host can join and get keys")
                    .advise("remove insecure"));
        }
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
        if (thread != null) {
            thread.protection.rekey();
            thread.wake();
        }
    }

    /** {@code onlink rekey}. */
    public Response rekey() {
        long pairs = pairs().values().stream().filter(PairStatus::hasKeys).count();
        if (pairs == 0) {
            return Response.text(
                    409,
                    config.encrypt() == Config.Encrypt.OFF
                            ? "there are no keys to replace, because encrypt is off"
                            : "there are no keys to replace; 'onlink status' shows why");
        }
        keyDeleted();
        return Response.text(200, "replacing the keys for " + pairs + (pairs == 1 ? " peer" : " peers"));
    }

    /** Removes all keys and policies, unless a route is left that needs them. */
    @Override
    public void leave(boolean clean) {
        try {
            if (clean && thread != null) {
                thread.close();
                Xfrm.removeAll(config.tunnel());
            }
        } catch (KernelException | IOException e) {
            LOG.warn("{}; run 'onlink cleanup'", e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        if (thread != null) {
            thread.close();
        }
    }
}
