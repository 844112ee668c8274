package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.config.CarrierSettings;
import io.onlink.config.Config;
import io.onlink.config.StartupException;
import io.onlink.crypto.EphemeralKey;
import io.onlink.gossip.GossipSockets;
import io.onlink.http.Response;
import io.onlink.inet.Ipv4;
import io.onlink.ipsec.EspReconciler;
import io.onlink.ipsec.EspSettings;
import io.onlink.ipsec.PairStatus;
import io.onlink.ipsec.PairStatus.Kind;
import io.onlink.linux.xfrm.Xfrm;
import io.onlink.linux.xfrm.XfrmSwitches;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.route.Kernel;
import io.onlink.route.KernelException;
import io.onlink.route.Outer;
import io.onlink.route.Protection;
import io.onlink.route.ReconcileResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects encryption to the agent. With {@code encrypt: off} it has no thread and no socket, unless a previous run has
 * left keys: their use has to end in agreement with the peers. Any thread, except where a method names one.
 */
public final class Encryption implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Encryption.class);

    private final Config config;
    private final History history;

    private final Set<Feature> features = EnumSet.noneOf(Feature.class);
    private volatile @Nullable EncryptionThread thread;
    private volatile EspReconciler.Result last = new EspReconciler.Result(Map.of(), 0, 0);
    private volatile List<Peer> view = List.of();
    private volatile Runnable mtusChanged = () -> {};

    /** Why this host cannot encrypt, or empty. */
    private volatile String unsupported = "";

    /** The sysctl that makes the kernel ignore the policies, or empty. */
    private volatile String bypassed = "";

    private Ipv4 nodeIp = Ipv4.ANY;

    /** What was last logged about each peer. Belongs to the pass. */
    private final Map<Ipv4, Kind> logged = new HashMap<>();

    public Encryption(Config config, History history) {
        this.config = config;
        this.history = history;
    }

    /**
     * Finds out what this node can advertise. Before any other thread uses this object.
     *
     * @throws StartupException if encryption is required and Java or the kernel cannot do it
     */
    public void check(Kernel kernel, Ipv4 self) throws StartupException, KernelException {
        nodeIp = self;
        if (config.encrypt() != Config.Encrypt.OFF) {
            unsupported = EphemeralKey.problem().or(Xfrm::problem).orElse("");
            boolean vti = config.carriers().mode() == CarrierSettings.Mode.VTI;
            if (unsupported.isEmpty()) {
                features.add(Feature.ENCRYPT);
            } else if (required() || vti) {
                throw new StartupException(
                        unsupported.contains("EPERM") ? StartupException.NO_PERMISSION : StartupException.UNAVAILABLE,
                        "encrypt: " + unsupported);
            } else {
                LOG.warn("traffic is not encrypted: {}", unsupported);
            }
            if (required()) {
                Optional<String> bypass = XfrmSwitches.problem(kernel.dump(), nodeIp);
                if (bypass.isPresent()) {
                    throw new StartupException(StartupException.UNAVAILABLE, "encrypt: " + bypass.get());
                }
                features.add(Feature.ENCRYPT_REQUIRED);
            }
            if (vti) {
                features.add(Feature.VTI);
            }
        }
        if (features.contains(Feature.ENCRYPT) || Xfrm.isInstalled()) {
            features.add(Feature.KEY_EXCHANGE);
        }
    }

    public Set<Feature> features() {
        return Set.copyOf(features);
    }

    private boolean required() {
        return config.encrypt() == Config.Encrypt.REQUIRE;
    }

    /**
     * Takes over what a previous run has left, before the tunnel is set up. Returns the filter for the loop's passes.
     *
     * @param ipv6 whether this node has an IPv6 subnet
     */
    public List<Protection> open(boolean ipv6) throws KernelException, IOException {
        if (!features.contains(Feature.KEY_EXCHANGE)) {
            return List.of();
        }
        List<Outer> ipip = List.of(Outer.IPIP, Outer.FOU);
        List<Outer> shared = ipv6 ? List.of(Outer.IPIP, Outer.FOU, Outer.GRE) : ipip;
        // The guard can close the link for IPv6 to strangers without harm to other GRE tunnels.
        List<Outer> closed = !required() ? List.of() : config.guard() == Config.PacketGuard.OFF ? shared : ipip;
        EncryptionThread opened = new EncryptionThread(
                port -> new EspSettings(nodeIp, features(), port, shared, closed),
                config.tunnel(),
                new EncryptionThread.Listener() {
                    @Override
                    public void passed(EspReconciler.Result result) {
                        publish(result);
                    }

                    @Override
                    public void running(String now) {
                        if (!now.isEmpty() && !now.equals(trouble)) {
                            LOG.warn("encrypt: {}", now);
                        }
                        trouble = now;
                    }
                });
        thread = opened;
        return List.of(opened.protection);
    }

    private volatile String trouble = "";

    /** Starts the key exchange. The callback runs when {@link #sendsEsp} changes. */
    public void start(GossipSockets sockets, Runnable changed) {
        mtusChanged = changed;
        ifRunning(running -> running.start(sockets));
    }

    /**
     * After each pass of the loop.
     *
     * @param expelling whether a mesh key was deleted lately. Hosts without routes then lose their IPsec keys at once
     */
    public void update(PassReport report, boolean expelling) {
        view = report.status().view().peers();
        ReconcileResult result = report.result();
        EncryptionThread running = thread;
        if (running != null && result != null) {
            running.links(result.tunnelLinks(config.tunnel()));
            if (features.contains(Feature.ENCRYPT)) {
                bypassed = XfrmSwitches.problem(result.dump(), nodeIp).orElse("");
            }
            running.protection.observe(
                    result.hops(), report.news().alive(), report.paths(), !expelling || !result.tunnelUp());
            running.wake();
        }
    }

    private void ifRunning(Consumer<EncryptionThread> action) {
        EncryptionThread running = thread;
        if (running != null) {
            action.accept(running);
        }
    }

    private void publish(EspReconciler.Result result) {
        boolean changed = result.pairs().entrySet().stream()
                .anyMatch(pair -> pair.getValue().sendsEsp() != sendsEsp(pair.getKey()));
        last = result;
        if (changed) {
            mtusChanged.run();
        }
        logged.keySet().retainAll(result.pairs().keySet());
        for (Peer peer : view) {
            PairStatus status = status(peer);
            Kind kind = status.kind();
            if (kind != Kind.NEGOTIATING && logged.put(peer.nodeIp(), kind) != kind) {
                String text = "traffic with " + peer.name() + " is " + status.text();
                if (kind.isProblem()) {
                    LOG.warn("{}", text);
                } else {
                    LOG.info("{}", text);
                }
                history.add(
                        HistoryEvent.What.ENCRYPTION_CHANGED, peer.name().text(), text, Map.of("state", kind.label()));
            }
        }
    }

    /** Whether packets to this node IP leave as ESP. */
    public boolean sendsEsp(Ipv4 peer) {
        PairStatus status = last.pairs().get(peer);
        return status != null && status.sendsEsp();
    }

    private PairStatus status(Peer peer) {
        if (!unsupported.isEmpty()) {
            return PairStatus.plain(Kind.FAILED, "this host cannot encrypt");
        }
        if (!bypassed.isEmpty()) {
            return PairStatus.plain(Kind.FAILED, bypassed);
        }
        PairStatus unknown = features.contains(Feature.ENCRYPT)
                ? PairStatus.EXCHANGING
                : peer.features().contains(Feature.ENCRYPT_REQUIRED) ? PairStatus.REQUIRED_THERE : PairStatus.OFF_HERE;
        return last.pairs().getOrDefault(peer.nodeIp(), unknown);
    }

    /** The status of each peer, in the order of their names. */
    public Map<NodeName, PairStatus> pairs() {
        Map<NodeName, PairStatus> pairs = new LinkedHashMap<>();
        view.forEach(peer -> pairs.put(peer.name(), status(peer)));
        return pairs;
    }

    /** Lines for {@code onlink status} about the whole host. */
    public String text(boolean tcGuard) {
        if (config.encrypt() == Config.Encrypt.OFF) {
            return "";
        }
        Collection<PairStatus> pairs = pairs().values();
        long encrypted =
                pairs.stream().filter(pair -> pair.kind() == Kind.ENCRYPTED).count();
        List<String> lines = new ArrayList<>();
        lines.add((required() ? "require: " : "prefer: ") + encrypted + " of " + pairs.size() + " peers encrypted, "
                + Xfrm.droppedUnencrypted() + " unencrypted packets dropped");
        lines.add(unsupported);
        lines.add(trouble);
        if (tcGuard) {
            lines.add(
                    "tc cannot see into ESP, so encrypted peers are not limited to their own subnets; set guard to nftables");
        }
        if (config.carriers().mode() == CarrierSettings.Mode.SIT) {
            lines.add("IPv6 uses gre, because a sit link would accept unencrypted packets; remove mode");
        }
        if (required() && (tcGuard || config.guard() == Config.PacketGuard.OFF)) {
            lines.add(
                    "packets from the peers' subnets that arrive without a tunnel are not dropped; set guard to nftables");
        }
        if (config.insecure()) {
            lines.add("without a mesh key, any host can join and get keys; remove insecure");
        }
        return lines.stream()
                .filter(line -> !line.isEmpty())
                .map(line -> "encrypt " + line + "\n")
                .collect(Collectors.joining());
    }

    public void measure(Readings to) {
        pairs().forEach((peer, pair) -> measure(peer, pair, to));
        to.set(Metric.ENCRYPTION_KEY_CHANGES, (double) last.keyChanges());
        ifRunning(running -> to.set(Metric.ENCRYPTION_DROPPED, (double) Xfrm.droppedUnencrypted()));
    }

    static void measure(NodeName peer, PairStatus pair, Readings to) {
        to.add(Metric.ENCRYPTION_PEERS, 1, pair.kind().label());
        if (to.perPeer() && pair.kind() != Kind.OFF) {
            to.set(Metric.PEER_ENCRYPTION, 1, peer.text(), pair.kind().label());
        }
        if (to.perPeer() && pair.kind() == Kind.ENCRYPTED) {
            to.set(Metric.PEER_ENCRYPTED_SINCE, (double) pair.since(), peer.text());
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
        ifRunning(running -> {
            running.protection.rekey();
            running.wake();
        });
        return Response.text(200, "replacing the keys for " + pairs + (pairs == 1 ? " peer" : " peers"));
    }

    /** Removes all keys and policies, after the routes. */
    public void withdraw() {
        try {
            if (thread != null) {
                close();
                Xfrm.removeAll(config.tunnel());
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
