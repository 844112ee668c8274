package io.onlink.feature.path;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Deadline;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.Code;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.Problem;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.path.fallback.Fallbacks;
import io.onlink.feature.path.probe.Flows;
import io.onlink.feature.path.probe.Forwarding;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.PathRow;
import io.onlink.feature.path.probe.ProbeIo;
import io.onlink.feature.path.probe.Probes;
import io.onlink.feature.path.probe.Target;
import io.onlink.linux.model.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Turns probe results, offers of peers and the state of IPsec into the facts by which a pass chooses carriers and MTUs.
 *
 * <p>It has no socket, lock or clock; times are nanoseconds of a monotonic clock. The caller runs a {@link #tick} after its inputs.
 */
public final class Paths implements ProbeResults {
    /** How often paths with a problem are looked at again. */
    private static final Duration REVIEW = Duration.ofSeconds(2);

    /** How often to ask the packet guard what it drops, while a peer does not answer. */
    private static final Duration GUARD_INTERVAL = Duration.ofSeconds(2);

    private final PathSettings settings;
    private final PathIo io;
    private final Map<Family, Probes> families = new EnumMap<>(Family.class);
    private final Fallbacks fallbacks;
    private final PathProblems diagnosis = new PathProblems();
    private final Deadline nextOffers = new Deadline();
    private final Deadline nextReview = new Deadline();

    private PeerIndex peers = PeerIndex.NONE;
    private List<Peer> absent = List.of();
    private Map<Ipv4, PairStatus> esp = Map.of();
    private long guardAskedAt;
    private boolean hasProblems;
    private boolean hasOtherLinks;
    private boolean shadowed;

    /** While peers refuse this host's claim, they have no route back, so a broken path is no sign of a firewall. */
    private boolean refused;

    /** Starts without peers. Outside of tests, the generator must be a secure one. */
    public Paths(PathSettings settings, ProbeIo sockets, PathIo io, RandomGenerator random, long now) {
        this.settings = settings;
        this.io = io;
        this.fallbacks = new Fallbacks(settings.self(), this, peer -> espFacts().lacksEsp(peer), io, random);
        this.guardAskedAt = now - GUARD_INTERVAL.toNanos();
        settings.probed()
                .forEach(subnet -> families.put(
                        subnet.family(), new Probes(subnet, settings.self().features(), sockets, random, now)));
        if (families.size() > 1) {
            of(Family.IPV6).prober().learnFrom(of(Family.IPV4).prober());
        }
        forwarding(Forwarding.UNCHECKED);
    }

    /** The facts as they are now. The result never changes. Its cost grows with the number of peers. */
    public PathFacts table() {
        Map<Family, Map<NodeName, PathRow>> rows = new EnumMap<>(Family.class);
        families.forEach((family, probes) -> rows.put(family, probes.rows()));
        return new PathTable(settings, peers, rows, esp, fallbacks.agreed());
    }

    /** A table that knows only the state of IPsec. It costs nothing to make. */
    private PathFacts espFacts() {
        return new PathTable(settings, peers, Map.of(), esp, Map.of());
    }

    @Override
    public Trial inUse(NodeName peer, Family family) {
        return families.containsKey(family) ? of(family).inUse(peer) : Trial.UNKNOWN;
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return families.containsKey(family) ? of(family).trial(peer, carrier) : Trial.UNKNOWN;
    }

    @Override
    public boolean isUntried(NodeName name) {
        boolean onlyTunnel = peers.isRelayed(name)
                || peers.named(name)
                        .flatMap(entry -> entry.peer().nat().there())
                        .isPresent();
        return onlyTunnel && all().stream().noneMatch(probes -> probes.hasAnswered(name));
    }

    /** Takes the peers and routes after a pass. The result is null if the pass has failed. */
    public void afterPass(@Nullable ReconcileResult result, PeerIndex index, long now) {
        peers = index;
        if (result == null) {
            return;
        }
        refused = result.view().hasLost(settings.self().name().text());
        Set<Prefix> missing = result.missing().keySet();
        // Without its route, a question would follow the default route.
        absent = result.view().absent().stream()
                .filter(host -> result.tunnelUp() && Collections.disjoint(missing, host.subnets()))
                .toList();
        hasOtherLinks = !result.dump().devices().isEmpty()
                || result.desired().all().stream()
                        .anyMatch(route -> !route.via().isTunnel());
        int mtu = result.dump().link(settings.tunnel()).map(Link::mtu).orElse(0);

        families.forEach((family, probes) -> probes.peers(Target.after(result, peers, espFacts(), family), mtu, now));
        fallbacks.observe(result, peers);
        offerSoon(now);
    }

    /** Takes the state of IPsec, by the node IPs of the peers. The map must not change afterwards. */
    public void esp(Map<Ipv4, PairStatus> pairs) {
        Map<Ipv4, PairStatus> before = esp;
        esp = pairs;
        if (pairs.entrySet().stream()
                .anyMatch(pair ->
                        PathTable.differ(pair.getValue(), before.getOrDefault(pair.getKey(), PairStatus.EXCHANGING)))) {
            io.passSoon();
        }
    }

    /** Takes what this host does with the packets of workloads. Carriers above the tunnel get no trials before that is known. */
    public void forwarding(Forwarding now) {
        shadowed = now.shadowed();
        families.values().forEach(probes -> probes.forwarding(now));
    }

    /** Takes an authenticated probe or reply. */
    public void probeReceived(Ip from, Packet packet, long now) {
        Probes probes = of(from.family());
        probes.prober().nodeIp(from).ifPresent(io::authenticated);
        probes.probeReceived(from, packet, now);
        if (from instanceof Ipv4 address) {
            peers.atTunnel(address)
                    .filter(peer -> probes.hasAnswered(peer.name()))
                    .ifPresent(settings.self().relays()::answered);
        }
    }

    /** The measurements of a family that this node probes. They take trials and ICMP errors. */
    public Probes of(Family family) {
        return Objects.requireNonNull(families.get(family));
    }

    /** IPv4 first. */
    Collection<Probes> all() {
        return families.values();
    }

    /** Takes an offer, or the answer of a relay. {@link #offerSoon} must follow, once for a burst of messages. */
    public void received(Fallbacks.Received message, long now) {
        fallbacks.receive(message, now);
    }

    /** The run with this boot id reports by gossip that our probes reach it. */
    public void heardThere(long boot, long now) {
        peers.ofRun(boot)
                .ifPresent(peer -> all().forEach(probes -> probes.prober().heardThere(peer.name(), now)));
    }

    /** The run with this boot id reports by gossip that its probes get no replies. */
    public void failsThere(long boot, long now) {
        peers.ofRun(boot).ifPresent(peer -> all().forEach(probes -> probes.failsThere(peer.name(), now)));
    }

    /** Takes all sources whose packets this host's guard has dropped lately. */
    void dropped(Set<DroppedSource> sources, long now) {
        all().forEach(probes -> probes.prober().dropped(sources, now));
    }

    /** Takes where traffic has flowed lately. Those paths are probed first. */
    void traffic(Flows flows, long now) {
        all().forEach(probes -> probes.prober().traffic(flows, now));
    }

    /** The socket of this family cannot be used. */
    void socketFailed(Family family, String reason, long now) {
        of(family).trouble("cannot probe through the tunnel: " + reason);
        troubled(now);
    }

    /** Whether the socket must not be bound to the tunnel: a carrier has another link, or another program's route takes the packets of workloads. */
    boolean needsAllLinks() {
        return hasOtherLinks || shadowed;
    }

    /** Asks a host for an answer with the first family that both have; see {@link TunnelQuestions#probe}. */
    public CompletableFuture<Boolean> askHost(Advertisement advert, long now) {
        List<Prefix> ofAbsent = addressesIfAbsent(advert);
        return all().stream()
                .flatMap(probes -> probes.ask(advert, ofAbsent, now).stream())
                .findFirst()
                .orElseGet(CompletableFuture::new);
    }

    private List<Prefix> addressesIfAbsent(Advertisement advert) {
        return absent.stream()
                .filter(host ->
                        host.name().equals(advert.name()) && host.nodeIp().equals(advert.nodeIp()))
                .flatMap(host -> host.subnets().stream())
                .toList();
    }

    /** See {@link TunnelQuestions#ends}. */
    Optional<TunnelQuestions.Ends> ends(Advertisement advert) {
        return Optional.ofNullable(families.get(Family.IPV4))
                .flatMap(ipv4 -> ipv4.addresses(advert, addressesIfAbsent(advert)).stream()
                        .findFirst())
                .map(there -> new TunnelQuestions.Ends(settings.self().address().orElseThrow(), there.v4()));
    }

    /** Sends what is due, and draws the conclusions from the inputs so far. Returns the time until the next tick. */
    public long tick(long now) {

        long idle = Long.MAX_VALUE;
        for (Probes probes : all()) {
            if (now - guardAskedAt >= GUARD_INTERVAL.toNanos()
                    && probes.prober().hasSuspects()) {
                guardAskedAt = now;
                io.readDrops();
            }
            follow(probes.tick(io.gossip().overloadDelay(), now), now);
            idle = Math.min(idle, probes.idle(now));
        }
        if (nextOffers.take(now)) {
            offer(now);
        }
        if (nextReview.take(now)) {
            review(now);
        }
        return Math.min(idle, Math.min(nextOffers.until(now), nextReview.until(now)));
    }

    private void follow(Probes.News news, long now) {
        for (PathStatus path : news.verdicts()) {
            if (path.verdict() == PathVerdict.OK) {
                io.works(path.peer());
            } else {
                troubled(now);
            }
        }
        news.missingReplies()
                .forEach(name -> peers.named(name)
                        .flatMap(PeerEntry::agent)
                        .ifPresent(advert -> io.tell(advert, FrameType.HEARD)));
        for (NodeName name : news.failed()) {
            offerSoon(now);
            peers.named(name)
                    .flatMap(PeerEntry::agent)
                    .filter(advert -> advert.features().contains(Feature.CHECKS_BACK))
                    .ifPresent(advert -> io.tell(advert, FrameType.UNANSWERED));
        }
        if (news.needsPass()) {
            io.passSoon();
        }
    }

    /** A path that is not ok may need a fallback, and a line in the log. */
    private void troubled(long now) {
        offerSoon(now);
        nextReview.within(hasProblems ? REVIEW : REVIEW.dividedBy(4), now);
    }

    /** Has the next tick look at the fallbacks of all peers. */
    public void offerSoon(long now) {
        if (settings.hasWireGuard()) {
            nextOffers.within(Duration.ZERO, now);
        }
    }

    private void offer(long now) {
        Map<NodeName, Fallback> before = fallbacks.agreed();
        fallbacks.overloaded(io.gossip().overloadDelay());
        if (fallbacks.tick(now)) {
            nextOffers.within(Fallbacks.TICK, now);
        }
        if (!fallbacks.agreed().equals(before)) {
            io.passSoon();
        }
    }

    /** Looks for the causes of broken paths, and reports those that are known. It repeats as long as something is wrong. */
    private void review(long now) {
        List<PathStatus> troubled =
                all().stream().flatMap(probes -> probes.troubled(now).stream()).toList();
        diagnosis.ping(troubled, peers, io.gossip());
        List<Problem> known = problems(troubled.stream()
                .map(diagnosis::judged)
                .filter(path -> !diagnosis.isOpen(path))
                .toList());
        io.report(known);
        hasProblems = !known.isEmpty();
        if (hasProblems || troubled.stream().anyMatch(PathStatus::down)) {
            nextReview.within(REVIEW, now);
        }
    }

    /** One path for each peer and family, IPv4 first. */
    List<PathStatus> statuses(Optional<Set<NodeName>> only, long now) {
        return all().stream()
                .flatMap(probes -> probes.paths(only, now).stream())
                .map(diagnosis::judged)
                .toList();
    }

    /** The problems of the sockets, and of these paths. */
    List<Problem> problems(List<PathStatus> paths) {
        List<Problem> problems = new ArrayList<>();
        all().stream()
                .map(Probes::trouble)
                .filter(text -> !text.isEmpty())
                .forEach(text -> problems.add(Code.NO_PROBES.error(text)));
        for (PathStatus path : PathStatus.worstOfEachPeer(refused ? List.of() : paths)) {
            peers.named(path.peer())
                    .flatMap(entry -> PathProblems.of(path, entry.peer(), settings.routesGetMtu()))
                    .ifPresent(problems::add);
        }
        return problems;
    }
}
