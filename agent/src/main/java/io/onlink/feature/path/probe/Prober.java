package io.onlink.feature.path.probe;

import io.onlink.base.crypto.TokenBucket;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.linux.model.Via;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peer to probe next, and what the replies mean.
 *
 * <p>Paths with traffic get full-size probes, first of all those whose traffic has no answer ({@link #traffic}). Besides, all working
 * paths take turns: one probe a second, and fewer with less than five peers. These are small, except for one in ten
 * seconds. A peer that does not answer is probed out of turn, and rarely once it counts as silent. All probes share one rate limit.
 *
 * <p>Not thread-safe.
 */
public final class Prober {
    /** The maximum number of probes a second. */
    static final int RATE = 5;

    /** The maximum number of probes at once, after a quiet period. */
    static final int BURST = 60;

    /** The maximum number of replies a second. */
    static final int REPLY_RATE = 100;

    /** Largest probe in bytes, even if the tunnel's MTU is larger: a jumbo frame. */
    public static final int MAX_SIZE = 9216;

    /** The maximum number of new paths at a time that are probed at once. The others wait for traffic or their turn. */
    static final int MAX_EAGER = 100;

    /** Least time between two probes of a path whose traffic has answers. */
    private static final long ANSWERED_PAUSE = TimeUnit.SECONDS.toNanos(4);

    /** Between two turns with a full-size probe. */
    private static final long FULL_SIZE_TURN = TimeUnit.SECONDS.toNanos(10);

    /** Between two turns. */
    private static final long TURN = TimeUnit.SECONDS.toNanos(1);

    /** Between two probes to the same peer with a working path. */
    private static final long SAME_PEER = TimeUnit.SECONDS.toNanos(5);

    /** Delay before the first probe, because a new peer may still be adding its routes. */
    private static final long START_DELAY = TimeUnit.SECONDS.toNanos(1);

    /** If a tick is this late, the process was paused and may have missed replies. */
    private static final long PAUSED = TimeUnit.SECONDS.toNanos(1);

    private final RandomGenerator random;
    private final long run;
    private final TokenBucket probeTokens;
    private final TokenBucket replyTokens;

    /** Limit the probes that traffic causes: on paths with answers, and on those without. */
    private final TokenBucket answeredTokens;

    private final TokenBucket unansweredTokens;

    private final Map<NodeName, PathState> byName = new HashMap<>();
    private final Map<Ip, PathState> byAddress = new HashMap<>();
    private final Map<Ipv4, PathState> byEndpoint = new HashMap<>();
    private final List<PathState> all = new ArrayList<>();
    private final Set<PathState> busy = new LinkedHashSet<>();
    private final Map<NodeName, Integer> routeMtus = new HashMap<>();
    private final List<PathStatus> changes = new ArrayList<>();
    private final Set<NodeName> missingReplies = new LinkedHashSet<>();
    private final Set<NodeName> failureChanges = new LinkedHashSet<>();

    /** Index in {@link #all} of the peer that had the last turn. */
    private int lastTurn;

    /** The same for full-size probes. */
    private int lastFullSizeTurn;

    private long nextFullSizeAt;

    private long probeNumber;
    private long nextTurnAt;

    /** When the last scheduled probe to an unresponsive peer is due. */
    private long lastRetryAt;

    private long wakeAt;
    private long lastProbeAt;
    private long minInterval;
    private long sentCount;
    private long answeredCount;
    private long servedCount;
    private long revision;
    private boolean avoidsFragments;

    /** In the prober of IPv6, that of IPv4. */
    private @Nullable Prober ipv4;

    /** Without any peers. */
    public Prober(RandomGenerator random, long now) {
        this.random = random;
        this.run = random.nextLong();
        this.probeNumber = random.nextLong();
        this.probeTokens = new TokenBucket(RATE, BURST, now);
        this.replyTokens = new TokenBucket(REPLY_RATE, REPLY_RATE, now);
        this.answeredTokens = new TokenBucket(1, 4, now);
        this.unansweredTokens = new TokenBucket(3, 12, now);
        this.nextTurnAt = now;
        this.nextFullSizeAt = now;
        this.lastRetryAt = now;
        this.wakeAt = now;
        this.lastProbeAt = now;
    }

    /**
     * Totals since the start.
     *
     * @param sent probes sent
     * @param answered probes answered by peers
     * @param served probes from peers that this node answered
     */
    public record Counts(long sent, long answered, long served) {}

    /**
     * Replaces the peers, and the tunnel's MTU in bytes. Peers whose addresses did not change keep their measurements.
     */
    public void peers(Collection<Target> targets, int mtu, long now) {
        List<PathState> before = List.copyOf(all);
        all.clear();
        int added = 0;
        int kept = 0;
        for (Target target : targets) {
            PathState known = byName.get(target.name());
            int newMtu =
                    Math.min(target.hop().maxMtu() == 0 ? mtu : target.hop().maxMtu(), MAX_SIZE);
            if (known != null && target.hasSamePath(known.target())) {
                known.target(target, now);
                known.tunnelMtu(newMtu);
                all.add(known);
                kept++;
                continue;
            }
            if (known != null && !known.target().link().equals(target.link())) {
                routeMtus.remove(target.name());
            }
            long firstAt = now + START_DELAY + (long) (START_DELAY * random.nextDouble());
            add(new PathState(
                    target,
                    newMtu,
                    added++ < MAX_EAGER,
                    avoidsFragments && target.hop().mayFragment(),
                    firstAt));
        }
        if (kept < before.size()) {
            Set<PathState> staying = new HashSet<>(all);
            before.stream().filter(path -> !staying.contains(path)).forEach(this::remove);
        }
        for (PathState path : all) {
            update(path, now);
        }
        schedule(now);
    }

    private void add(PathState path) {
        all.add(path);
        byName.put(path.target().name(), path);
        byEndpoint.put(path.target().endpoint(), path);
        path.target().addresses().forEach(address -> byAddress.put(address, path));
    }

    /** Another path may have taken over its name or its addresses. */
    private void remove(PathState path) {
        if (byName.remove(path.target().name(), path)) {
            routeMtus.remove(path.target().name());
        }
        byEndpoint.remove(path.target().endpoint(), path);
        path.target().addresses().forEach(address -> byAddress.remove(address, path));
        busy.remove(path);
    }

    /** The probes to send now. Call {@link #received} first for all packets that have arrived. */
    public List<ProbeRequest> tick(long now) {
        boolean paused = now - wakeAt > PAUSED;

        int unresponsive = 0;
        for (PathState path : busy) {
            unresponsive += path.isUnresponsive() ? 1 : 0;
        }
        long interval = Math.max(SAME_PEER, unresponsive * TURN);
        for (PathState path : List.copyOf(busy)) {
            if (paused) {
                path.forgetWaiting(now);
            }
            path.expire(now);
            update(path, now);
        }
        List<ProbeRequest> probes = new ArrayList<>();
        if (now - nextTurnAt >= 0 && now - allowedAt() >= 0) {
            takeTurn(probes, interval, now);
        }
        for (PathState path : due(now)) {
            probe(path, false, probes, interval, now);
        }
        schedule(now);
        return probes;
    }

    /** The busy peers whose probe is due: the urgent ones first, then those that have waited longest. */
    private List<PathState> due(long now) {
        List<PathState> due = new ArrayList<>(busy);
        due.removeIf(path -> now - path.dueAt() < 0);
        if (due.size() > 1) {
            due.sort(Comparator.comparingLong(path -> path.isUrgent() ? Long.MIN_VALUE : path.dueAt() - now));
        }
        return due;
    }

    /**
     * Probes the next peer with a working path. This comes before all other probes, so that new faults are always
     * found.
     */
    private void takeTurn(List<ProbeRequest> probes, long interval, long now) {
        nextTurnAt = now + Math.max(TURN, SAME_PEER / Math.max(1, all.size())) + 2 * minInterval;
        boolean fullSize = now - nextFullSizeAt >= 0;
        for (int i = 1; i <= all.size(); i++) {
            int turn = ((fullSize ? lastFullSizeTurn : lastTurn) + i) % all.size();
            PathState path = all.get(turn);
            if (!path.isBusy() && path.target().routed()) {
                lastTurn = fullSize ? lastTurn : turn;
                lastFullSizeTurn = fullSize ? turn : lastFullSizeTurn;
                nextFullSizeAt = fullSize ? now + FULL_SIZE_TURN : nextFullSizeAt;
                probe(path, !fullSize, probes, interval, now);
                return;
            }
        }
    }

    /** Asks for probes of paths with traffic.  */
    public void traffic(Flows flows, long now) {
        request(flows.unanswered(), unansweredTokens, 0, now);
        request(flows.answered(), answeredTokens, ANSWERED_PAUSE, now);
        schedule(now);
    }

    /** Chooses those whose last full-size probe is oldest. */
    private void request(Set<Ipv4> endpoints, TokenBucket tokens, long pause, long now) {
        endpoints.stream()
                .map(byEndpoint::get)
                .filter(path ->
                        path != null && !path.isBusy() && path.target().routed() && now - path.fullSizeAt() >= pause)
                .sorted(Comparator.comparingLong(path -> path.fullSizeAt() - now))
                .takeWhile(path -> tokens.take(now))
                .forEach(path -> {
                    path.request(now);
                    update(path, now);
                });
    }

    private void probe(PathState path, boolean idle, List<ProbeRequest> probes, long interval, long now) {
        if (now - allowedAt(path) >= 0 && probeTokens.take(now)) {
            lastProbeAt = path.losesLargePackets() ? lastProbeAt : now;
            probeNumber++;
            sentCount++;
            probes.add(
                    path.probe(probeNumber, idle, now, path.isUnresponsive() ? retryDelay(interval, now) : interval));
            update(path, now);
        }
    }

    /**
     * Time until an unresponsive peer is probed again. Peers that failed together get different times, a second apart.
     */
    private long retryDelay(long interval, long now) {
        long at = now + interval - lastRetryAt < TURN ? lastRetryAt + TURN : now + interval;
        long max = interval + interval / 2;
        lastRetryAt = at - now > max ? now + max : at;
        return lastRetryAt - now;
    }

    /** Must follow every change of a path: keeps {@link #busy}, {@link #changes} and {@link #routeMtus} up to date. */
    private void update(PathState path, long now) {
        PathState beside = ipv4 == null ? null : ipv4.byName.get(path.target().name());
        if (beside != null) {
            path.follow(beside, now);
        }
        if (path.isBusy()) {
            busy.add(path);
        } else {
            busy.remove(path);
        }
        if (path.verdictChanged(now)) {
            changes.add(path.path(now));
        }
        if (path.failureChanged()) {
            failureChanges.add(path.target().name());
        }
        if (path.routeMtuChanged()) {
            routeMtus.put(path.target().name(), path.routeMtu());
            if (ipv4 != null && path.routeMtu() > 0) {
                // An idle IPv4 path could miss this limit, and then would never show that it has ended.
                ipv4.traffic(new Flows(Set.of(), Set.of(path.target().endpoint())), now);
            }
            revision++;
        }
    }

    /** Sets the least time between two probes in nanoseconds, for an overloaded host. */
    void minInterval(long nanos) {
        minInterval = nanos;
    }

    /** When the rate limit and the load of this host allow the next probe. */
    private long allowedAt() {
        long rested = lastProbeAt + minInterval;
        return rested - probeTokens.nextTokenAt() > 0 ? rested : probeTokens.nextTokenAt();
    }

    /** The same for one path. A path that loses large packets does not wait, even on an overloaded host. */
    private long allowedAt(PathState path) {
        return path.losesLargePackets() ? probeTokens.nextTokenAt() : allowedAt();
    }

    /** Sets the time of the next tick: the next turn, a due probe or a timeout, whichever is first. */
    private void schedule(long now) {
        long tokenAt = allowedAt();
        long turn = nextTurnAt - tokenAt < 0 ? tokenAt : nextTurnAt;
        long next = all.isEmpty() ? now + TimeUnit.HOURS.toNanos(1) : turn;
        for (PathState path : busy) {
            long allowed = allowedAt(path);
            long probe = path.dueAt() - allowed < 0 ? allowed : path.dueAt();
            next = probe - next < 0 ? probe : next;
            long timeout = path.timeoutAt();
            next = timeout != Long.MAX_VALUE && timeout - next < 0 ? timeout : next;
        }
        wakeAt = next - now < 0 ? now : next;
    }

    /** When to call {@link #tick} next. */
    public long next() {
        return wakeAt;
    }

    /** The packet of a probe. */
    public Packet packet(ProbeRequest probe) {
        return new Packet(false, probe.size(), probe.heard(), run, probe.number());
    }

    /** A small probe that only asks whether the host answers. Its reply measures nothing. */
    Packet hostQuestion(Ip to, long now) {
        PathState path = byAddress.get(to);
        probeNumber++;
        return new Packet(false, Packet.SMALL, path == null ? Packet.NEVER : path.heardField(now), run, probeNumber);
    }

    /** Handles an authenticated packet, and returns the reply if it is a probe from a peer. */
    public Optional<Packet> received(Ip from, Packet packet, long now) {
        PathState path = byAddress.get(from);
        if (path == null) {
            return Optional.empty();
        }
        path.heardFrom(from);
        Packet reply = null;
        if (packet.reply()) {
            if (packet.run() == run && path.answered(packet.number(), packet.size(), now)) {
                answeredCount++;
            }
        } else if (replyTokens.take(now)) {
            servedCount++;
            int heard = path.probedByPeer(packet.heard(), now, Math.max(SAME_PEER, all.size() * TURN));
            if (path.peerMissesReplies()) {
                missingReplies.add(path.target().name());
            }
            reply = new Packet(true, packet.size(), heard, packet.run(), packet.number());
        }
        update(path, now);
        schedule(now);
        return Optional.ofNullable(reply);
    }

    /**
     * Peers whose probes have arrived since the last call but who do not receive the replies. Tell them by gossip that
     * their probes arrive ({@link #heardThere}).
     */
    public List<NodeName> missingReplies() {
        List<NodeName> peers = List.copyOf(missingReplies);
        missingReplies.clear();
        return peers;
    }

    /** The peer reports by gossip that our probes reach it. */
    public void heardThere(NodeName peer, long now) {
        PathState path = byName.get(peer);
        if (path != null) {
            path.heardThere(now);
            update(path, now);
        }
    }

    /** The peer reports by gossip that its probes get no replies. Its path is probed at once. */
    void failsThere(NodeName peer, long now) {
        PathState path = byName.get(peer);
        if (path != null) {
            path.failsThere(now);
            update(path, now);
            schedule(now);
        }
    }

    /** The peers whose paths have failed or recovered since the last call. A failure gets its verdict later. */
    List<NodeName> failureChanges() {
        List<NodeName> peers = List.copyOf(failureChanges);
        failureChanges.clear();
        return peers;
    }

    /** See {@link PathState#isBlocked}. */
    boolean isBlocked(NodeName peer, long now) {
        PathState path = byName.get(peer);
        return path != null && path.isBlocked(now);
    }

    /** See {@link PathState#pace}. */
    OptionalLong pace(NodeName peer) {
        PathState path = byName.get(peer);
        return path == null ? OptionalLong.empty() : path.pace();
    }

    /** Whether a probe was lost, so that {@link #dropped} can help to find the reason. */
    public boolean hasSuspects() {
        for (PathState path : busy) {
            if (path.isSuspected()) {
                return true;
            }
        }
        return false;
    }

    /** Takes all that this host's packet guard has dropped lately. The guard records only IPv4 packets. */
    public void dropped(Collection<DroppedSource> sources, long now) {
        Map<Ip, DroppedSource> byInner = new HashMap<>();
        Map<Ip, DroppedSource> byOuter = new HashMap<>();
        for (DroppedSource source : sources) {
            if (!isAdmitted(source)) {
                byInner.put(source.inner(), source);
                byOuter.put(source.outer(), source);
            }
        }
        for (PathState path : List.copyOf(busy)) {
            if (path.isSuspected() && path.target().hop().family() == Family.IPV4) {
                Target target = path.target();
                DroppedSource source = target.addresses().stream()
                        .map(byInner::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(byOuter.get(target.endpoint()));
                path.guardReason(source == null ? "" : reason(target, source));
                update(path, now);
            }
        }
    }

    /** A peer's first packets can arrive before this host knows it, and the guard remembers them for a minute. */
    private boolean isAdmitted(DroppedSource source) {
        PathState path = byEndpoint.get(source.outer());
        return path != null
                && path.target().hop().peer().subnets().stream().anyMatch(subnet -> subnet.contains(source.inner()));
    }

    private static String reason(Target target, DroppedSource source) {
        return source.outer().equals(target.endpoint())
                ? "its packets have the inner source " + source.inner() + ", which is in none of its subnets"
                : "its packets come from " + source.outer() + ", not from its node IP " + target.endpoint();
    }

    /** The host of that address reports that the probe port is closed. */
    public void portClosed(Ip peer, long now) {
        PathState path = byAddress.get(peer);
        if (path != null) {
            path.portClosed(now);
            update(path, now);
            schedule(now);
        }
    }

    /** A router or this host reports that packets to that address may have at most {@code mtu} bytes. */
    public void tooBig(Ip peer, int mtu, long now) {
        PathState path = byAddress.get(peer);
        if (path != null) {
            path.tooBig(mtu, now);
            update(path, now);
            schedule(now);
        }
    }

    boolean knows(NodeName peer) {
        return byName.containsKey(peer);
    }

    /** The peer with this tunnel address. */
    Optional<NodeName> name(Ip address) {
        return Optional.ofNullable(byAddress.get(address))
                .map(path -> path.target().name());
    }

    /** The node IP of the peer with this tunnel address. */
    public Optional<Ipv4> nodeIp(Ip address) {
        return Optional.ofNullable(byAddress.get(address))
                .map(path -> path.target().endpoint());
    }

    /** The tunnel address of the peer with this node IP, if it has routes to one of these subnets. */
    public Optional<Ip> address(Ipv4 nodeIp, List<Prefix> subnets) {
        return Optional.ofNullable(byEndpoint.get(nodeIp))
                .filter(path -> path.target().routed())
                .filter(path -> subnets.stream()
                        .map(Prefix::tunnelAddress)
                        .anyMatch(path.target().addresses()::contains))
                .map(PathState::address);
    }

    /** The tunnel address of a peer that has its routes. */
    Optional<Ip> address(NodeName peer) {
        return Optional.ofNullable(byName.get(peer))
                .filter(path -> path.target().routed())
                .map(PathState::address);
    }

    /** Whether packets to this tunnel address take a direct route. */
    boolean isDirect(Ip address) {
        PathState path = byAddress.get(address);
        return path != null && path.target().hop().way().via().form() == Via.Form.GATEWAY;
    }

    /**
     * Sets whether a size counts only if it passes unfragmented. That is of use only if the routes get the measured MTU. Before the first peers.
     */
    void avoidFragments(boolean avoid) {
        avoidsFragments = avoid;
    }

    /** Lets this prober of IPv6 learn from that of IPv4 when a path MTU has grown. Both must run in one thread. */
    public void learnFrom(Prober ofIpv4) {
        ipv4 = ofIpv4;
    }

    /** Whether large probes to this address get {@link Hop#PROBE_ECN}. */
    boolean marksProbes(Ip address) {
        PathState path = byAddress.get(address);
        return path != null && path.isMarked();
    }

    Trial inUse(NodeName peer) {
        PathState path = byName.get(peer);
        return path == null ? Trial.UNKNOWN : path.result();
    }

    /** Every path, in the order of the peers given. */
    public List<PathStatus> paths(long now) {
        return all.stream().map(path -> path.path(now)).toList();
    }

    List<PathStatus> paths(Set<NodeName> peers, long now) {
        return peers.stream()
                .map(byName::get)
                .filter(Objects::nonNull)
                .map(path -> path.path(now))
                .toList();
    }

    /** The paths that are known not to be ok. */
    List<PathStatus> troubled(long now) {
        return all.stream()
                .filter(path -> path.verdict(now) != PathVerdict.OK && path.verdict(now) != PathVerdict.NOT_PROBED)
                .map(path -> path.path(now))
                .toList();
    }

    /**
     * The MTU in bytes for the routes to each peer, 0 for the tunnel's own; without peers that are not measured yet.
     */
    public Map<NodeName, Integer> routeMtus() {
        return Map.copyOf(routeMtus);
    }

    /** The MTU in bytes that the routes to a peer had at the last pass. */
    int installedMtu(NodeName peer) {
        return Objects.requireNonNull(byName.get(peer)).target().hop().peer().mtu();
    }

    /** Grows with every change of {@link #routeMtus}, except when a peer is removed. */
    public long revision() {
        return revision;
    }

    /** The paths whose verdict has changed since the last call. */
    public List<PathStatus> changes() {
        List<PathStatus> paths = List.copyOf(changes);
        changes.clear();
        return paths;
    }

    public Counts counts() {
        return new Counts(sentCount, answeredCount, servedCount);
    }
}
