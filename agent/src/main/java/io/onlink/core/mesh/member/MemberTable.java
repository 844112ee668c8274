package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.OwnedSubnets;
import io.onlink.core.mesh.member.Departure.Cause;
import io.onlink.core.mesh.member.PeerRecord.Absent;
import io.onlink.core.mesh.member.PeerRecord.Alive;
import io.onlink.core.mesh.member.PeerRecord.Silent;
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
 * Decides which peers this host routes to. {@link PeerState} explains the states of a peer and the events that change
 * them. Each change is reported to the {@link HostRegister}, which decides whether a lost host is expected back.
 *
 * <p>This class schedules liveness probes and judges their results, but does not send them. In identifiers, a
 * <em>question</em> is a liveness probe, and to <em>ask</em> is to send one. <em>Alone</em> means that this host seems
 * isolated. The silent gateway of a LAN is <em>late</em> if it has not answered a liveness probe in time. A standby
 * gateway then gets the LAN's traffic.
 *
 * <p>Only the loop's thread uses this class. Times are arguments, in nanoseconds of a monotonic clock.
 */
public final class MemberTable {
    /**
     * After a restart, this agent waits this long, plus 1 s per 1,000 peers, for gossip to hear the peers saved on
     * disk. Then it sends liveness probes to the peers that gossip has not heard.
     */
    static final Duration GRACE = Duration.ofSeconds(5);

    /**
     * This host needs at least this many peers to assume that it is isolated, and keep its routes, when no peer
     * answers. With fewer peers, all of them may really have died.
     */
    static final int FEW = 3;

    /**
     * These settings decide how long this host keeps its routes to a silent peer.
     *
     * @param hold how long the routes stay if the peer's host answers liveness probes on the underlay only
     * @param holdLimitsTunnel whether {@code hold} also applies to a host that answers through the tunnel
     * @param keepWhenIsolated whether the routes stay while this host hears no peer at all
     * @param credible tests that an advertisement obeys the mesh's {@code ClaimPolicy} and does not use this host's
     *     node IP. An advertisement that fails does not count as hearing its sender
     */
    public record Policy(
            Duration hold, boolean holdLimitsTunnel, boolean keepWhenIsolated, Predicate<Advertisement> credible) {}

    /** Gives the {@link MemberTable} the facts about a peer that other parts of the agent know, such as its routes. */
    public interface Evidence {
        /**
         * Returns whether the peer has never answered through its tunnel, and cannot be probed in any other way. A
         * failed liveness probe then does not prove that its host is dead, so its routes stay for the hold.
         */
        boolean isUntried(NodeName name);

        /** Returns the named peer with only the subnets that this host routes to it; empty if there are none. */
        default Optional<Peer> accepted(NodeName name) {
            return Optional.empty();
        }

        /** Returns how to send liveness probes to the peer once its routes are removed; empty if that is impossible. */
        default Optional<Absence> absence(NodeName name) {
            return Optional.empty();
        }

        /**
         * Returns whether an absent peer must stay without routes even if it answers a liveness probe. That is so if
         * the peer might have been removed from the mesh, or might have only a mesh key that this host has deleted.
         */
        default boolean mustNotReturn(Advertisement advert) {
            return false;
        }
    }

    /** A change says that a peer has entered another state, or that a silent peer keeps its routes for a new reason. */
    public record Change(NodeName name, PeerState from, PeerState to, PeerState.Reason reason) {}

    private final Policy policy;
    private final KeyProofs proofs;
    private final KeyExpiry keyExpiry;
    private final Evidence evidence;
    private final HeardRuns runs;
    private final HostRegister register;

    /**
     * The records of the alive, silent and absent peers. The map keeps the order of insertion: gossip lists the peers
     * by name, so sorting them later takes less work.
     */
    private final Map<NodeName, PeerRecord> records = new LinkedHashMap<>();

    private final QuestionQueue<Silent> silent = new QuestionQueue<>();
    private final QuestionQueue<Absent> absent = new QuestionQueue<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<NodeName, Departure> departures = new HashMap<>();

    /** When the peers restored from disk lose their routes unless they have answered, in monotonic nanoseconds. */
    private long cachedUntil;

    /** When any silent peer last answered a liveness probe, which shows that this host was not isolated then. */
    private OptionalLong lastAnswerAt = OptionalLong.empty();

    private @Nullable NodeName lastAnswerOf;
    private int left;

    /**
     * True while this host seems isolated, which slows down its liveness probes. It is set when a probe fails and no
     * other host was heard either. Any other result clears it, and so does gossip that hears a silent peer again.
     */
    private boolean alone;

    public MemberTable(Policy policy, KeyProofs proofs, HostRegister register, Evidence evidence) {
        this.register = register;
        this.evidence = evidence;
        this.proofs = proofs;
        this.keyExpiry = new KeyExpiry(proofs, this::hearsPeerWithKey, this::keepsRoutesAlone);
        this.policy = policy;
        this.runs = new HeardRuns(policy.credible());
    }

    /** Stores {@code next} as its peer's record, notes the change of state, and queues liveness probes if needed. */
    private void enter(PeerRecord next, PeerState.Reason reason) {
        noteChange(next.name(), records.put(next.name(), next), next.state, reason);
        if (next instanceof Silent peer) {
            silent.add(peer);
        } else if (next instanceof Absent peer) {
            absent.add(peer);
        }
        if (next.state.hasRoutes()) {
            register.routed(next.advert, next instanceof Alive);
        }
    }

    /** Deletes a peer's record. The peer becomes {@code GONE} if it is expected to return, and else {@code FORMER}. */
    private void drop(PeerRecord peer, PeerState.Reason reason) {
        PeerState state = register.expects(peer.name()) ? PeerState.GONE : PeerState.FORMER;
        noteChange(peer.name(), records.remove(peer.name()), state, reason);
    }

    private void noteChange(NodeName name, @Nullable PeerRecord before, PeerState next, PeerState.Reason reason) {
        changes.add(new Change(name, before == null ? PeerState.FORMER : before.state, next, reason));
        if (before instanceof Silent peer) {
            silent.remove(peer);
        } else if (before instanceof Absent peer) {
            absent.remove(peer);
        }
        if (reason instanceof Departure departure) {
            departures.put(name, departure);
        }
    }

    /**
     * Restores the peers that this agent saved before its restart. The routes to each peer stay until gossip hears it
     * or a liveness probe shows whether it is alive, and for {@code maxAge} at most if neither happens.
     */
    public void restore(Collection<Advertisement> peers, Duration maxAge, long now) {
        cachedUntil = now + maxAge.toNanos();
        for (Advertisement advert : peers) {
            Silent peer = new Silent(advert, now);
            peer.cached = true;
            peer.askAt = now + GRACE.plusSeconds(peers.size() / 1000).toNanos();
            enter(peer, Silence.ASKED);
            proofs.restored(advert);
        }
    }

    /** Updates the states of all peers from gossip's list of running agents and announced leaves. */
    public void gossip(MembershipSnapshot snapshot, long now) {
        Map<NodeName, Advertisement> alive = runs.update(snapshot.alive());
        for (PeerRecord peer : snapshot.left().isEmpty() ? List.<PeerRecord>of() : routed().toList()) {
            if (snapshot.left().contains(peer.advert.boot())) {
                runs.left(peer.advert);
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
        unheard.forEach(peer -> vacant.add(peer.advert.nodeIp()));
        alive.values().forEach(one -> vacant.remove(one.nodeIp()));
        for (PeerRecord peer : unheard) {
            if (runs.hasLeft(peer.advert)) {
                endRoutes(peer, Cause.LEFT, now);
            } else if (!vacant.contains(peer.advert.nodeIp()) && !peer.advert.hasPlaceholder()) {
                endRoutes(peer, Cause.REPLACED, now);
            } else if (peer instanceof Alive) {
                enter(new Silent(peer.advert, now), Silence.ASKED);
            }
        }
    }

    private void hear(Advertisement heard) {
        PeerRecord peer = routed(heard.name());
        Advertisement before = peer == null ? heard : peer.advert;
        Advertisement advert = runs.follow(before, heard).orElse(null);
        if (advert == null) {
            return;
        }
        alone &= !(peer instanceof Silent);
        if (!(peer instanceof Alive)) {
            enter(new Alive(advert), Event.HEARD);
        } else if (!isSameObject(advert, before)) {
            records.put(advert.name(), new Alive(advert));
            register.routed(advert, true);
        }
        if (advert.subnets().isEmpty()) {
            reserveSubnets(advert.name());
        }
    }

    private void reserveSubnets(NodeName name) {
        evidence.accepted(name).ifPresent(peer -> register.reserve(name, peer.subnets()));
    }

    @SuppressWarnings("ReferenceEquality") // Gossip reuses the object of an unchanged advertisement.
    private static boolean isSameObject(Advertisement one, Advertisement other) {
        return one == other;
    }

    /** Stops routing to a peer. The peer must be one that this host routes to now. */
    private void endRoutes(PeerRecord peer, Cause cause, long now) {
        runs.forget(peer.advert);
        left += cause == Cause.LEFT || cause == Cause.DELETED || cause == Cause.REMOVED ? 1 : 0;
        boolean expected = register.lost(peer.name(), cause);
        reserveSubnets(peer.name());
        Departure why = new Departure(cause, now);
        if (cause == Cause.NO_ANSWER && peer instanceof Silent unanswered) {
            why = new Departure(cause, unanswered.answeredAt);
            if (expected && beginAbsence(unanswered, why, now)) {
                return;
            }
        }
        drop(peer, why);
    }

    /**
     * Makes a peer that is losing its routes absent, so that liveness probes continue. Returns false if too many peers
     * are absent, if this peer cannot be probed, or if it might have only a mesh key that this host has deleted.
     */
    private boolean beginAbsence(Silent peer, Departure why, long now) {
        if (absent.size() >= Absence.MAX_PEERS
                || proofs.unprovenSince(peer.advert).isPresent()) {
            return false;
        }
        Absence how = evidence.absence(peer.name()).orElse(null);
        if (how == null) {
            return false;
        }
        long holdSince = peer.holdSince.orElse(peer.silentSince);
        long length = Absence.LIMIT.toNanos();
        if (policy.holdLimitsTunnel()) {
            length = Math.min(length, holdSince + policy.hold().toNanos() - now);
        }
        peer.holdSince = OptionalLong.of(holdSince);
        enter(new Absent(peer, how, now + length, now), why);
        return true;
    }

    /**
     * Applies the result of a liveness probe, which can remove or restore the routes to the named peer.
     *
     * @param boot the peer's boot id when it was probed. The result is ignored if the peer's agent has restarted since
     * @return whether a route or the output of {@code onlink status} may have to change
     */
    public boolean answered(NodeName name, long boot, Reachability answer, long now) {
        PeerRecord record = records.get(name);
        if (record == null || record.advert.boot() != boot) {
            return false;
        }
        if (record instanceof Silent peer && peer.askedAt.isPresent()) {
            return answeredWhileSilent(peer, answer, now);
        }
        // Probe results for a peer that is losing its routes are ignored until departures() has reported that peer, so
        // that the routes are removed before a successful probe can restore them.
        if (record instanceof Absent peer && !departures.containsKey(name)) {
            return answeredWhileAbsent(peer, answer, now);
        }
        return false;
    }

    private boolean answeredWhileSilent(Silent peer, Reachability answer, long now) {
        boolean wasLate = peer.lateGateway;
        if (answer == Reachability.LATE) {
            peer.lateGateway = peer.advert.isGateway();
            return peer.lateGateway != wasLate;
        }
        PeerState.Reason verdict = judge(peer, answer, now);
        if (verdict instanceof Departure departure) {
            endRoutes(peer, departure.cause(), now);
            return true;
        }
        if (verdict instanceof Silence silence && silence != peer.silence) {
            peer.silence = silence;
            changes.add(new Change(peer.name(), PeerState.SILENT, PeerState.SILENT, silence));
            return true;
        }
        return peer.lateGateway != wasLate;
    }

    /** Decides from a liveness probe whether a peer keeps its routes ({@link Silence}) or not ({@link Departure}). */
    private PeerState.Reason judge(Silent peer, Reachability answer, long now) {
        Optional<Silence> found = closeQuestion(peer, answer);
        if (found.isEmpty() && !evidence.isUntried(peer.name())) {
            return new Departure(Cause.NO_ANSWER, now);
        }
        peer.lateGateway |= found.isEmpty() && peer.advert.isGateway();
        Optional<Silence> withKey = keyExpiry.judge(peer.advert, found.orElse(Silence.UNTRIED), peer.silentSince, now);
        if (withKey.isEmpty()) {
            return new Departure(Cause.EXPELLED, now);
        }
        Silence silence = withKey.get();
        noteSilence(peer, silence, now);
        if (peer.holdSince.isPresent() && isHoldOver(peer.holdSince.getAsLong(), now)) {
            return new Departure(silence == Silence.UNTRIED ? Cause.NO_ANSWER : Cause.EXPIRED, now);
        }
        return silence;
    }

    /**
     * Marks a peer's liveness probe as finished, and updates {@link #alone}. Returns the reason that {@code answer}
     * gives to keep the peer's routes; empty if the peer's host seems dead.
     */
    private Optional<Silence> closeQuestion(Silent peer, Reachability answer) {
        boolean othersAnswer = lastAnswerAt.isPresent()
                && !peer.name().equals(lastAnswerOf)
                && lastAnswerAt.getAsLong() - peer.askedAt.orElseThrow() >= 0;
        peer.askedAt = OptionalLong.empty();
        Optional<Silence> found = Silence.after(answer, !keepsRoutesAlone() || othersAnswer);
        // A probe that could not be sent (NOT_ASKED) does not make this host seem isolated while gossip still hears
        // peers.
        alone = found.equals(Optional.of(Silence.ISOLATED))
                && (alone || answer != Reachability.NOT_ASKED || alive() == 0);
        return found;
    }

    /**
     * Applies {@code known}, the outcome of a liveness probe after which the peer keeps its routes. Notes the time if
     * the host has answered. Starts the hold if it applies to that outcome, and otherwise cancels it.
     */
    private void noteSilence(Silent peer, Silence known, long now) {
        if (known == Silence.REACHABLE || known == Silence.UNDERLAY) {
            lastAnswerAt = OptionalLong.of(now);
            lastAnswerOf = peer.name();
            peer.answeredAt = now;
            peer.cached = false;
            peer.lateGateway = false;
            peer.reached |= known == Silence.REACHABLE;
        }
        boolean limited = known == Silence.UNDERLAY
                || known == Silence.UNTRIED
                || (known == Silence.REACHABLE && policy.holdLimitsTunnel());
        peer.holdSince = limited ? OptionalLong.of(peer.holdSince.orElse(now)) : OptionalLong.empty();
    }

    private boolean isHoldOver(long since, long now) {
        return now - since >= policy.hold().toNanos();
    }

    private boolean answeredWhileAbsent(Absent peer, Reachability answer, long now) {
        boolean hadRoute = peer.hasRouteForQuestion();
        if (answer == Reachability.TUNNEL) {
            if (!endAbsenceIfDue(peer, takenNodeIps(), now)) {
                Silent returned = new Silent(peer, now);
                proofs.restored(peer.advert);
                noteSilence(returned, Silence.REACHABLE, now);
                enter(returned, Silence.REACHABLE);
            }
            return true;
        }
        if (answer == Reachability.UNDERLAY && !peer.absence.indirect()) {
            peer.onUnderlaySince = OptionalLong.of(peer.onUnderlaySince.orElse(now));
            if (isHoldOver(peer.onUnderlaySince.getAsLong(), now)) {
                drop(peer, Event.DISPLACED);
                return true;
            }
            if (!hadRoute) {
                peer.askFirst(now);
            }
        } else if (answer == Reachability.NO_ANSWER) {
            peer.onUnderlaySince = OptionalLong.empty();
        }
        return peer.hasRouteForQuestion() != hadRoute;
    }

    /**
     * Stops the liveness probes of an absent peer if its absence has reached the time limit, if it is no longer
     * expected or allowed to return, or if its node IP is among {@code takenNodeIps}. Returns whether they stopped.
     */
    private boolean endAbsenceIfDue(Absent peer, Set<Ipv4> takenNodeIps, long now) {
        if (now - peer.until >= 0) {
            drop(peer, Event.TIME_IS_UP);
        } else if (!register.expects(peer.name()) || evidence.mustNotReturn(peer.advert)) {
            drop(peer, Event.MUST_NOT_RETURN);
        } else if (takenNodeIps.contains(peer.advert.nodeIp())) {
            drop(peer, Event.DISPLACED);
        }
        return !records.containsKey(peer.name());
    }

    /**
     * Applies timeouts: peers restored from disk that have not answered in time lose their routes. Also stops probing
     * each absent peer that has been absent too long, may no longer return, or has lost its node IP to another peer.
     */
    public void expire(long now) {
        register.takeEnded().forEach((name, cause) -> {
            departures.put(name, new Departure(cause, now));
            if (records.get(name) instanceof Absent peer) {
                drop(peer, new Departure(cause, now));
            }
        });
        if (now - cachedUntil >= 0) {
            silent.peers().filter(peer -> peer.cached).toList().forEach(peer -> endRoutes(peer, Cause.EXPIRED, now));
        }
        if (absent.size() > 0) {
            Set<Ipv4> taken = takenNodeIps();
            absent.peers().toList().forEach(peer -> endAbsenceIfDue(peer, taken, now));
        }
    }

    /** Stops probing each absent peer whose subnet overlaps a subnet of {@code owners}, the peers with routes. */
    public void giveWayTo(List<Peer> owners) {
        if (absent.size() > 0) {
            OwnedSubnets owned = new OwnedSubnets(owners);
            absent.peers()
                    .filter(peer -> peer.absence.peer().subnets().stream()
                            .anyMatch(subnet -> owned.ownerOf(subnet).isPresent()))
                    .toList()
                    .forEach(peer -> drop(peer, Event.DISPLACED));
        }
    }

    /**
     * Drops the peer that sent {@code advert}, because its machine is known to be deleted. Only an absent peer, or a
     * silent peer with the boot id of {@code advert}, is dropped. Returns whether the peer was dropped.
     */
    public boolean deleted(Advertisement advert, long now) {
        PeerRecord peer = records.get(advert.name());
        if (peer instanceof Absent) {
            register.lost(advert.name(), Cause.DELETED);
            drop(peer, new Departure(Cause.DELETED, now));
            return true;
        }
        if (peer instanceof Silent && peer.advert.boot() == advert.boot()) {
            endRoutes(peer, Cause.DELETED, now);
            return true;
        }
        return false;
    }

    /** Stops routing to the peer that is named in {@code advert}, if this host routes to it. */
    void endRoutes(Advertisement advert, Cause cause, long now) {
        PeerRecord peer = routed(advert.name());
        if (peer != null) {
            endRoutes(peer, cause, now);
        }
    }

    /** Returns the silent peers whose liveness probe is due. The caller must pass each result to {@link #answered}. */
    public List<Advertisement> due(long now) {
        return silent.due(peer -> alone && peer.silence == Silence.ISOLATED, now);
    }

    /**
     * Returns the absent peers whose liveness probe is due. Before it sends the probes, the caller must install the
     * routes to the tunnel addresses that {@link #absentAddresses} lists.
     */
    public List<Advertisement> dueAbsent(long now) {
        return absent.due(peer -> true, now);
    }

    /** Returns the nanoseconds until the next liveness probe of any silent or absent peer. */
    public OptionalLong untilDue(long now) {
        return LongStream.concat(silent.waits(now), absent.waits(now)).min();
    }

    /** Returns the nanoseconds until the next liveness probe of a silent peer. */
    public OptionalLong untilSilentDue(long now) {
        return silent.waits(now).min();
    }

    /**
     * Returns the nanoseconds until the next of these timeouts: a peer restored from disk expires, other hosts may take
     * the subnets of a silent peer, or the probing of an absent peer ends.
     */
    public OptionalLong untilChange(long now) {
        LongStream ofSilent = silent.peers()
                .flatMapToLong(peer -> LongStream.of(
                        peer.cached ? Math.max(0, cachedUntil - now) : Long.MAX_VALUE,
                        peer.ranksLast(policy.hold(), now)
                                ? Long.MAX_VALUE
                                : peer.silentSince + policy.hold().toNanos() - now));
        return LongStream.concat(ofSilent, absent.peers().mapToLong(peer -> Math.max(0, peer.until - now)))
                .min();
    }

    /**
     * Returns whether this host, when no peer answers, assumes that it is isolated and keeps its routes. The result is
     * false if all peers are short-lived, because an autoscaler may end them all at once.
     */
    private boolean keepsRoutesAlone() {
        return policy.keepWhenIsolated()
                && routedCount() >= FEW
                && !routed().allMatch(peer -> peer.advert.isEphemeral());
    }

    private boolean hearsPeerWithKey() {
        return routed().filter(peer -> !(peer instanceof Silent one) || one.silence == Silence.REACHABLE)
                .anyMatch(peer -> proofs.unprovenSince(peer.advert).isEmpty());
    }

    /**
     * Returns whether to remove the routes that this agent found in the kernel at startup, because they might lead to
     * hosts that have only a deleted mesh key. They stay if this host has peers, or assumes that it is isolated.
     *
     * <p>Call this method only if gossip has reached no other host in the 18 s ({@link KeyProofs#GRACE}) since this
     * agent noticed the deletion of a mesh key.
     *
     * @param hosts the number of hosts that those routes lead to
     */
    public boolean expelsUnknown(int hosts) {
        if (hosts == 0 || routedCount() > 0) {
            return false;
        }
        keyExpiry.nobodyAnswers();
        return !policy.keepWhenIsolated() || hosts < FEW;
    }

    /**
     * Notes that this agent was paused, and could receive nothing, until {@code now}. If a mesh key was deleted, silent
     * peers get the full 18 s ({@link KeyProofs#GRACE}) again to prove that they have one of the remaining keys.
     */
    public void interrupted(long now) {
        keyExpiry.interrupted(now);
    }

    /**
     * Returns whether the operator may have deleted the wrong mesh key on this host: since the deletion, no peer has
     * proven in time that it has one of the remaining keys.
     */
    public boolean keyMayBeWrong() {
        return keyExpiry.keyMayBeWrong();
    }

    /** Returns the peers' changes of state since the last call, for the log. */
    public List<Change> changes() {
        List<Change> all = List.copyOf(changes);
        changes.clear();
        return all;
    }

    /** Returns the hosts that have lost their routes, or have ceased to be expected back, since the last call. */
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

    /** Returns each node IP of an absent peer that an alive or silent peer has taken over. */
    private Set<Ipv4> takenNodeIps() {
        Set<Ipv4> ofAbsent = absent.peers().map(peer -> peer.advert.nodeIp()).collect(Collectors.toSet());
        return routed().map(peer -> peer.advert.nodeIp())
                .filter(ofAbsent::contains)
                .collect(Collectors.toSet());
    }

    /** Returns the advertisement of the named peer if this host routes to that peer, and null otherwise. */
    public @Nullable Advertisement peer(NodeName name) {
        PeerRecord peer = routed(name);
        return peer == null ? null : peer.advert;
    }

    /** Returns the advertisements of all peers that this host routes to. */
    public Collection<Advertisement> peers() {
        return routed().map(peer -> peer.advert).toList();
    }

    /**
     * Returns the advertisements from which a pass decides who owns which subnet. They include duplicate names and
     * invalid claims, which the pass rejects. A peer that has been silent for the hold, or is silent after returning
     * from absence, is returned without its seniority. This lets a live host take over its subnet.
     */
    public List<Advertisement> claims(long now) {
        List<Advertisement> adverts = new ArrayList<>(runs.others());
        routed().forEach(peer -> {
            boolean last = peer instanceof Silent one && one.ranksLast(policy.hold(), now);
            adverts.add(last ? peer.advert.ranked(peer.advert.generation(), 0) : peer.advert);
        });
        return adverts;
    }

    /**
     * Returns {@code advert} with the seniority that counts when choosing among the gateways of one LAN. A gateway that
     * has not answered a liveness probe in time gets no seniority, so that another one is preferred.
     */
    public Advertisement advertised(Advertisement advert) {
        PeerRecord peer = routed(advert.name());
        if (peer == null || peer.advert.boot() != advert.boot()) {
            return advert;
        }
        return peer instanceof Silent one && one.lateGateway ? advert.ranked(advert.generation(), 0) : peer.advert;
    }

    /** Returns the silent LAN gateways that have missed a liveness probe, so that their standbys must take over. */
    public Set<NodeName> lateLanGateways() {
        return silent.peers()
                .filter(peer -> peer.lateGateway)
                .map(PeerRecord::name)
                .collect(Collectors.toSet());
    }

    /** Returns the silent peers, each with the reason why its routes stay. */
    public Map<NodeName, Silence> silent() {
        return silent.peers().collect(Collectors.toMap(PeerRecord::name, peer -> peer.silence));
    }

    /** Returns the last advertisements of the absent peers. */
    public List<Advertisement> absent() {
        return absent.peers().map(peer -> peer.advert).toList();
    }

    /**
     * Returns the absent peers that need a route for liveness probes through the tunnel. Each result lists only the
     * peer's tunnel addresses in place of its subnets.
     */
    public List<Peer> absentAddresses() {
        return absent.peers()
                .filter(Absent::hasRouteForQuestion)
                .map(peer -> peer.absence.addresses())
                .toList();
    }

    /** Returns the advertisements of the peers that gossip hears. */
    public Stream<Advertisement> heard() {
        return routed().filter(Alive.class::isInstance).map(peer -> peer.advert);
    }

    /** Returns whether a member wants a subnet that it does not have yet. */
    public boolean hasNewcomer() {
        return runs.hasChooser();
    }

    /** Counts the peers that gossip hears. */
    public int alive() {
        return routedCount() - silent.size();
    }

    /** Counts the silent peers that keep their routes only because this host itself may be isolated. */
    public int isolated() {
        return (int)
                silent.peers().filter(peer -> peer.silence == Silence.ISOLATED).count();
    }

    /** Counts the peers that were restored from disk at startup, and have answered neither gossip nor a probe yet. */
    public int cached() {
        return (int) silent.peers().filter(peer -> peer.cached).count();
    }

    /** Returns whether the peer was restored from disk at startup, and has answered neither gossip nor a probe yet. */
    public boolean isCached(NodeName name) {
        return records.get(name) instanceof Silent peer && peer.cached;
    }

    /** Counts the peers that left, were removed from the mesh or had their machine deleted since this agent started. */
    public int left() {
        return left;
    }
}
