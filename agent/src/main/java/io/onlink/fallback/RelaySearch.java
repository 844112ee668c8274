package io.onlink.fallback;

import io.onlink.inet.Family;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.message.Attempt;
import io.onlink.message.Retry;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerEntry;
import io.onlink.route.PeerIndex;
import io.onlink.route.Trial;
import io.onlink.route.UdpEndpoint;
import io.onlink.route.carrier.Relayed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Chooses the relay of one pair, and keeps it. It asks a few peers that answer probes, and takes the first that agrees. If trials through
 * that one fail, it asks others.
 */
final class RelaySearch {
    private static final int ASKED_AT_ONCE = 3;
    private static final Retry RETRY = new Retry(Duration.ofMillis(900), 14, Duration.ofSeconds(5));

    /** How long a new relay has for its first trial: WireGuard repeats a lost handshake after 5 s. */
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(9);

    /** How long a relay is not chosen again, for each time that its trials have failed. It may agree, and drop the packets. */
    private static final long AVOID = TimeUnit.SECONDS.toNanos(15);

    private static final int MAX_FAILURES = 20;

    private record Failure(int count, long at) {}

    private Optional<UdpEndpoint> relay = Optional.empty();
    private final Map<NodeName, Integer> asked = new HashMap<>();
    private final Map<NodeName, Integer> askedInSearch = new HashMap<>();
    private final Map<NodeName, Failure> failures = new HashMap<>();
    private OptionalLong askedAt = OptionalLong.empty();
    private OptionalLong provingSince = OptionalLong.empty();

    /** The boot id of the peer's run; 0 while its agent is silent. */
    private long run;

    private boolean searching;
    private boolean relayIsAlive;
    private int rounds;

    Optional<UdpEndpoint> relay() {
        return relay;
    }

    /** Whether trials fail through a relay whose host is alive. The cause can also be that the peer's agent has just stopped. */
    boolean isInDoubt() {
        return searching && relayIsAlive;
    }

    /** Forgets everything, because the pair needs no relay. */
    void end() {
        relay = Optional.empty();
        askedAt = OptionalLong.empty();
        searching = false;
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
            PathFacts facts,
            RandomGenerator random,
            long now) {
        Trial trial = facts.trial(peer.name(), Family.IPV4, Relayed.FORMAT.id());
        if (node(installed, peers).isPresent() && (relay.isEmpty() || trial == Trial.STABLE)) {
            relay = installed;
        }
        Optional<PeerEntry> present = node(relay, peers);
        long boot = peer.agent().map(Advertisement::boot).orElse(0L);
        // Trials have failed while the peer's agent restarted.
        provingSince = trial.passes() ? OptionalLong.empty() : boot == run ? provingSince : OptionalLong.of(now);
        run = boot;
        // If many relays have failed, the fault is probably at an end.
        long patience = PATIENCE * (1 + Math.min(MAX_FAILURES, failures.size() / ASKED_AT_ONCE));
        boolean fails = trial == Trial.FAILS && now - provingSince.orElse(now - patience) >= patience;
        // Trials need the peer's agent, so their failure means nothing without it.
        boolean search = peer.agent().isPresent() && (present.isEmpty() || fails);
        relayIsAlive = present.isPresent();
        if (search != searching) {
            searching = search;
            askedInSearch.clear();
            rounds = 0;
            present.filter(any -> search)
                    .ifPresent(one -> failures.merge(
                            one.name(),
                            new Failure(1, now),
                            (before, next) -> new Failure(Math.min(MAX_FAILURES, before.count + 1), now)));
        }
        long pause = searching ? RETRY.nanosAfter(rounds - 1) : Relay.LEASE / 3;
        if (now - askedAt.orElse(now - pause) < pause) {
            return List.of();
        }
        askedAt = OptionalLong.of(now);
        rounds++;
        List<PeerEntry> ask = new ArrayList<>(present.stream().toList());
        if (searching) {
            List<PeerEntry> all = new ArrayList<>(peers.all());
            all.removeIf(one -> !one.has(Feature.RELAYS)
                    || one.agent().isEmpty()
                    || one.name().equals(peer.name())
                    || ask.contains(one)
                    || isAvoided(one.name(), now)
                    || !one.direct(facts).passes());
            asked.keySet().removeIf(name -> peers.named(name).isEmpty());
            failures.keySet().removeIf(name -> peers.named(name).isEmpty());
            ask.addAll(next(all, random));
            askedInSearch.keySet().removeIf(name -> peers.named(name).isEmpty());
            ask.forEach(one -> askedInSearch.merge(one.name(), 1, Integer::sum));
        }
        return ask;
    }

    /** Whether a peer that {@link #due} has returned is asked again. The renewal of a working relay is no repeat. */
    Attempt attempt(NodeName peer) {
        return searching && askedInSearch.getOrDefault(peer, 0) > 1 ? Attempt.REPEAT : Attempt.FIRST;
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
        return failure != null && now - failure.at < failure.count * AVOID;
    }

    /**
     * A peer has agreed. The present relay may have another port after a reboot.
     *
     * @param heardOtherEnd whether the agent of the other end has answered since the relay is {@link #isInDoubt in doubt}
     */
    void answered(NodeName by, UdpEndpoint port, boolean heardOtherEnd, long now) {
        boolean mayChange = searching && (heardOtherEnd || !relayIsAlive);
        boolean present =
                relay.filter(known -> known.address().equals(port.address())).isPresent();
        if (present ? !relay.get().equals(port) : mayChange && asked.containsKey(by) && !isAvoided(by, now)) {
            relay = Optional.of(port);
            provingSince = OptionalLong.of(now);
            searching = false;
        }
    }
}
