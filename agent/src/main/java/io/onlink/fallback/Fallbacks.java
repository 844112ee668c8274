package io.onlink.fallback;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Feature;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.key.NodeKeyPair;
import io.onlink.mesh.key.WireGuardKey;
import io.onlink.mesh.key.WireGuardKeyPair;
import io.onlink.message.Attempt;
import io.onlink.route.Device;
import io.onlink.route.Dump;
import io.onlink.route.Fallback;
import io.onlink.route.Fallback.Need;
import io.onlink.route.Hop;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerEntry;
import io.onlink.route.PeerIndex;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Trial;
import io.onlink.route.UdpEndpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/**
 * Finds out which peers need WireGuard or a relay, and agrees on that with them. A node with healthy paths sends nothing. For one thread,
 * except {@link #with} and {@link #observe}.
 */
public final class Fallbacks {
    /** Between two calls of {@link #tick}, while it asks for that. */
    public static final Duration TICK = Duration.ofMillis(250);

    /** Most offers and requests in one tick, without replies. The others wait. */
    private static final int MAX_MESSAGES = 50;

    private final Self self;
    private final WireGuardKeyPair wireGuard;
    private final Relay relay;
    private final Surroundings outside;
    private final RandomGenerator random;
    private final Map<NodeName, Pairing> pairings = new HashMap<>();
    private final AtomicReference<Optional<Pass>> news = new AtomicReference<>(Optional.empty());

    private PeerIndex peers = PeerIndex.NONE;

    /** The endpoints of the relay link, by the destinations behind them. */
    private Map<Prefix, UdpEndpoint> installed = Map.of();

    /** The subnets without a route. Their probes fail, and no other carrier would help. */
    private Set<Prefix> missing = Set.of();

    private long numbers;
    private int sent;
    private volatile Map<NodeName, Fallback> agreed = Map.of();

    /**
     * This run.
     *
     * @param address its IPv4 tunnel address
     * @param features what it advertises
     * @param always whether it wants WireGuard on all paths
     */
    public record Self(
            NodeName name,
            long boot,
            NodeKeyPair keys,
            Optional<Ipv4> address,
            Set<Feature> features,
            boolean always) {}

    /**
     * The rest of the agent.
     *
     * @param passSoon asks for a pass, because {@link #with} has changed
     */
    public record Surroundings(PathFacts facts, Sender sender, Runnable passSoon) {}

    /** Sends a message to a run of a peer. The message can be lost. */
    public interface Sender {
        void send(Advertisement to, byte[] message, Attempt attempt);
    }

    private record Pass(PeerIndex peers, Dump dump, Set<Prefix> missing) {}

    public Fallbacks(Self self, Relay relay, Surroundings outside, RandomGenerator random) {
        this.self = self;
        this.wireGuard = self.keys().wireGuard();
        this.relay = relay;
        this.outside = outside;
        this.random = random;
    }

    /** See {@link PathFacts#fallback}. Any thread. */
    public Optional<Fallback> with(NodeName peer) {
        return Optional.ofNullable(agreed.get(peer));
    }

    /** Takes the result of a pass, for the next {@link #tick}. Any thread. */
    public void observe(ReconcileResult result, PeerIndex index) {
        news.set(Optional.of(new Pass(index, result.dump(), result.missing().keySet())));
    }

    private void takeNews() {
        news.getAndSet(Optional.empty()).ifPresent(pass -> {
            peers = pass.peers;
            pairings.keySet().removeIf(name -> peers.named(name).isEmpty());
            Map<Prefix, UdpEndpoint> endpoints = new HashMap<>();
            pass.dump
                    .link(Device.RELAY_LINK)
                    .ifPresent(link -> link.tunnel()
                            .wireGuard()
                            .peers()
                            .forEach(peer -> peer.endpoint()
                                    .ifPresent(port -> peer.allowed().forEach(dst -> endpoints.put(dst, port)))));
            installed = endpoints;
            missing = pass.missing;
        });
    }

    /** To be called after a pass, when a path has failed, and after {@link #TICK} if it returns true. */
    public boolean tick(long now) {
        takeNews();
        sent = 0;
        for (PeerEntry peer : peers.all()) {
            if (shares(peer, Feature.WIREGUARD) || shares(peer, Feature.RELAYED)) {
                step(peer, now);
            } else {
                pairings.remove(peer.name());
            }
        }
        boolean relaying = relay.expire(
                address -> peers.atTunnel(address).flatMap(PeerEntry::agent).isPresent(), now);
        publish();
        return !pairings.isEmpty() || relaying;
    }

    private boolean shares(PeerEntry peer, Feature feature) {
        return self.features.contains(feature) && peer.has(feature);
    }

    private void step(PeerEntry peer, long now) {
        boolean first = shares(peer, Feature.WIREGUARD) && (self.always || outside.facts.lacksEsp(peer.peer()));
        Need wanted = needOf(peer).or(first ? Need.WIREGUARD : Need.NONE);
        if (wanted == Need.NONE && !pairings.containsKey(peer.name()) && !peer.hasWireGuardWay()) {
            return;
        }
        Pairing pairing = pairing(peer, now);
        Need need = pairing.need(wanted, now);
        boolean leads = self.name.compareTo(peer.name()) < 0;
        if (leads && pairing.both() == Need.RELAY && shares(peer, Feature.RELAYED)) {
            askRelays(peer, pairing, now);
        } else {
            pairing.search.end();
        }
        pairing.offer(
                new Offer(need, first, wireGuard.key(), self.address, pairing.search.relay()), () -> ++numbers, now);
        if (peer.agent().isPresent() && sent < MAX_MESSAGES) {
            pairing.due(now).ifPresent(message -> send(peer, message, pairing.attempt(now)));
        }
        if (pairing.isOver(now) && !peer.hasWireGuardWay()) {
            pairings.remove(peer.name());
        }
    }

    private Pairing pairing(PeerEntry peer, long now) {
        Pairing pairing = pairings.computeIfAbsent(peer.name(), name -> new Pairing(now));
        peer.agent().ifPresent(run -> pairing.heard(run, now));
        return pairing;
    }

    /** A path that is down tries all fallbacks at once. One that is relayed goes on trying the better ones. */
    private Need needOf(PeerEntry peer) {
        if (peer.uses(Device.RELAY_LINK)) {
            return Need.RELAY;
        }
        for (Hop hop : peer.agent().isPresent() ? peer.hops() : List.<Hop>of()) {
            if (outside.facts.inUse(peer.name(), hop.family()) == Trial.FAILS
                    && Collections.disjoint(missing, hop.peer().subnets())) {
                return Need.RELAY;
            }
        }
        return peer.uses(Device.WIREGUARD_LINK) ? Need.WIREGUARD : Need.NONE;
    }

    private void askRelays(PeerEntry peer, Pairing pairing, long now) {
        Ipv4 own = self.address.orElse(null);
        Ipv4 other = pairing.address().orElse(null);
        if (own != null && other != null && sent < MAX_MESSAGES) {
            Optional<UdpEndpoint> endpoint =
                    Optional.ofNullable(installed.get(peer.peer().subnets().get(0)));
            pairing.search
                    .due(peer, endpoint, peers, outside.facts, random, now)
                    .forEach(one -> send(one, new Message.Request(own, other), pairing.search.attempt(one.name())));
        }
    }

    private void send(PeerEntry to, Message message, Attempt attempt) {
        to.agent().ifPresent(run -> {
            sent++;
            outside.sender.send(run, MessageCodec.encode(message, self.keys, self.boot, run.boot()), attempt);
        });
    }

    /** Takes a message from the run with this boot id. One of an unknown run is dropped: its sender repeats it. A {@link #tick} must follow. */
    public void receive(long boot, byte[] payload, long now) {
        takeNews();
        PeerEntry from = peers.ofRun(boot).orElse(null);
        Message message = from == null
                ? null
                : from.agent()
                        .flatMap(run -> MessageCodec.decode(payload, run, self.boot))
                        .orElse(null);
        if (from == null || message == null) {
            return;
        }
        sent = 0;
        if (message instanceof Message.Request request) {
            grant(from, request, now);
        } else if (message instanceof Message.Answer answer) {
            answered(from, answer, now);
        } else if (message instanceof Message.Tell tell
                && (shares(from, Feature.WIREGUARD) || shares(from, Feature.RELAYED))) {
            pairing(from, now).receive(tell, now);
            step(from, now);
        }
    }

    private void grant(PeerEntry from, Message.Request request, long now) {
        PeerEntry other = peers.atTunnel(request.peer()).orElse(null);
        Ipv4 own = self.address.orElse(null);
        if (own == null
                || other == null
                || other.name().equals(from.name())
                || !owns(from, request.sender())
                || !from.has(Feature.RELAYED)
                || !other.has(Feature.RELAYED)) {
            return;
        }
        boolean reachable = from.direct(outside.facts) != Trial.FAILS && other.direct(outside.facts) != Trial.FAILS;
        relay.grant(request.sender(), request.peer(), reachable, now)
                .ifPresent(port ->
                        send(from, new Message.Answer(request.peer(), new UdpEndpoint(own, port)), Attempt.REPLY));
    }

    private boolean owns(PeerEntry peer, Ipv4 address) {
        return peers.atTunnel(address)
                .filter(owner -> owner.name().equals(peer.name()))
                .isPresent();
    }

    private void answered(PeerEntry from, Message.Answer answer, long now) {
        PeerEntry peer = peers.atTunnel(answer.peer()).orElse(null);
        Pairing pairing = peer == null ? null : pairings.get(peer.name());
        if (peer != null && pairing != null && owns(from, answer.relay().address())) {
            pairing.relayAnswered(from.name(), answer.relay(), now);
            step(peer, now);
        }
    }

    private void publish() {
        Map<NodeName, Fallback> now = new HashMap<>();
        // An offer does not prove that its sender has the key. A second peer with the same one would take the place of
        // the first.
        Map<WireGuardKey, NodeName> holders = new HashMap<>();
        agreed.forEach((name, both) -> holders.put(both.key(), name));
        pairings.forEach((name, pairing) -> pairing.agreed()
                .filter(both -> !both.key().equals(wireGuard.key())
                        && holders.computeIfAbsent(both.key(), key -> name).equals(name))
                .ifPresent(both -> now.put(name, both)));
        if (!now.equals(agreed)) {
            agreed = now;
            outside.passSoon.run();
        }
    }
}
