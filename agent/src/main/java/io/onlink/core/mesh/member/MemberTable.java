package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.claim.DuplicateNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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
 * The peers whose routes stay, each in one {@link PeerState}.
 *
 * <p>A peer that gossip loses is not removed at once, because the end of an agent is not the end of its host. Its host is
 * asked, on the underlay and through the tunnel, every {@link LivenessTiming#PERIOD}. {@link PeerState} has the rule.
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

    /** A peer entered this state. */
    public record Change(NodeName name, PeerState state) {}

    /**
     * A peer that was removed for silence.
     *
     * @param wasReachable whether its host had answered through the tunnel while its agent was silent
     * @param heldSince when {@code hold} began for it, or else when gossip lost it
     */
    public record Silenced(Advertisement claim, boolean wasReachable, long heldSince) {}

    private static final class Entry {
        Advertisement advertisement;
        PeerState state = PeerState.ALIVE;

        /** When gossip lost the peer. */
        long lostAt;

        /** When the peer's host was last known to answer: the basis of {@link Departure#lostAt}. */
        long answeredAt;

        /** When {@code hold} began; empty while nothing limits the peer. */
        OptionalLong heldSince = OptionalLong.empty();

        /** When its host is asked next, and when the open question was asked. */
        long askAt;

        OptionalLong askedAt = OptionalLong.empty();

        /** The number of the last question to its host; 0 before the first. */
        long turn;

        /** Whether its host has answered through the tunnel since gossip lost it. */
        boolean reached;

        /** Whether the peer offers a LAN, and its host is {@link Reachability#LATE} or {@link PeerState#UNTRIED}. */
        boolean late;

        /** Whether the peer is known only from the previous run. */
        boolean cached;

        /** Runs that chose the peer's subnet. They claim nothing, and gossip may lose them later than the run after them. */
        List<Advertisement> endedSearches = List.of();

        Entry(Advertisement advertisement) {
            this.advertisement = advertisement;
        }
    }

    private final Policy policy;
    private final KeyProofs proofs;
    private final KeyExpiry keyExpiry;
    private final Predicate<NodeName> untried;

    /** Mostly in the order of names, as gossip reports them. That saves sorting. */
    private final Map<NodeName, Entry> entries = new LinkedHashMap<>();

    /** Those that are not {@link PeerState#ALIVE}. */
    private final Set<Entry> lost = new LinkedHashSet<>();

    private final QuestionPace pace = new QuestionPace();
    private final HeldSubnets subnets = new HeldSubnets();
    private final List<Advertisement> refused = new ArrayList<>();

    /** Live hosts that use the name of another one. */
    private List<Advertisement> namesakes = List.of();

    private final List<Change> changes = new ArrayList<>();
    private final List<Silenced> silenced = new ArrayList<>();
    private final Map<NodeName, Departure> departures = new HashMap<>();

    /** The runs in the last snapshot. */
    private List<Advertisement> previous = List.of();

    /** Those that a leave has ended, although gossip still holds them alive. The name counts too, because a member can copy a boot id. */
    private final Map<Long, NodeName> ended = new HashMap<>();

    private long cachedUntil;
    private OptionalLong lastAnswerAt = OptionalLong.empty();
    private @Nullable NodeName lastAnswerOf;
    private int left;
    private long turns;

    /** Whether nothing was heard since the last question that left a peer isolated. */
    private boolean alone;

    /** {@code untried} says whether only the tunnel leads to a peer, and no answer has come through it yet. */
    public MemberTable(Policy policy, KeyProofs proofs, Predicate<NodeName> untried) {
        this.untried = untried;
        this.proofs = proofs;
        this.keyExpiry = new KeyExpiry(proofs, this::hearsPeerWithKey, this::keepsRoutesAlone);
        this.policy = policy;
    }

    /**
     * Starts with the peers of the previous run. They stay until they are heard or asked, and for {@code maxAge} at most if
     * neither is possible.
     */
    public void restore(Collection<Advertisement> peers, Duration maxAge, long now) {
        cachedUntil = now + maxAge.toNanos();
        for (Advertisement peer : peers) {
            Entry entry = new Entry(peer);
            entry.cached = true;
            lose(entry, now);
            entry.askAt = now + GRACE.plusSeconds(peers.size() / 1000).toNanos();
            entries.put(peer.name(), entry);
            proofs.restored(peer);
        }
    }

    /** Takes in what gossip knows. */
    public void gossip(MembershipSnapshot snapshot, long now) {
        refused.clear();
        List<Advertisement> heard = new ArrayList<>();
        snapshot.alive().forEach(one -> (policy.credible().test(one) ? heard : refused).add(one));
        removeLeavers(snapshot, heard, now);
        DuplicateNames names = DuplicateNames.resolve(heard);
        Map<NodeName, Advertisement> alive = names.keepers();
        namesakes = names.others();
        alive.values().forEach(this::hear);
        noteEndedSearches(heard);
        List<Entry> unheard = entries.size() == alive.size()
                ? List.of()
                : entries.values().stream()
                        .filter(entry -> !alive.containsKey(entry.advertisement.name()))
                        .toList();
        Set<Ipv4> vacant = new HashSet<>();
        unheard.forEach(entry -> vacant.add(entry.advertisement.nodeIp()));
        if (!unheard.isEmpty()) {
            alive.values().forEach(one -> vacant.remove(one.nodeIp()));
        }
        for (Entry entry : unheard) {
            if (entry.state == PeerState.ALIVE) {
                lose(entry, now);
            }
            if (entry.advertisement.name().equals(ended.get(entry.advertisement.boot()))) {
                remove(entry, Departure.Cause.LEFT, now);
            } else if (!vacant.contains(entry.advertisement.nodeIp()) && !entry.advertisement.hasPlaceholder()) {
                remove(entry, Departure.Cause.REPLACED, entry.lostAt);
            }
        }
        ended.keySet().removeIf(boot -> !wasHeard(boot));
    }

    /**
     * A leave ends all runs of the agent up to then. Gossip may hold an earlier run alive for some seconds if the agent was
     * killed and restarted just before it left. When gossip loses that run, it has left too.
     */
    private void removeLeavers(MembershipSnapshot snapshot, List<Advertisement> heard, long now) {
        for (Entry entry : snapshot.left().isEmpty() ? List.<Entry>of() : List.copyOf(entries.values())) {
            Advertisement run = entry.advertisement;
            if (!snapshot.left().contains(run.boot())) {
                continue;
            }
            heard.stream()
                    .filter(one -> one.name().equals(run.name()) && one.nodeIp().equals(run.nodeIp()))
                    .map(Advertisement::boot)
                    .filter(this::wasHeard)
                    .forEach(boot -> ended.put(boot, run.name()));
            remove(entry, Departure.Cause.LEFT, now);
        }
        previous = heard;
    }

    private boolean wasHeard(long boot) {
        return previous.stream().anyMatch(run -> run.boot() == boot);
    }

    /** A node that has just started hears of a search and of the run after it at the same time. */
    private void noteEndedSearches(List<Advertisement> heard) {
        heard.stream()
                .filter(run -> run.reservations().wanted().isPresent())
                .collect(Collectors.groupingBy(Advertisement::name))
                .forEach((name, searches) -> {
                    Entry entry = entries.get(name);
                    if (entry != null && !entry.advertisement.subnets().isEmpty()) {
                        entry.endedSearches = searches.stream()
                                .filter(run -> run.nodeIp().equals(entry.advertisement.nodeIp()))
                                .toList();
                    }
                });
    }

    private void hear(Advertisement heard) {
        Entry entry = entries.computeIfAbsent(heard.name(), name -> new Entry(heard));
        Advertisement before = entry.advertisement;
        if (entry.endedSearches.contains(heard)) {
            return;
        }
        if (before.reservations().wanted().isPresent() && !heard.subnets().isEmpty()) {
            entry.endedSearches = List.of(before);
        }
        if (heard.subnets().isEmpty()) {
            subnets.remember(before);
        }
        boolean unrankedRestart = heard.seniority() == 0 && before.seniority() != 0 && heard.isRunOf(before);
        entry.advertisement = unrankedRestart ? heard.ranked(heard.generation(), before.seniority()) : heard;
        alone &= entry.state == PeerState.ALIVE;
        if (entry.state != PeerState.ALIVE) {
            lost.remove(entry);
        }
        entry.state = PeerState.ALIVE;
        entry.askedAt = OptionalLong.empty();
        entry.heldSince = OptionalLong.empty();
        entry.cached = false;
        entry.late = false;
    }

    private void lose(Entry entry, long now) {
        lost.add(entry);
        entry.state = PeerState.ASKED;
        entry.lostAt = now;
        entry.answeredAt = now;
        entry.askAt = now;
        entry.turn = 0;
        entry.reached = false;
    }

    private void remove(Entry entry, Departure.Cause cause, long since) {
        ended.remove(entry.advertisement.boot());
        left += cause == Departure.Cause.LEFT || cause == Departure.Cause.DELETED || cause == Departure.Cause.REMOVED
                ? 1
                : 0;
        NodeName name = entry.advertisement.name();
        if (cause != Departure.Cause.LEFT && cause != Departure.Cause.REMOVED) {
            subnets.remember(entry.advertisement);
        }
        entries.remove(name);
        lost.remove(entry);
        departures.put(name, new Departure(cause, since));
        changes.add(new Change(name, PeerState.GONE));
    }

    private boolean isLost(NodeName name) {
        Entry entry = entries.get(name);
        return entry != null && entry.state != PeerState.ALIVE;
    }

    /** See {@link HeldSubnets#toTell}. {@code routed} are the peers that have routes here; {@code promised} is {@code SubnetAcks.promised}. */
    public List<Held> held(List<Peer> routed, List<Peer> promised, List<Held> told) {
        return subnets.toTell(
                () -> entries.values().stream()
                        .filter(entry -> entry.state == PeerState.ALIVE)
                        .map(entry -> entry.advertisement),
                () -> Stream.concat(routed.stream().filter(peer -> isLost(peer.name())), promised.stream()),
                told);
    }

    /** Whether a node that chooses its subnet has had another one than it wants now. */
    public boolean hadAnotherSubnet(Advertisement chooser) {
        return subnets.hadAnother(chooser);
    }

    /** The peers whose hosts are to be asked now. Each result comes back by {@link #answered}. */
    public List<Advertisement> due(long now) {
        List<Entry> due = lost.stream()
                .filter(entry -> nextAsk(entry) - now <= 0)
                .sorted(Comparator.comparingLong(entry -> entry.turn))
                .toList();
        if (due.isEmpty()) {
            return List.of();
        }
        List<Entry> asked = pace.allowed(due, entry -> alone && entry.state == PeerState.ISOLATED, now);
        for (Entry entry : asked) {
            entry.askedAt = OptionalLong.of(now);
            entry.askAt = now + LivenessTiming.PERIOD.toNanos();
            entry.turn = ++turns;
        }
        return asked.stream().map(entry -> entry.advertisement).toList();
    }

    private long nextAsk(Entry entry) {
        long own =
                entry.askedAt.isPresent() ? entry.askedAt.getAsLong() + LivenessTiming.TIMEOUT.toNanos() : entry.askAt;
        return pace.notBefore(own);
    }

    /**
     * Takes in what came of asking a peer's host. Results about another run of its agent are ignored.
     *
     * @return whether the state of the peer has changed
     */
    public boolean answered(NodeName name, long boot, Reachability answer, long now) {
        Entry entry = entries.get(name);
        if (entry == null || entry.advertisement.boot() != boot || entry.askedAt.isEmpty()) {
            return false;
        }
        boolean wasLate = entry.late;
        boolean isGateway = !entry.advertisement.attachment().lans().isEmpty();
        if (answer == Reachability.LATE) {
            entry.late = isGateway;
            return entry.late != wasLate;
        }
        boolean othersAnswer = lastAnswerAt.isPresent()
                && !name.equals(lastAnswerOf)
                && lastAnswerAt.getAsLong() - entry.askedAt.getAsLong() >= 0;
        PeerState before = entry.state;
        PeerState after = PeerState.after(answer, !keepsRoutesAlone() || othersAnswer);
        entry.askedAt = OptionalLong.empty();
        entry.state = after == PeerState.GONE && untried.test(name) ? PeerState.UNTRIED : after;
        entry.late |= isGateway && entry.state == PeerState.UNTRIED;
        // A failed question does not slow the next ones while gossip holds peers alive.
        alone = entry.state == PeerState.ISOLATED && (alone || answer != Reachability.NOT_ASKED || alive() == 0);
        if (entry.state == PeerState.GONE) {
            removeForSilence(entry);
            return true;
        }
        entry.state = keyExpiry.judge(entry.advertisement, entry.state, entry.lostAt, now);
        if (entry.state == PeerState.GONE) {
            remove(entry, Departure.Cause.EXPELLED, now);
        } else if (!updateHold(entry, now)) {
            if (entry.state == PeerState.UNTRIED) {
                removeForSilence(entry);
            } else {
                remove(entry, Departure.Cause.EXPIRED, entry.lostAt);
            }
        } else if (entry.state != before) {
            changes.add(new Change(name, entry.state));
        } else {
            return entry.late != wasLate;
        }
        return true;
    }

    private void removeForSilence(Entry entry) {
        remove(entry, Departure.Cause.NO_ANSWER, entry.answeredAt);
        if (proofs.unprovenSince(entry.advertisement).isEmpty()) {
            silenced.add(new Silenced(entry.advertisement, entry.reached, entry.heldSince.orElse(entry.lostAt)));
        }
    }

    /** Records whether a lost peer's host has answered. Returns false if the peer has used up its {@code hold}. */
    private boolean updateHold(Entry entry, long now) {
        if (entry.state == PeerState.REACHABLE || entry.state == PeerState.UNDERLAY) {
            lastAnswerAt = OptionalLong.of(now);
            lastAnswerOf = entry.advertisement.name();
            entry.answeredAt = now;
            entry.cached = false;
            entry.late = false;
            entry.reached |= entry.state == PeerState.REACHABLE;
        }
        boolean limited = entry.state == PeerState.UNDERLAY
                || entry.state == PeerState.UNTRIED
                || (entry.state == PeerState.REACHABLE && policy.holdLimitsTunnel());
        entry.heldSince = limited ? OptionalLong.of(entry.heldSince.orElse(now)) : OptionalLong.empty();
        return !limited || now - entry.heldSince.getAsLong() < policy.hold().toNanos();
    }

    /**
     * Takes back a peer whose host has answered through the tunnel, unless it was just forgotten, or a member has its name or its node IP. Its claim ranks last
     * until gossip hears it. Returns whether it did.
     */
    public boolean takeBack(Silenced peer, long now) {
        Advertisement claim = peer.claim();
        Departure lately = departures.get(claim.name());
        if (entries.containsKey(claim.name())
                || (lately != null && lately.cause() != Departure.Cause.NO_ANSWER)
                || peers().stream().anyMatch(other -> other.nodeIp().equals(claim.nodeIp()))) {
            return false;
        }
        Entry entry = new Entry(claim);
        lose(entry, now);
        entry.state = PeerState.REACHABLE;
        entry.lostAt = now - policy.hold().toNanos();
        entry.heldSince = OptionalLong.of(peer.heldSince());
        entries.put(claim.name(), entry);
        proofs.restored(claim);
        boolean unused = updateHold(entry, now);
        return true;
    }

    /** Removes the peer if gossip still does not hear this run of it. Returns whether it did. */
    public boolean deleted(Advertisement run, long now) {
        Entry entry = entries.get(run.name());
        if (entry == null || entry.state == PeerState.ALIVE || entry.advertisement.boot() != run.boot()) {
            return false;
        }
        remove(entry, Departure.Cause.DELETED, now);
        return true;
    }

    /** Another node answers at this one's address. */
    void replaced(Advertisement peer, long now) {
        Optional.ofNullable(entries.get(peer.name())).ifPresent(entry -> remove(entry, Departure.Cause.REPLACED, now));
    }

    /** Removes a host, whether gossip hears it or not. One that has died before is among the {@link #departures} again. */
    void exclude(NodeName name, long now) {
        Optional.ofNullable(entries.get(name)).ifPresent(entry -> remove(entry, Departure.Cause.REMOVED, now));
        departures.put(name, new Departure(Departure.Cause.REMOVED, now));
    }

    /** An autoscaler may end all short-lived peers at once, so their silence alone is no sign of isolation. */
    private boolean keepsRoutesAlone() {
        return policy.keepWhenIsolated()
                && entries.size() >= FEW
                && !entries.values().stream().allMatch(entry -> entry.advertisement.isEphemeral());
    }

    private boolean hearsPeerWithKey() {
        return entries.values().stream()
                .anyMatch(entry -> (entry.state == PeerState.ALIVE || entry.state == PeerState.REACHABLE)
                        && proofs.unprovenSince(entry.advertisement).isEmpty());
    }

    /**
     * Whether the hosts that only the kernel's routes name are expelled. To be asked when they have had {@link KeyProofs#GRACE}
     * after a deletion, and gossip has reached no other host.
     */
    public boolean expelsUnknown(int hosts) {
        if (hosts == 0 || !entries.isEmpty()) {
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

    /** Removes cached peers that could be neither heard nor asked for too long. */
    public void expire(long now) {
        if (now - cachedUntil >= 0) {
            List.copyOf(lost).stream()
                    .filter(entry -> entry.cached)
                    .forEach(entry -> remove(entry, Departure.Cause.EXPIRED, entry.lostAt));
        }
    }

    /** Nanoseconds until a peer's host is due to be asked. */
    public OptionalLong untilDue(long now) {
        return lost.stream()
                .mapToLong(entry -> Math.max(0, nextAsk(entry) - now))
                .min();
    }

    /** Nanoseconds until time alone changes something: a cached peer expires, or a claim ranks last. */
    public OptionalLong untilChange(long now) {
        return lost.stream()
                .flatMapToLong(entry -> LongStream.of(
                        entry.cached ? Math.max(0, cachedUntil - now) : Long.MAX_VALUE,
                        isLostForHold(entry, now)
                                ? Long.MAX_VALUE
                                : entry.lostAt + policy.hold().toNanos() - now))
                .min();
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

    /** The peers removed for silence since the last call, without those that may have only a deleted mesh key. */
    public List<Silenced> silenced() {
        List<Silenced> all = List.copyOf(silenced);
        silenced.clear();
        return all;
    }

    /** The advertisement of a peer; null if it is not in the table. */
    public @Nullable Advertisement peer(NodeName name) {
        Entry entry = entries.get(name);
        return entry == null ? null : entry.advertisement;
    }

    /** The advertisements of all peers in the table. */
    public Collection<Advertisement> peers() {
        return entries.values().stream().map(entry -> entry.advertisement).toList();
    }

    /**
     * All claims, also those of hosts that lost their name and those that the mesh's rules refuse. The claim of a peer that
     * gossip has not heard for {@code hold} ranks last, so a live node can take over the subnet.
     */
    public List<Advertisement> claims(long now) {
        List<Advertisement> claims = new ArrayList<>(refused);
        claims.addAll(namesakes);
        entries.values().forEach(entry -> claims.add(claim(entry, now)));
        return claims;
    }

    /** One of the {@link #claims} with its rank as a gateway: the advertised seniority, or none while its host is late. */
    public Advertisement advertised(Advertisement claim) {
        Entry entry = entries.get(claim.name());
        if (entry == null || entry.advertisement.boot() != claim.boot()) {
            return claim;
        }
        return entry.late ? claim.ranked(claim.generation(), 0) : entry.advertisement;
    }

    /** The gateways whose hosts are late. */
    public Set<NodeName> late() {
        return lost.stream()
                .filter(entry -> entry.late)
                .map(entry -> entry.advertisement.name())
                .collect(Collectors.toSet());
    }

    private Advertisement claim(Entry entry, long now) {
        return isLostForHold(entry, now)
                ? entry.advertisement.ranked(entry.advertisement.generation(), 0)
                : entry.advertisement;
    }

    private boolean isLostForHold(Entry entry, long now) {
        return entry.state != PeerState.ALIVE
                && now - entry.lostAt >= policy.hold().toNanos();
    }

    /** The peers that gossip does not hear, with their states. */
    public Map<NodeName, PeerState> silent() {
        return lost.stream().collect(Collectors.toMap(entry -> entry.advertisement.name(), entry -> entry.state));
    }

    /** Number of peers that gossip hears. */
    public int alive() {
        return entries.size() - lost.size();
    }

    /** Number of peers that stay because this host may be isolated. */
    public int isolated() {
        return (int)
                lost.stream().filter(entry -> entry.state == PeerState.ISOLATED).count();
    }

    /** Number of peers known only from the previous run. */
    public int cached() {
        return (int) lost.stream().filter(entry -> entry.cached).count();
    }

    /** Whether a peer is known only from the previous run. */
    public boolean isCached(NodeName name) {
        Entry entry = entries.get(name);
        return entry != null && entry.cached;
    }

    /** Number of peers that have left since the start. */
    public int left() {
        return left;
    }
}
