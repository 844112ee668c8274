package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.member.Departure.Cause;
import io.onlink.core.mesh.member.PeerState.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The peers, each in one {@link PeerState}. That comment explains the states, and only {@link #move} changes them.
 *
 * <p>Owned by the agent's thread. Times are arguments, in nanoseconds of a monotonic clock.
 */
public final class MemberTable {

    /** How long cached peers have to be heard by gossip before their hosts are asked. Each thousand of them adds a second. */
    static final Duration GRACE = Duration.ofSeconds(5);

    /** With fewer peers than this, silence is enough to remove one: no other peer may be left to hear. */
    static final int FEW = 3;

    /**
     * The settings that the rule depends on.
     *
     * @param hold how long a peer stays whose host answers on the underlay only
     * @param holdLimitsTunnel whether {@code hold} limits hosts that answer through the tunnel too
     * @param keepWhenIsolated whether peers stay while no other peer is heard
     * @param credible whether the mesh's rules accept an advertisement
     */
    public record Policy(
            Duration hold, boolean holdLimitsTunnel, boolean keepWhenIsolated, Predicate<Advertisement> credible) {}

    /** What the rest of the agent knows about a peer. */
    public interface Evidence {
        /** Whether only the tunnel leads to the peer, and no answer has come through it yet. */
        boolean isUntried(NodeName name);

        /** The peer with those of its subnets that have routes; empty if none has. */
        default Optional<Peer> accepted(NodeName name) {
            return Optional.empty();
        }

        /** How the peer can be asked after the loss of its routes; empty if it cannot. */
        default Optional<Absence> absence(NodeName name) {
            return Optional.empty();
        }

        /** Whether an absent peer has left, was removed, or may have only a deleted mesh key. */
        default boolean mustNotReturn(Advertisement claim) {
            return false;
        }
    }

    /** A peer has entered a state, or stays silent for another reason. */
    public record Change(NodeName name, PeerState from, PeerState to, PeerState.Reason reason) {}

    private final Policy policy;
    private final KeyProofs proofs;
    private final KeyExpiry keyExpiry;
    private final Evidence evidence;
    private final HeardRuns runs;
    private final HeldSubnets subnets;

    /** All that the table keeps of a peer that is gone. */
    private final ReservedSubnets reserved;

    /** The alive, silent and absent peers. They are mostly in the order of names, as gossip reports them. That saves sorting. */
    private final Map<NodeName, PeerRecord> records = new LinkedHashMap<>();

    private final QuestionQueue silent = new QuestionQueue();
    private final QuestionQueue absent = new QuestionQueue();
    private final List<Change> changes = new ArrayList<>();
    private final Map<NodeName, Departure> departures = new HashMap<>();

    private long cachedUntil;
    private OptionalLong lastAnswerAt = OptionalLong.empty();
    private @Nullable NodeName lastAnswerOf;
    private int left;

    /** Whether nothing was heard since the last question that left a peer isolated. */
    private boolean alone;

    public MemberTable(Policy policy, KeyProofs proofs, ReservedSubnets reserved, Evidence evidence) {
        this.reserved = reserved;
        this.subnets = new HeldSubnets(reserved);
        this.evidence = evidence;
        this.proofs = proofs;
        this.keyExpiry = new KeyExpiry(proofs, this::hearsPeerWithKey, this::keepsRoutesAlone);
        this.policy = policy;
        this.runs = new HeardRuns(policy.credible());
    }

    private void move(PeerRecord peer, PeerState next, PeerState.Reason reason) {
        changes.add(new Change(peer.name(), peer.state, next, reason));
        if (next == PeerState.FORMER) {
            reserved.free(peer.name()::equals);
        } else if (peer.state.hasRoutes() && !next.hasRoutes()) {
            evidence.accepted(peer.name()).ifPresent(reserved::reserve);
        }
        peer.state = next;
        silent.include(peer, next == PeerState.SILENT);
        absent.include(peer, next == PeerState.ABSENT);
        if (next == PeerState.GONE || next == PeerState.FORMER) {
            records.remove(peer.name());
        } else {
            records.put(peer.name(), peer);
        }
        if (reason instanceof Silence silence) {
            peer.silence = silence;
        } else if (reason instanceof Departure departure) {
            departures.put(peer.name(), departure);
        }
    }

    /**
     * Starts with the peers of the previous run. They stay until they are heard or asked, and for {@code maxAge} at most if
     * neither is possible.
     */
    public void restore(Collection<Advertisement> peers, Duration maxAge, long now) {
        cachedUntil = now + maxAge.toNanos();
        for (Advertisement claim : peers) {
            PeerRecord peer = new PeerRecord(claim);
            fallSilent(peer, now);
            peer.cached = true;
            peer.askAt = now + GRACE.plusSeconds(peers.size() / 1000).toNanos();
            proofs.restored(claim);
        }
    }

    /** Takes in what gossip knows. */
    public void gossip(MembershipSnapshot snapshot, long now) {
        Map<NodeName, Advertisement> alive = runs.update(snapshot.alive());
        for (PeerRecord peer : snapshot.left().isEmpty() ? List.<PeerRecord>of() : routed().toList()) {
            if (snapshot.left().contains(peer.claim.boot())) {
                runs.left(peer.claim);
                endRoutes(peer, Cause.LEFT, now);
            }
        }
        alive.values().forEach(this::hear);
        runs.noteEndedSearches(name -> Optional.ofNullable(peer(name)));
        if (routedCount() == alive.size()) {
            return;
        }
        List<PeerRecord> unheard =
                routed().filter(peer -> !alive.containsKey(peer.name())).toList();
        Set<Ipv4> vacant = new HashSet<>();
        unheard.forEach(peer -> vacant.add(peer.claim.nodeIp()));
        alive.values().forEach(one -> vacant.remove(one.nodeIp()));
        for (PeerRecord peer : unheard) {
            if (peer.state == PeerState.ALIVE) {
                fallSilent(peer, now);
            }
            if (runs.hasLeft(peer.claim)) {
                endRoutes(peer, Cause.LEFT, now);
            } else if (!vacant.contains(peer.claim.nodeIp()) && !peer.claim.hasPlaceholder()) {
                endRoutes(peer, Cause.REPLACED, now);
            }
        }
    }

    private void hear(Advertisement run) {
        PeerRecord peer = records.computeIfAbsent(run.name(), name -> new PeerRecord(run));
        Advertisement before = peer.state.hasRoutes() ? peer.claim : run;
        Advertisement claim = runs.follow(before, run).orElse(null);
        if (claim == null) {
            return;
        }
        if (claim.subnets().isEmpty()) {
            subnets.claimsNothing(before, claim);
            evidence.accepted(claim.name()).filter(any -> !claim.isEphemeral()).ifPresent(reserved::reserve);
        }
        peer.claim = claim;
        alone &= peer.state != PeerState.SILENT;
        if (peer.state != PeerState.ALIVE) {
            move(peer, PeerState.ALIVE, Event.HEARD);
        }
    }

    private void fallSilent(PeerRecord peer, long now) {
        peer.beginSilence(now);
        move(peer, PeerState.SILENT, Silence.ASKED);
    }

    /** Ends the routes of an alive or silent peer. */
    private void endRoutes(PeerRecord peer, Cause cause, long now) {
        runs.forget(peer.claim);
        subnets.forgetSearch(peer.name());
        left += cause == Cause.LEFT || cause == Cause.DELETED || cause == Cause.REMOVED ? 1 : 0;
        if (cause != Cause.LEFT && cause != Cause.REMOVED) {
            subnets.remember(peer.claim);
        }
        Departure why = new Departure(cause, cause == Cause.NO_ANSWER ? peer.answeredAt : now);
        if (peer.claim.isEphemeral() || !(why.isDeath() || cause == Cause.EXPELLED)) {
            move(peer, PeerState.FORMER, why);
        } else {
            move(peer, cause == Cause.NO_ANSWER && beginAbsence(peer, now) ? PeerState.ABSENT : PeerState.GONE, why);
        }
    }

    /** Returns false if the peer cannot be asked any more, or may have only a deleted mesh key. */
    private boolean beginAbsence(PeerRecord peer, long now) {
        Optional<Absence> how = absent.size() < Absence.MAX_PEERS
                        && proofs.unprovenSince(peer.claim).isEmpty()
                ? evidence.absence(peer.name())
                : Optional.empty();
        if (how.isPresent()) {
            peer.holdSince = OptionalLong.of(peer.holdSince.orElse(peer.silentSince));
            long ofHold = policy.holdLimitsTunnel()
                    ? peer.holdSince.getAsLong() + policy.hold().toNanos() - now
                    : Long.MAX_VALUE;
            peer.beginAbsence(how.get(), now + Math.min(ofHold, Absence.LIMIT.toNanos()), now);
        }
        return how.isPresent();
    }

    /**
     * Takes in what came of asking a peer's host. Results about another run of its agent are ignored.
     *
     * @return whether a route or the status may have to change
     */
    public boolean answered(NodeName name, long boot, Reachability answer, long now) {
        PeerRecord peer = records.get(name);
        if (peer == null || peer.claim.boot() != boot) {
            return false;
        }
        return switch (peer.state) {
            case SILENT -> peer.askedAt.isPresent() && answeredWhileSilent(peer, answer, now);
            // The loop has to remove the routes before they can return.
            case ABSENT -> !departures.containsKey(name) && answeredWhileAbsent(peer, answer, now);
            default -> false;
        };
    }

    private boolean answeredWhileSilent(PeerRecord peer, Reachability answer, long now) {
        boolean yielded = peer.yieldsLans;
        boolean isGateway = !peer.claim.attachment().lans().isEmpty();
        if (answer == Reachability.LATE) {
            peer.yieldsLans = isGateway;
            return peer.yieldsLans != yielded;
        }
        Silence found = closeQuestion(peer, answer).orElse(null);
        peer.yieldsLans |= isGateway && found == Silence.UNTRIED;
        Silence judged = found == null
                ? null
                : keyExpiry.judge(peer.claim, found, peer.silentSince, now).orElse(null);
        if (judged == null) {
            endRoutes(peer, found == null ? Cause.NO_ANSWER : Cause.EXPELLED, now);
        } else if (!updateHold(peer, judged, now)) {
            endRoutes(peer, judged == Silence.UNTRIED ? Cause.NO_ANSWER : Cause.EXPIRED, now);
        } else if (judged != peer.silence) {
            move(peer, PeerState.SILENT, judged);
        } else {
            return peer.yieldsLans != yielded;
        }
        return true;
    }

    /** See {@link Silence#after}. */
    private Optional<Silence> closeQuestion(PeerRecord peer, Reachability answer) {
        boolean othersAnswer = lastAnswerAt.isPresent()
                && !peer.name().equals(lastAnswerOf)
                && lastAnswerAt.getAsLong() - peer.askedAt.orElseThrow() >= 0;
        peer.askedAt = OptionalLong.empty();
        Optional<Silence> found = Silence.after(answer, !keepsRoutesAlone() || othersAnswer);
        // A failed question does not slow the next ones while gossip holds peers alive.
        alone = found.equals(Optional.of(Silence.ISOLATED))
                && (alone || answer != Reachability.NOT_ASKED || alive() == 0);
        return found.isEmpty() && evidence.isUntried(peer.name()) ? Optional.of(Silence.UNTRIED) : found;
    }

    /** Records whether the peer's host has answered. Returns false if the peer has used up its {@code hold}. */
    private boolean updateHold(PeerRecord peer, Silence known, long now) {
        if (known == Silence.REACHABLE || known == Silence.UNDERLAY) {
            lastAnswerAt = OptionalLong.of(now);
            lastAnswerOf = peer.name();
            peer.answeredAt = now;
            peer.cached = false;
            peer.yieldsLans = false;
            peer.reached |= known == Silence.REACHABLE;
        }
        boolean limited = known == Silence.UNDERLAY
                || known == Silence.UNTRIED
                || (known == Silence.REACHABLE && policy.holdLimitsTunnel());
        peer.holdSince = limited ? OptionalLong.of(peer.holdSince.orElse(now)) : OptionalLong.empty();
        return !limited || now - peer.holdSince.getAsLong() < policy.hold().toNanos();
    }

    private boolean answeredWhileAbsent(PeerRecord peer, Reachability answer, long now) {
        boolean hadRoute = peer.hasRouteForQuestion();
        if (answer == Reachability.TUNNEL && !endAbsenceIfDue(peer, takenNodeIps(), now)) {
            peer.askFirst(now);
            proofs.restored(peer.claim);
            boolean unused = updateHold(peer, Silence.REACHABLE, now);
            move(peer, PeerState.SILENT, Silence.REACHABLE);
        } else if (answer == Reachability.UNDERLAY && !peer.absence().relayed()) {
            peer.onUnderlaySince = OptionalLong.of(peer.onUnderlaySince.orElse(now));
            if (now - peer.onUnderlaySince.getAsLong() >= policy.hold().toNanos()) {
                move(peer, PeerState.GONE, Event.DISPLACED);
            } else if (!hadRoute) {
                peer.askFirst(now);
            }
        } else if (answer == Reachability.NO_ANSWER) {
            peer.onUnderlaySince = OptionalLong.empty();
        }
        return peer.state != PeerState.ABSENT || peer.hasRouteForQuestion() != hadRoute;
    }

    /** Returns whether it did. {@code used} has the {@link #takenNodeIps}. */
    private boolean endAbsenceIfDue(PeerRecord peer, Set<Ipv4> used, long now) {
        if (now - peer.absentUntil >= 0) {
            move(peer, PeerState.GONE, Event.TIME_IS_UP);
        } else if (evidence.mustNotReturn(peer.claim)) {
            move(peer, PeerState.GONE, Event.MUST_NOT_RETURN);
        } else if (used.contains(peer.claim.nodeIp())) {
            move(peer, PeerState.GONE, Event.DISPLACED);
        }
        return peer.state != PeerState.ABSENT;
    }

    /** Gives up the cached peers that could be neither heard nor asked for too long, and the absent peers that cannot return. */
    public void expire(long now) {
        if (now - cachedUntil >= 0) {
            silent.peers().filter(peer -> peer.cached).toList().forEach(peer -> endRoutes(peer, Cause.EXPIRED, now));
        }
        if (absent.size() > 0) {
            Set<Ipv4> used = takenNodeIps();
            absent.peers().toList().forEach(peer -> endAbsenceIfDue(peer, used, now));
        }
    }

    /** Gives up the absent peers of which one of these owners has a subnet, or a part of one. */
    public void giveWayTo(List<Peer> owners) {
        if (absent.size() > 0) {
            OwnedSubnets owned = new OwnedSubnets(owners);
            absent.peers()
                    .filter(peer -> peer.absence().peer().subnets().stream()
                            .anyMatch(subnet -> owned.ownerOf(subnet).isPresent()))
                    .toList()
                    .forEach(peer -> move(peer, PeerState.GONE, Event.DISPLACED));
        }
    }

    /** The peer's Kubernetes Node was deleted. That counts unless gossip has heard the peer again. Returns whether it counts. */
    public boolean deleted(Advertisement run, long now) {
        PeerRecord peer = records.get(run.name());
        if (peer != null && peer.state == PeerState.ABSENT) {
            move(peer, PeerState.FORMER, Event.NODE_DELETED);
        } else if (peer != null && peer.state == PeerState.SILENT && peer.claim.boot() == run.boot()) {
            endRoutes(peer, Cause.DELETED, now);
        }
        return peer != null && peer.state == PeerState.FORMER;
    }

    /** Another node answers at this one's address. */
    void replaced(Advertisement claim, long now) {
        Optional.ofNullable(routed(claim.name())).ifPresent(peer -> endRoutes(peer, Cause.REPLACED, now));
    }

    /** Takes a host out by a command, in any state. A host without routes is among the {@link #departures} again. */
    void exclude(NodeName name, Cause cause, long now) {
        PeerRecord peer = records.get(name);
        if (peer == null) {
            reserved.free(name::equals);
            departures.put(name, new Departure(cause, now));
        } else if (peer.state.hasRoutes()) {
            endRoutes(peer, cause, now);
        } else {
            move(peer, PeerState.FORMER, new Departure(cause, now));
        }
    }

    /** See {@link HeldSubnets#toTell}. {@code routed} are the peers that have routes here; {@code promised} is {@code SubnetAcks.promised}. */
    public List<Held> held(List<Peer> routed, List<Peer> promised, List<Held> told) {
        Set<NodeName> unheard = silent().keySet();
        return !runs.hasChooser()
                ? List.of()
                : subnets.toTell(
                        () -> routed().filter(peer -> peer.state == PeerState.ALIVE)
                                .map(peer -> peer.claim),
                        () -> Stream.concat(
                                routed.stream().filter(peer -> unheard.contains(peer.name())), promised.stream()),
                        told);
    }

    /** See {@link HeldSubnets#objectsTo}. */
    public boolean objectsTo(Advertisement chooser) {
        return subnets.objectsTo(chooser);
    }

    /** The silent peers whose hosts are to be asked now. Each result comes back by {@link #answered}. */
    public List<Advertisement> due(long now) {
        return silent.due(peer -> alone && peer.is(Silence.ISOLATED), now);
    }

    /** The same for the absent peers. These questions need the routes to the {@link #absentAddresses}. */
    public List<Advertisement> dueAbsent(long now) {
        return absent.due(peer -> true, now);
    }

    /** Nanoseconds until a peer's host is due to be asked. */
    public OptionalLong untilDue(long now) {
        return LongStream.concat(silent.waits(now), absent.waits(now)).min();
    }

    /** Nanoseconds until time alone changes something: a cached peer expires, a claim ranks last, or an absence ends. */
    public OptionalLong untilChange(long now) {
        LongStream ofSilent = silent.peers()
                .flatMapToLong(peer -> LongStream.of(
                        peer.cached ? Math.max(0, cachedUntil - now) : Long.MAX_VALUE,
                        peer.ranksLast(policy.hold(), now)
                                ? Long.MAX_VALUE
                                : peer.silentSince + policy.hold().toNanos() - now));
        return LongStream.concat(ofSilent, absent.peers().mapToLong(peer -> Math.max(0, peer.absentUntil - now)))
                .min();
    }

    /** An autoscaler may end all short-lived peers at once, so their silence alone is no sign of isolation. */
    private boolean keepsRoutesAlone() {
        return policy.keepWhenIsolated()
                && routedCount() >= FEW
                && !routed().allMatch(peer -> peer.claim.isEphemeral());
    }

    private boolean hearsPeerWithKey() {
        return routed().anyMatch(peer -> (peer.state == PeerState.ALIVE || peer.is(Silence.REACHABLE))
                && proofs.unprovenSince(peer.claim).isEmpty());
    }

    /**
     * Whether the hosts that only the kernel's routes name are expelled. To be asked when they have had {@link KeyProofs#GRACE}
     * after a deletion, and gossip has reached no other host.
     */
    public boolean expelsUnknown(int hosts) {
        if (hosts == 0 || routedCount() > 0) {
            return false;
        }
        keyExpiry.nobodyAnswers();
        return !policy.keepWhenIsolated() || hosts < FEW;
    }

    /** This host could not hear its peers until now, so they get more time to show a remaining key. */
    public void interrupted(long now) {
        keyExpiry.interrupted(now);
    }

    /** Whether no peer answers under a remaining key after a deletion, although they had time. */
    public boolean keyMayBeWrong() {
        return keyExpiry.keyMayBeWrong();
    }

    /** What changed since the last call, for the log. */
    public List<Change> changes() {
        List<Change> all = List.copyOf(changes);
        changes.clear();
        return all;
    }

    /** The peers removed since the last call. */
    public Map<NodeName, Departure> departures() {
        Map<NodeName, Departure> all = Map.copyOf(departures);
        departures.clear();
        return all;
    }

    private Stream<PeerRecord> routed() {
        return records.values().stream().filter(peer -> peer.state.hasRoutes());
    }

    private @Nullable PeerRecord routed(NodeName name) {
        PeerRecord peer = records.get(name);
        return peer != null && peer.state.hasRoutes() ? peer : null;
    }

    private int routedCount() {
        return records.size() - absent.size();
    }

    /** The node IPs of absent peers that a peer with routes has now. */
    private Set<Ipv4> takenNodeIps() {
        Set<Ipv4> ofAbsent = absent.peers().map(peer -> peer.claim.nodeIp()).collect(Collectors.toSet());
        return routed().map(peer -> peer.claim.nodeIp())
                .filter(ofAbsent::contains)
                .collect(Collectors.toSet());
    }

    /** The advertisement of an alive or silent peer; null for any other name. */
    public @Nullable Advertisement peer(NodeName name) {
        PeerRecord peer = routed(name);
        return peer == null ? null : peer.claim;
    }

    /** The advertisements of all alive and silent peers. */
    public Collection<Advertisement> peers() {
        return routed().map(peer -> peer.claim).toList();
    }

    /**
     * All claims, also those of hosts that lost their name and those that the mesh's rules refuse. The claim of a peer that
     * has been silent for {@code hold}, or absent, ranks last. So a live node can take over the subnet.
     */
    public List<Advertisement> claims(long now) {
        List<Advertisement> claims = new ArrayList<>(runs.others());
        routed().forEach(peer -> claims.add(peer.ranksLast(policy.hold(), now) ? peer.unranked() : peer.claim));
        return claims;
    }

    /** One of the {@link #claims} with its rank as a gateway: the advertised seniority, or none while it is {@link #yielding}. */
    public Advertisement advertised(Advertisement claim) {
        PeerRecord peer = routed(claim.name());
        if (peer == null || peer.claim.boot() != claim.boot()) {
            return claim;
        }
        return peer.state == PeerState.SILENT && peer.yieldsLans ? claim.ranked(claim.generation(), 0) : peer.claim;
    }

    /** The silent gateways whose LANs a standby should take, because their hosts have not answered in time. */
    public Set<NodeName> yielding() {
        return silent.peers()
                .filter(peer -> peer.yieldsLans)
                .map(PeerRecord::name)
                .collect(Collectors.toSet());
    }

    /** The silent peers, and what is known about their hosts. */
    public Map<NodeName, Silence> silent() {
        return silent.peers().collect(Collectors.toMap(PeerRecord::name, peer -> peer.silence));
    }

    /** The last claims of the absent peers. */
    public List<Advertisement> absent() {
        return absent.peers().map(peer -> peer.claim).toList();
    }

    /** The absent peers that need a route for the question. Each has only its tunnel addresses as subnets. */
    public List<Peer> absentAddresses() {
        return absent.peers()
                .filter(PeerRecord::hasRouteForQuestion)
                .map(peer -> peer.absence().addresses())
                .toList();
    }

    /** Number of peers that gossip hears. */
    public int alive() {
        return routedCount() - silent.size();
    }

    /** Number of peers that stay because this host may be isolated. */
    public int isolated() {
        return (int) silent.peers().filter(peer -> peer.is(Silence.ISOLATED)).count();
    }

    /** Number of peers known only from the previous run. */
    public int cached() {
        return (int) silent.peers().filter(peer -> peer.cached).count();
    }

    /** Whether a peer is known only from the previous run. */
    public boolean isCached(NodeName name) {
        PeerRecord peer = records.get(name);
        return peer != null && peer.state == PeerState.SILENT && peer.cached;
    }

    /** Number of peers that have left since the start. */
    public int left() {
        return left;
    }
}
