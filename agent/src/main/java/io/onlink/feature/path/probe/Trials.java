package io.onlink.feature.path.probe;

import io.onlink.base.crypto.TokenBucket;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.member.LivenessTiming;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.TrialSource;
import io.onlink.core.route.plan.Way;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Probes every candidate carrier of the peers that have several, and answers such probes by the same carrier.
 *
 * <p>A trial is a small {@link Packet} with the id of the carrier's format in the field {@code heard}. Each carrier gets
 * one a second. Those with a clear result share {@value #RATE} a second. Not thread-safe; times are in nanoseconds.
 *
 * <p>When a path has failed, the trials of that peer {@link #speedUp speed up} until a carrier passes.
 *
 * <p>A host without an agent answers {@link HostQuestions} with ICMP errors, of which Linux sends one a second to each address
 * ({@code icmp_ratelimit} in icmp(7)). Trials would use them up, and their sockets receive none. So trials wait during a question, and
 * count as lost without being sent after a refusal.
 */
final class Trials {
    static final int RATE = 20;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Results in a row for {@link Trial#PASSES} and {@link Trial#FAILS}, and for {@link Trial#STABLE}. */
    private static final int DECISIVE = 3;

    private static final int STABLE = 10;

    /** The maximum number of quick trials of one carrier in a row. */
    private static final int MAX_QUICK = 30;

    /** Between the first trials to a neighbour whose traffic waits for them. */
    private static final long FIRST_PACE = SECOND / 10;

    /** The maximum number of carriers that get quick trials at a time. */
    private static final int MAX_QUICK_CARRIERS = 32;

    /**
     * A packet to send.
     *
     * @param link empty for the tunnel
     * @param to the tunnel address of {@code peer}
     */
    record Send(String link, Peer peer, Ip to, Packet packet) {
        /** The source address on a host with this subnet. */
        Ip from(Prefix subnet) {
            return TrialSource.of(subnet, packet.heard(), peer)
                    .map(Prefix::base)
                    .orElse(subnet.tunnelAddress());
        }
    }

    private record Key(NodeName peer, int carrier) {}

    private static final class State {
        Target target;
        long dueAt;
        long number;

        /** The trials that were sent after the last one with a reply. */
        int unanswered;

        /** How many more trials are quick, and the time between two of them. */
        int quick;

        long pace;
        long answeredAt;

        /** Answers in a row, or, below zero, losses in a row. */
        int streak;

        /** The peer's tunnel address, once a packet has come from it. */
        @Nullable
        Ip address;

        State(Target target, long dueAt, long number) {
            this.target = target;
            this.dueAt = dueAt;
            this.number = number;
        }

        /** How many of the latest trials may still get a reply. */
        int window() {
            return quick > 0 ? RoundTrip.IN_FLIGHT : 1;
        }

        Trial result() {
            if (streak >= DECISIVE) {
                return streak >= STABLE ? Trial.STABLE : Trial.PASSES;
            }
            return streak <= -DECISIVE ? Trial.FAILS : Trial.UNKNOWN;
        }
    }

    private final RandomGenerator random;
    private final Predicate<Ip> beingAsked;
    private final TokenBucket replies;
    private final Map<Ip, Long> refusedAt = new HashMap<>();
    private final Map<Key, State> states = new LinkedHashMap<>();
    private final Map<Ip, Target> byAddress = new HashMap<>();

    /** The tunnel addresses of the peers, by their {@link TrialSource}s. */
    private final Map<Ip, Ip> senders = new HashMap<>();

    private final Set<NodeName> invitations = new HashSet<>();
    private boolean changed;
    private Forwarding forwarding = Forwarding.ASSUMED;

    Trials(RandomGenerator random, Predicate<Ip> beingAsked, long now) {
        this.random = random;
        this.beingAsked = beingAsked;
        this.replies = new TokenBucket(Prober.REPLY_RATE, Prober.REPLY_RATE, now);
    }

    /** Replaces the peers. A carrier keeps its result while the peer keeps its addresses. Returns the peers with a new fallback. */
    Set<NodeName> peers(List<Target> targets, long now) {
        Set<NodeName> withNewFallback = new LinkedHashSet<>();
        Set<NodeName> waiting = new LinkedHashSet<>();
        Map<Key, State> before = new HashMap<>(states);
        states.clear();
        byAddress.clear();
        senders.clear();
        long dueAt = now;
        for (Target target : targets) {
            target.addresses().forEach(address -> byAddress.put(address, target));
            addSources(target.hop());
            List<Way> ways = target.hop().ways();
            for (Way way : target.hop().hasTrials() ? ways : List.<Way>of()) {
                if (way.carrier().isDeadEnd()) {
                    continue;
                }
                Key key = new Key(target.name(), way.carrier().format().id());
                State state = before.get(key);
                if (state == null
                        || !state.target.endpoint().equals(target.endpoint())
                        || !state.target.addresses().equals(target.addresses())) {
                    dueAt += SECOND / RATE;
                    // If both ends begin WireGuard's handshake at once, both fail, and try again only after 5 s.
                    long delay = way.wireGuard().isPresent() ? random.nextLong(SECOND / 2) : 0;
                    state = new State(target, dueAt + delay, random.nextLong());
                    if (way.carrier().isFallback()) {
                        withNewFallback.add(target.name());
                    }
                    if (target.hop().way().carrier().isDeadEnd()) {
                        waiting.add(target.name());
                    }
                }
                if (target.alive() && !state.target.alive() && state.result() == Trial.FAILS) {
                    state.dueAt = now;
                }
                state.target = target;
                states.put(key, state);
            }
        }
        waiting.forEach(peer -> speedUp(peer, FIRST_PACE, now));
        return withNewFallback;
    }

    private void addSources(Hop hop) {
        for (Prefix subnet : hop.peer().subnets()) {
            for (Way way : hop.ways()) {
                TrialSource.of(subnet, way.carrier().format().id(), hop.peer())
                        .ifPresent(source -> senders.put(source.base(), subnet.tunnelAddress()));
            }
        }
    }

    void forwarding(Forwarding now) {
        forwarding = now;
    }

    /**
     * Whether this host sends and answers trials of a carrier; empty until that is known. It does not if it would drop the packets of
     * workloads there while the tunnel works. The trials then fail at both ends, so neither end moves.
     */
    private Optional<Boolean> offers(Target target, int carrier) {
        Hop hop = target.hop();
        boolean inUse = hop.way().carrier().format().id() == carrier;
        // A change of the firewall must not end the encryption.
        if ((inUse && hop.way().wireGuard().isPresent())
                || hop.preferred().stream()
                        .noneMatch(way -> way.carrier().format().id() == carrier)
                || result(target.name(), hop.base().carrier().format().id()) == Trial.FAILS) {
            return Optional.of(true);
        }
        return forwarding.passes(hop.family(), carrier).or(() -> inUse ? Optional.of(true) : Optional.empty());
    }

    /** The trials to send now. A trial is lost if it has no reply when it leaves the window of its carrier. */
    List<Send> due(long now) {
        List<Send> due = new ArrayList<>();
        refusedAt.values().removeIf(at -> now - at >= LivenessTiming.TRIALS_PAUSE.toNanos());
        states.forEach((key, state) -> {
            if (state.dueAt - now > 0) {
                return;
            }
            List<Ip> addresses = state.target.addresses();
            Optional<Boolean> offered = offers(state.target, key.carrier);
            if (offered.isEmpty() || addresses.stream().anyMatch(beingAsked)) {
                state.dueAt = now + SECOND / 4;
                return;
            }
            if (state.unanswered >= state.window()) {
                count(state, Math.max(-DECISIVE, Math.min(0, state.streak) - 1));
            }
            state.unanswered = Math.min(RoundTrip.IN_FLIGHT, state.unanswered + 1);
            state.number++;
            state.quick = Math.max(0, state.quick - 1);
            long pause = state.result() == Trial.FAILS ? afterFailure(state.target, key.carrier) : SECOND;
            state.dueAt = now + (state.quick > 0 ? state.pace : pause);
            if (!offered.get() || addresses.stream().anyMatch(refusedAt::containsKey)) {
                return;
            }
            Ip to = state.address != null
                    ? state.address
                    : addresses.get(Math.floorMod(state.number, addresses.size()));
            due.add(new Send(
                    state.target.link(key.carrier).orElse(""),
                    state.target.hop().peer(),
                    to,
                    new Packet(false, Packet.SMALL, key.carrier, 0, state.number)));
        });
        return due;
    }

    /** Handles an authenticated packet. Returns the reply to a trial, if this node has that carrier for the peer. */
    Optional<Send> received(Ip source, Packet packet, long now) {
        Ip from = senders.getOrDefault(source, source);
        Target target = byAddress.get(from);
        if (target == null) {
            return Optional.empty();
        }
        target.addresses().forEach(refusedAt::remove);
        String link = target.link(packet.heard()).orElse(null);
        if (link == null) {
            invitations.add(target.name());
            return Optional.empty();
        }
        State state = states.get(new Key(target.name(), packet.heard()));
        if (state != null) {
            state.address = from;
            long age = state.number - packet.number();
            if (packet.reply() && age >= 0 && age < Math.min(state.unanswered, state.window())) {
                state.unanswered = (int) age;
                answered(state, link.equals(target.link()), now);
            }
        }
        return packet.reply() || !offers(target, packet.heard()).orElse(false) || !replies.take(now)
                ? Optional.empty()
                : Optional.of(new Send(
                        link,
                        target.hop().peer(),
                        from,
                        new Packet(true, packet.size(), packet.heard(), 0, packet.number())));
    }

    private void answered(State state, boolean inUse, long now) {
        // A frozen agent answers all waiting trials at once. One carrier must not pass before the replies of the others
        // are read.
        if (state.quick > 0 && now - state.answeredAt < state.pace / 2) {
            return;
        }
        state.answeredAt = now;
        if (state.result() == Trial.FAILS) {
            hurry(state.target.name(), now);
        }
        count(state, Math.min(STABLE, Math.max(0, state.streak) + 1));
        if (state.quick == 0) {
            state.dueAt = state.streak >= DECISIVE ? state.dueAt - SECOND + interval() : now + SECOND;
        } else if (state.streak >= DECISIVE) {
            slowDown(state, now);
        }
        // A stop of the peer's agent would otherwise fail some carriers long before the others.
        if (inUse) {
            statesOf(state.target).forEach(each -> slowDown(each, now));
        }
    }

    private static void slowDown(State state, long now) {
        if (state.quick > 0) {
            state.quick = 0;
            state.unanswered = 0;
            state.dueAt = now + SECOND;
        }
    }

    private List<State> statesOf(Target target) {
        return target.hop().ways().stream()
                .map(way ->
                        states.get(new Key(target.name(), way.carrier().format().id())))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Tries all carriers of a peer every {@code pace}. That ends for a carrier when it passes, and for all when the carrier in use answers. */
    void speedUp(NodeName peer, long pace, long now) {
        if (states.values().stream().filter(state -> state.quick > 0).count() >= MAX_QUICK_CARRIERS) {
            return;
        }
        states.forEach((key, state) -> {
            if (key.peer.equals(peer) && state.quick == 0) {
                boolean isNew = state.streak == 0 && state.unanswered == 0;
                state.dueAt = isNew ? state.dueAt : now;
                state.unanswered = 0;
                state.quick = MAX_QUICK;
                state.pace = pace;
                state.answeredAt = now - pace;
            }
        });
    }

    /** The kernel at this address has answered in place of its agent. While gossip hears the agent, that may be a firewall. */
    void refused(Ip address, long now) {
        Target target = byAddress.get(address);
        if (target != null && !target.alive() && target.hop().hasTrials()) {
            refusedAt.put(address, now);
        }
    }

    /** Something has changed on the path to this peer: its trials do not wait for their turn. */
    void hurry(NodeName peer, long now) {
        states.forEach((key, state) -> {
            if (key.peer.equals(peer) && state.dueAt - now > SECOND) {
                state.dueAt = now;
            }
        });
    }

    /** The loop renews a WireGuard peer whose trials fail, so that result must not be outdated while traffic uses the peer. */
    private long afterFailure(Target target, int carrier) {
        Way way = target.hop().way();
        boolean urgent = target.alive()
                && way.wireGuard().isPresent()
                && way.carrier().format().id() == carrier;
        return urgent ? Math.min(interval(), 10 * SECOND) : interval();
    }

    private long interval() {
        return Math.max(SECOND, states.size() * SECOND / RATE);
    }

    /** The peers that have tried a carrier since the last call which this node does not have for them. */
    List<NodeName> invitations() {
        List<NodeName> peers = List.copyOf(invitations);
        invitations.clear();
        return peers;
    }

    private void count(State state, int streak) {
        Trial before = state.result();
        state.streak = streak;
        changed |= state.result() != before;
    }

    Trial result(NodeName peer, int carrier) {
        State state = states.get(new Key(peer, carrier));
        return state == null ? Trial.UNKNOWN : state.result();
    }

    /** The results of all carriers of a peer, by the ids of their formats. Most peers have no trials. */
    Map<Integer, Trial> results(Target target) {
        List<Way> ways = target.hop().ways();
        return !target.hop().hasTrials()
                ? Map.of()
                : ways.stream()
                        .map(way -> way.carrier().format().id())
                        .collect(Collectors.toMap(id -> id, id -> result(target.name(), id)));
    }

    /** Whether a result has changed since the last call. */
    boolean changed() {
        boolean was = changed;
        changed = false;
        return was;
    }

    /** Time until {@link #due} gives something; {@link Long#MAX_VALUE} if no peer has several carriers. */
    long idle(long now) {
        long idle = Long.MAX_VALUE;
        for (State state : states.values()) {
            idle = Math.min(idle, state.dueAt - now);
        }
        return idle;
    }
}
