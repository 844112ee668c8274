package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.route.Protection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PairStatus;
import io.onlink.linux.model.KernelException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the endpoints of the plan their IPsec policies and keys, and leaves out plain pairs that never had any.
 * The loop tells it the plan, gossip brings the messages,
 * and a thread of its own calls {@link #pass}. Any thread, except where a method names one.
 */
public final class EspProtection implements Protection {
    /** How old the knowledge of broken paths may be in a pass. */
    private static final long PATHS_VALID = TimeUnit.SECONDS.toNanos(2);

    private final EspReconciler reconciler;
    private final Supplier<EspSettings> settings;
    private final LongSupplier clock;
    private final Listener listener;
    private final Map<Ipv4, EspReconciler.Received> inbox = new ConcurrentHashMap<>();
    private final AtomicBoolean rekey = new AtomicBoolean();

    private final AtomicBoolean changedByOthers = new AtomicBoolean();

    /** Whether {@link #lastPeers} is outdated. */
    private final AtomicBoolean news = new AtomicBoolean();

    private long peersAt;
    private volatile Plan plan = Plan.EMPTY;
    private volatile Observed observed = new Observed(PeerIndex.NONE, Set.of(), PathFacts.NONE, true);
    private volatile Map<Ipv4, EspPeer> lastPeers = Map.of();

    /** The addresses for which the reconciler has a pair. They may have keys, whatever their mode is. */
    private volatile Set<Ipv4> involved = Set.of();

    /** Endpoints that nothing unencrypted can be sent to. Belongs to the loop's thread. */
    private Set<Ipv4> secured = Set.of();

    private record Observed(PeerIndex index, Set<Ipv4> onVti, ProbeResults paths, boolean linger) {}

    /** Called after each pass, before the next one begins. */
    public interface Listener {
        void passed(EspReconciler.Result result) throws KernelException;
    }

    /** Changes nothing yet. The clock is monotonic and counts nanoseconds. */
    public EspProtection(
            EspReconciler reconciler, Supplier<EspSettings> settings, LongSupplier clock, Listener listener) {
        this.reconciler = reconciler;
        this.settings = settings;
        this.clock = clock;
        this.listener = listener;
    }

    /**
     * Installs the policies of all pairs that require encryption. On the loop's thread.
     *
     * @throws KernelException if that fails
     */
    @Override
    public void widen(Plan next) throws KernelException {
        plan = next;
        news.set(true);
        Set<Ipv4> endpoints = required(next);
        if (!secured.containsAll(endpoints)) {
            secure(endpoints);
        }
        secured = endpoints;
    }

    private void secure(Set<Ipv4> endpoints) throws KernelException {
        for (Map.Entry<Ipv4, PairStatus> pair : pass().pairs().entrySet()) {
            if (pair.getValue().kind() == PairStatus.Kind.FAILED
                    && endpoints.contains(pair.getKey())
                    && !secured.contains(pair.getKey())) {
                throw new KernelException(pair.getValue().detail(), "");
            }
        }
    }

    private Set<Ipv4> required(Plan of) {
        EspSettings own = settings.get();
        Set<Ipv4> endpoints = of.endpoints();
        endpoints.removeIf(address -> own.wish(address) != PairMode.REQUIRE);
        of.peers().stream()
                .filter(to -> to.peer().requiresEncryption())
                .forEach(to -> endpoints.addAll(to.endpoints()));
        return endpoints;
    }

    @Override
    public void narrow(Plan next) throws KernelException {
        widen(next);
    }

    /**
     * Takes the state after a pass of the loop.
     *
     * @param result null if the pass has failed
     * @param expelling whether hosts without routes lose their keys at once
     */
    public void observe(@Nullable ReconcileResult result, PeerIndex index, ProbeResults paths, boolean expelling) {
        Set<Ipv4> onVti = result == null
                ? observed.onVti
                : result.hops().stream()
                        .filter(hop -> hop.way().carrier().features().contains(Feature.VTI))
                        .map(hop -> hop.way().endpoint())
                        .collect(Collectors.toUnmodifiableSet());
        observed = new Observed(index, onVti, paths, !expelling || result == null || !result.tunnelUp());
        news.set(true);
    }

    /** Keeps the newest message of a peer for the next pass. Returns false if the sender is no peer. */
    public boolean receive(Ipv4 from, EspReconciler.Received received) {
        boolean isNew = !lastPeers.containsKey(from);
        if (isNew && plan.peers().stream().noneMatch(to -> to.endpoints().contains(from))) {
            return false;
        }
        inbox.merge(from, received, (old, now) -> now.newest(old));
        return true;
    }

    /** Makes the next pass start to replace all keys. */
    public void rekey() {
        rekey.set(true);
    }

    /** Makes the next pass read the whole kernel. */
    public void changedByOthers() {
        changedByOthers.set(true);
    }

    /** Whether something about the peers has changed since the last pass. */
    public boolean hasNews() {
        if (!peers().equals(lastPeers)) {
            news.set(true);
        }
        return news.get();
    }

    /** Runs a pass on the calling thread. */
    public synchronized EspReconciler.Result pass() throws KernelException {
        Map<Ipv4, EspReconciler.Received> messages = Map.copyOf(inbox);
        messages.forEach(inbox::remove);
        reconciler.configure(settings.get());
        if (rekey.getAndSet(false)) {
            reconciler.rekey();
        }
        if (changedByOthers.getAndSet(false)) {
            reconciler.changedByOthers();
        }
        boolean newSender = !lastPeers.keySet().containsAll(messages.keySet());
        if (news.getAndSet(false) || newSender || clock.getAsLong() - peersAt >= PATHS_VALID) {
            Map<Ipv4, EspPeer> peers = peers(messages.keySet());
            lastPeers = peers.equals(lastPeers) ? lastPeers : peers;
            peersAt = clock.getAsLong();
        }
        reconciler.linger(observed.linger);
        EspReconciler.Result result = reconciler.reconcile(lastPeers, messages, clock.getAsLong());
        involved = result.pairs().keySet();
        listener.passed(result);
        return result;
    }

    Map<Ipv4, EspPeer> peers() {
        return peers(Set.of());
    }

    private Map<Ipv4, EspPeer> peers(Set<Ipv4> senders) {
        Plan planned = plan;
        EspSettings own = settings.get();
        Predicate<Ipv4> counts = address ->
                own.wish(address) != PairMode.PLAIN || involved.contains(address) || senders.contains(address);
        Observed now = observed;

        Map<Ipv4, EspPeer> all = new HashMap<>();
        planned.endpoints().stream().filter(counts).forEach(endpoint -> all.put(endpoint, EspPeer.SILENT));
        for (Plan.Candidates to : planned.peers()) {
            if (to.peer().mode() == PairMode.PLAIN && to.endpoints().stream().noneMatch(counts)) {
                continue;
            }
            NodeName name = to.peer().name();
            boolean down = Stream.of(Family.values()).anyMatch(family -> now.paths.inUse(name, family) == Trial.FAILS);
            // ESP does not pass shared NAT, so such a pair exchanges no keys.
            Advertisement agent = to.peer().nat().separates()
                    ? null
                    : now.index.agentOf(to.peer()).orElse(null);
            for (Ipv4 endpoint : to.endpoints()) {
                all.put(endpoint, new EspPeer(agent, to.peer().mode(), down, now.onVti.contains(endpoint)));
            }
        }
        return all;
    }

    /** The run with this boot id whose messages count, if its gossip listens at this address. Any thread. */
    public Optional<Advertisement> agentAt(Ipv4 address, long boot) {
        Map<Ipv4, EspPeer> peers = lastPeers;
        // The address is the node IP, unless the peer has the setting bind.
        Stream<Advertisement> encrypting = Stream.concat(Stream.ofNullable(peers.get(address)), peers.values().stream())
                .flatMap(peer -> Stream.ofNullable(peer.agent()));
        return Stream.concat(observed.index.ofRun(boot).flatMap(PeerEntry::agent).stream(), encrypting)
                .filter(advert -> advert.boot() == boot && advert.gossipIp().equals(address))
                .findFirst();
    }
}
