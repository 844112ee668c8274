package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.base.message.Attempt;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.Fallback.Need;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.linux.model.WireGuardPeer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Finds out which peers need WireGuard or a relay, and agrees on that with them. A node with healthy paths sends nothing. Not thread-safe; times are nanoseconds of a monotonic clock.
 */
public final class Fallbacks {
    /** Between two calls of {@link #tick}, while it asks for that. */
    public static final Duration TICK = Duration.ofMillis(250);

    /** The maximum number of offers and requests in one tick, without replies. The others wait. */
    private static final int MAX_MESSAGES = 50;

    private final Self self;

    private final Sender sender;
    private final ProbeResults facts;
    private final Predicate<Peer> lacksEsp;
    private final RandomGenerator random;
    private final Map<NodeName, Pairing> pairings = new HashMap<>();

    private PeerIndex peers = PeerIndex.NONE;

    /** The endpoints of the relay link, by the destinations behind them. */
    private final Map<Prefix, UdpEndpoint> installed = new HashMap<>();

    /** The subnets without a route. Their probes fail, and no other carrier would help. */
    private Set<Prefix> missing = Set.of();

    private long numbers;
    private int sent;
    private long overloadDelay;
    private Map<NodeName, Fallback> agreed = Map.of();

    /**
     * This node.
     *
     * @param address its IPv4 tunnel address
     * @param features what it advertises
     * @param always whether it wants WireGuard on all paths
     * @param relays which peers it may reach through a relay
     */
    public record Self(
            NodeName name,
            WireGuardKeyPair keys,
            Optional<Ipv4> address,
            Set<Feature> features,
            boolean always,
            RelayPolicy relays) {}

    /** Sends a message to a run of a peer. The message can be lost. */
    public interface Sender {
        void send(Advertisement to, PathMessage message, Attempt attempt);
    }

    /** A message that this run of a peer has signed. */
    public record Received(Advertisement from, PathMessage message) {}

    /** {@code lacksEsp} is {@code PathFacts.lacksEsp}. */
    public Fallbacks(Self self, ProbeResults facts, Predicate<Peer> lacksEsp, Sender sender, RandomGenerator random) {
        this.facts = facts;
        this.lacksEsp = lacksEsp;
        this.self = self;
        this.sender = sender;
        this.random = random;
    }

    /** What this node has agreed with each peer, as of the last {@link #tick}. The map never changes. */
    public Map<NodeName, Fallback> agreed() {
        return agreed;
    }

    /** Takes {@code Membership.overloadDelay}. Offers are repeated that much later. */
    public void overloaded(long delay) {
        overloadDelay = delay;
    }

    /** Takes the result of a pass. */
    public void observe(ReconcileResult result, PeerIndex index) {
        peers = index;
        missing = result.missing().keySet();
        pairings.keySet().removeIf(name -> peers.named(name).isEmpty());
        installed.clear();
        for (WireGuardPeer peer : result.dump()
                .link(Device.RELAY_LINK)
                .map(link -> link.tunnel().wireGuard().peers())
                .orElse(List.of())) {
            peer.endpoint().ifPresent(port -> peer.allowed().forEach(dst -> installed.put(dst, port)));
        }
    }

    /** To be called after a pass or a message, when a path has failed, and after {@link #TICK} if it returns true. */
    public boolean tick(long now) {
        sent = 0;
        for (PeerEntry peer : peers.all()) {
            if (shares(peer, Feature.WIREGUARD) || shares(peer, Feature.RELAYED)) {
                step(peer, now);
            } else {
                pairings.remove(peer.name());
            }
        }

        publish(now);
        return !pairings.isEmpty();
    }

    private boolean shares(PeerEntry peer, Feature feature) {
        return self.features.contains(feature) && peer.has(feature);
    }

    private void step(PeerEntry peer, long now) {
        boolean first = shares(peer, Feature.WIREGUARD)
                && (self.always || peer.peer().nat().separates() || lacksEsp.test(peer.peer()));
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
                new Offer(need, first, self.keys.key(), self.address, pairing.search.relay()), () -> ++numbers, now);
        if (peer.agent().isPresent() && sent < MAX_MESSAGES) {
            pairing.due(overloadDelay, now).ifPresent(message -> send(peer, message, pairing.attempt(now)));
        }
        if (pairing.isOver(now) && !peer.hasWireGuardWay()) {
            pairings.remove(peer.name());
        }
    }

    private Pairing pairing(PeerEntry peer, long now) {
        Pairing pairing = pairings.computeIfAbsent(peer.name(), name -> new Pairing(now));
        pairing.mayRelay = self.relays.allows(peer);
        pairing.behindNat = peer.peer().nat().here() && !peer.peer().nat().needsRelay();
        peer.agent().ifPresent(advert -> pairing.heard(advert, now));
        return pairing;
    }

    /** A path that is down tries all fallbacks at once. One that is relayed goes on trying the better ones. */
    private Need needOf(PeerEntry peer) {
        if (peer.uses(Way::isRelayed) || peer.peer().nat().needsRelay()) {
            return Need.RELAY;
        }
        for (Hop hop : peer.agent().isPresent() ? peer.hops() : List.<Hop>of()) {
            if (facts.inUse(peer.name(), hop.family()) == Trial.FAILS
                    && Collections.disjoint(missing, hop.peer().subnets())) {
                return self.relays.allows(peer) ? Need.RELAY : Need.WIREGUARD;
            }
        }
        return peer.uses(way -> way.wireGuard().isPresent()) ? Need.WIREGUARD : Need.NONE;
    }

    private void askRelays(PeerEntry peer, Pairing pairing, long now) {
        Ipv4 own = self.address.orElse(null);
        Ipv4 other = pairing.address().orElse(null);
        if (own != null && other != null && sent < MAX_MESSAGES) {
            Optional<UdpEndpoint> endpoint =
                    Optional.ofNullable(installed.get(peer.peer().subnets().get(0)));
            pairing.search
                    .due(peer, endpoint, peers, facts, random, now)
                    .forEach(one -> send(one, new PathMessage.Request(own, other), pairing.search.attempt(one.name())));
        }
    }

    private void send(PeerEntry to, PathMessage message, Attempt attempt) {
        to.agent().ifPresent(advert -> {
            sent++;
            sender.send(advert, message, attempt);
        });
    }

    /** Takes an offer or the answer of a relay, unless its sender is no longer the agent of a peer. */
    public void receive(Received received, long now) {
        PeerEntry from = peers.ofRun(received.from.boot()).orElse(null);
        if (from == null
                || !from.name().equals(received.from.name())
                || !from.agent().flatMap(Advertisement::key).equals(received.from.key())) {
            return;
        }
        sent = 0;
        if (received.message instanceof PathMessage.Answer answer) {
            answered(from, answer, now);
        } else if (received.message instanceof PathMessage.Tell tell
                && (shares(from, Feature.WIREGUARD) || shares(from, Feature.RELAYED))) {
            pairing(from, now).receive(tell, now);
            step(from, now);
        }
    }

    private void answered(PeerEntry from, PathMessage.Answer answer, long now) {
        PeerEntry peer = peers.atTunnel(answer.peer()).orElse(null);
        Pairing pairing = peer == null ? null : pairings.get(peer.name());
        if (peer != null
                && pairing != null
                && from.hasTunnelAddress(answer.relay().address())) {
            pairing.relayAnswered(from.name(), answer.relay(), now);
            step(peer, now);
        }
    }

    private void publish(long time) {
        Map<NodeName, Fallback> now = new HashMap<>();
        // An offer does not prove that its sender has the key. A second peer with the same one would take the place of
        // the first.
        Map<WireGuardKey, NodeName> holders = new HashMap<>();
        agreed.forEach((name, both) -> holders.put(both.key(), name));
        pairings.forEach((name, pairing) -> pairing.agreed()
                .filter(both -> !pairing.awaitsPeersKernel(time))
                .filter(both -> !both.key().equals(self.keys.key())
                        && holders.computeIfAbsent(both.key(), key -> name).equals(name))
                .ifPresent(both -> now.put(name, both)));
        agreed = now;
    }
}
