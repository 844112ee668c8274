package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Family;
import io.onlink.base.message.Attempt;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.feature.carrier.Relayed;
import io.onlink.linux.model.UdpEndpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Chooses the relay of one pair, and keeps it. It asks a few peers that answer probes, and takes the first that agrees. If trials through
 * that one fail, it asks others.
 */
final class RelaySearch {
    private static final int ASKED_AT_ONCE = 3;

    private static final int MAX_FAILURES = 20;

    private enum State {
        /** The relay works, or cannot be judged now. Its lease is renewed. */
        KEEPING,
        /** The pair has no relay, or the relay's host is gone. The first peer that agrees is taken. */
        SEEKING,
        /** Trials fail through a living relay. Another one is taken only if the agent at the other end is known to run. */
        DOUBTING
    }

    private record Failure(int count, long at) {}

    private Optional<UdpEndpoint> relay = Optional.empty();
    private final Map<NodeName, Integer> asked = new HashMap<>();
    private final Map<NodeName, Integer> askedInSearch = new HashMap<>();
    private final Map<NodeName, Failure> failures = new HashMap<>();
    private OptionalLong askedAt = OptionalLong.empty();
    private OptionalLong provingSince = OptionalLong.empty();

    /** The boot id of the peer's run; 0 while its agent is silent. */
    private long run;

    private State state = State.KEEPING;
    private int rounds;

    Optional<UdpEndpoint> relay() {
        return relay;
    }

    /** Whether trials fail through a relay whose host is alive. The cause can also be that the peer's agent has just stopped. */
    boolean isInDoubt() {
        return state == State.DOUBTING;
    }

    /** Forgets everything, because the pair needs no relay. */
    void end() {
        relay = Optional.empty();
        askedAt = OptionalLong.empty();
        state = State.KEEPING;
        rounds = 0;
        asked.clear();
        failures.clear();
    }

    /**
     * Returns the peers to ask now, the present relay included.
     *
     * @param installed the endpoint in the kernel. It is the relay of an earlier run, or the one that the peer's packets come from
     */
    List<PeerEntry> due(
            PeerEntry peer,
            Optional<UdpEndpoint> installed,
            PeerIndex peers,
            ProbeResults facts,
            RandomGenerator random,
            long now) {
        Trial trial = facts.trial(peer.name(), Family.IPV4, Relayed.FORMAT.id());
        if (node(installed, peers).isPresent() && (relay.isEmpty() || trial == Trial.STABLE)) {
            relay = installed;
        }
        Optional<PeerEntry> present = node(relay, peers);
        enter(judge(peer, present.isPresent(), trial, now), present, now);
        long pause = state == State.KEEPING ? FallbackTiming.RENEWAL : FallbackTiming.REQUESTS.nanosAfter(rounds - 1);
        if (now - askedAt.orElse(now - pause) < pause) {
            return List.of();
        }
        askedAt = OptionalLong.of(now);
        rounds++;
        List<PeerEntry> ask = new ArrayList<>(present.stream().toList());
        if (state != State.KEEPING) {
            Stream.of(asked, askedInSearch, failures)
                    .forEach(known ->
                            known.keySet().removeIf(name -> peers.named(name).isEmpty()));
            List<PeerEntry> others = new ArrayList<>(peers.all());
            others.removeIf(
                    one -> one.name().equals(peer.name()) || ask.contains(one) || !isCandidate(one, facts, now));
            ask.addAll(next(others, random));
            ask.forEach(one -> askedInSearch.merge(one.name(), 1, Integer::sum));
        }
        return ask;
    }

    /** Trials need the peer's agent. So their failure means nothing while that agent is silent, or just after its start. */
    private State judge(PeerEntry peer, boolean hasRelay, Trial trial, long now) {
        long boot = peer.agent().map(Advertisement::boot).orElse(0L);
        provingSince = trial.passes() ? OptionalLong.empty() : boot == run ? provingSince : OptionalLong.of(now);
        run = boot;
        if (peer.agent().isEmpty()) {
            return State.KEEPING;
        } else if (!hasRelay) {
            return State.SEEKING;
        }
        // If many relays have failed, the fault is probably on one of the two hosts.
        long patience = FallbackTiming.PATIENCE * (1 + Math.min(MAX_FAILURES, failures.size() / ASKED_AT_ONCE));
        return trial == Trial.FAILS && now - provingSince.orElse(now - patience) >= patience
                ? State.DOUBTING
                : State.KEEPING;
    }

    /** A search that begins counts as a failure of the present relay. */
    private void enter(State next, Optional<PeerEntry> present, long now) {
        if (state == State.KEEPING && next != State.KEEPING) {
            askedInSearch.clear();
            rounds = 0;
            present.ifPresent(one -> failures.merge(
                    one.name(),
                    new Failure(1, now),
                    (before, first) -> new Failure(Math.min(MAX_FAILURES, before.count + 1), now)));
        }
        state = next;
    }

    private boolean isCandidate(PeerEntry one, ProbeResults facts, long now) {
        return one.has(Feature.RELAYS)
                && one.agent().isPresent()
                && !isAvoided(one.name(), now)
                && one.direct(facts).passes();
    }

    /** Whether a peer that {@link #due} has returned is asked again. The renewal of a working relay is no repeat. */
    Attempt attempt(NodeName peer) {
        return state != State.KEEPING && askedInSearch.getOrDefault(peer, 0) > 1 ? Attempt.REPEAT : Attempt.FIRST;
    }

    private static Optional<PeerEntry> node(Optional<UdpEndpoint> port, PeerIndex peers) {
        return port.flatMap(known -> peers.atTunnel(known.address())).filter(one -> one.has(Feature.RELAYS));
    }

    /** Those that were asked least go first. The random order spreads the pairs. */
    private List<PeerEntry> next(List<PeerEntry> all, RandomGenerator random) {
        Collections.shuffle(all, new Random(random.nextLong()));
        all.sort(Comparator.comparing(one -> asked.getOrDefault(one.name(), 0)));
        List<PeerEntry> some = all.subList(0, Math.min(all.size(), ASKED_AT_ONCE));
        some.forEach(one -> asked.merge(one.name(), 1, Integer::sum));
        return some;
    }

    private boolean isAvoided(NodeName name, long now) {
        Failure failure = failures.get(name);
        return failure != null && now - failure.at < failure.count * FallbackTiming.AVOID;
    }

    /**
     * A peer has agreed. The present relay may have another port after a reboot.
     *
     * @param heardOtherEnd whether the agent of the other end has answered since the relay is {@link #isInDoubt in doubt}
     */
    void answered(NodeName by, UdpEndpoint port, boolean heardOtherEnd, long now) {
        boolean mayChange = state == State.SEEKING || (state == State.DOUBTING && heardOtherEnd);
        boolean present =
                relay.filter(known -> known.address().equals(port.address())).isPresent();
        if (present ? !relay.get().equals(port) : mayChange && asked.containsKey(by) && !isAvoided(by, now)) {
            relay = Optional.of(port);
            provingSince = OptionalLong.of(now);
            state = State.KEEPING;
        }
    }
}
