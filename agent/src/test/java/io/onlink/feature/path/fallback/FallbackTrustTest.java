package io.onlink.feature.path.fallback;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.WireGuardKey;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.Topic;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.Fallback.Need;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Trial;
import io.onlink.linux.model.UdpEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What host a believes of its peers b, c and d, whose messages the test writes. */
public class FallbackTrustTest implements PathFacts, RelayKernel {
    private static final Set<Feature> ALL = Set.of(Feature.WIREGUARD, Feature.RELAYED, Feature.RELAYS);

    private final Random random = new Random(1);
    private final Host a = new Host("a", 1);
    private final Host b = new Host("b", 2);
    private final Host c = new Host("c", 3);
    private final Host d = new Host("d", 4);
    private final List<Host> peers = new ArrayList<>(List.of(b, c, d));
    private final Relay relay = new Relay(this, 5);
    private Set<RelayedPair> forwarded = Set.of();
    private RelayPolicy policy = RelayPolicy.always();
    private Fallbacks fallbacks;
    private FallbackChannel channel;
    private PeerIndex index;
    private long now;

    private final class Host {
        final NodeName name;
        final Ipv4 address;
        final List<PathMessage> inbox = new ArrayList<>();
        NodeKeyPair keys = NodeKeyPair.generate(random);
        Set<Feature> features = ALL;
        Trial path = Trial.PASSES;
        boolean lacksEsp;
        String nodeIp;
        long boot;
        long sequence;

        Host(String name, int number) {
            this.name = new NodeName(name);
            this.address = Ipv4.parse("10.42." + number + ".0");
            this.nodeIp = "192.0.2." + number;
            this.boot = 100L * number;
        }

        Advertisement claim() {
            return KeyedClaim.of(name + " " + nodeIp + " " + address + "/24", keys)
                    .run(boot, 1)
                    .signed();
        }

        Peer peer() {
            return new Peer(name, Ipv4.parse(nodeIp), List.of(Prefix.of(address, 24)), 0, features);
        }

        WireGuardKey key() {
            return keys.wireGuard().key();
        }

        UdpEndpoint port() {
            return new UdpEndpoint(address, 20_000);
        }

        void sends(PathMessage message) {

            channel.receive(boot, MessageCodec.encode(message, keys, boot, a.boot), index, FallbackTrustTest.this, now)
                    .ifPresent(verified -> fallbacks.receive(verified, now));
            fallbacks.tick(now);
        }

        void offers(Need need, WireGuardKey key) {
            offers(new Offer(need, false, key, Optional.of(address), Optional.empty()));
        }

        void offers(Offer offer) {
            sends(new PathMessage.Tell(++sequence, 0, true, offer));
        }
    }

    private Host host(NodeName name) {
        return peers.stream().filter(host -> host.name.equals(name)).findFirst().orElseThrow();
    }

    @Override
    public Trial inUse(NodeName peer, Family family) {
        return host(peer).path;
    }

    @Override
    public boolean lacksEsp(Peer peer) {
        return host(peer.name()).lacksEsp;
    }

    @Override
    public Set<RelayedPair> read() {
        return forwarded;
    }

    @Override
    public void write(Collection<RelayedPair> pairs) {
        forwarded = Set.copyOf(pairs);
    }

    @Override
    public void delete() {
        forwarded = Set.of();
    }

    @BeforeEach
    void startWithAuto() {
        start(false);
    }

    private void start(boolean always) {
        channel = new FallbackChannel(
                a.keys, a.boot, Optional.of(a.address), relay, (to, payload, attempt) -> deliver(to, payload));
        fallbacks = new Fallbacks(
                new Fallbacks.Self(a.name, a.keys.wireGuard(), Optional.of(a.address), a.features, always, policy),
                this,
                this::lacksEsp,
                channel,
                random);
        pass();
    }

    private void deliver(long to, byte[] payload) {
        host(index.ofRun(to).orElseThrow().name())
                .inbox
                .add(MessageCodec.decode(payload, a.claim(), to).orElseThrow());
    }

    /** A pass of the loop. Gossip hears the peers, and these runs. */
    private void pass(Host... others) {
        PeerView view = new PeerView(peers.stream().map(Host::peer).toList(), List.of());
        relay.widen(Hops.plan(view));
        ReconcileResult result = Hops.result(view, List.of(), List.of(), true);
        index = new PeerIndex(
                result.hops(),
                Stream.concat(peers.stream(), Stream.of(others))
                        .map(Host::claim)
                        .toList());
        fallbacks.observe(result, index);
        fallbacks.tick(now);
    }

    private Optional<Fallback> agreedWith(Host peer) {
        return Optional.ofNullable(fallbacks.agreed().get(peer.name));
    }

    private Optional<WireGuardKey> keyFor(Host peer) {
        return agreedWith(peer).map(Fallback::key);
    }

    private Optional<UdpEndpoint> relayTo(Host peer) {
        return agreedWith(peer).orElseThrow().relay();
    }

    @Test
    void repairRelaysOnlyAPathThatHasWorked() {
        List<String> stored = new ArrayList<>();
        new RelayPolicy(false, new Stored<>(List.of(), stored::addAll))
                .answered(index.named(c.name).orElseThrow());
        assertThat(stored).containsExactly("c 192.0.2.3");
        policy = new RelayPolicy(false, new Stored<>(stored, list -> {}));
        b.path = Trial.FAILS;
        c.path = Trial.FAILS;
        start(false);

        b.offers(new Offer(Need.RELAY, false, b.key(), Optional.of(b.address), Optional.of(d.port())));
        assertThat(agreedWith(b).map(Fallback::need)).contains(Need.WIREGUARD);
        assertThat(relayTo(b)).isEmpty();
        assertThat(d.inbox).isEmpty();

        c.offers(Need.RELAY, c.key());
        assertThat(d.inbox).containsExactly(new PathMessage.Request(a.address, c.address));
    }

    @Test
    void hostGetsARelayOnlyForItsAddress() {
        b.sends(new PathMessage.Request(d.address, c.address));
        assertThat(forwarded).isEmpty();

        b.sends(new PathMessage.Request(b.address, c.address));
        assertThat(forwarded).containsExactly(new RelayedPair(b.address, c.address, 20_000));
        assertThat(b.inbox).containsExactly(new PathMessage.Answer(c.address, a.port()));
    }

    @Test
    void hostWithRelayOffIsNeverRelayed() {
        c.features = Set.of(Feature.WIREGUARD);
        pass();

        b.sends(new PathMessage.Request(b.address, c.address));
        c.sends(new PathMessage.Request(c.address, b.address));
        assertThat(forwarded).isEmpty();

        b.sends(new PathMessage.Request(b.address, d.address));
        assertThat(forwarded).hasSize(1);
    }

    @Test
    void relayForwardsOnlyBetweenTwoReachablePeers() {
        c.path = Trial.FAILS;

        b.sends(new PathMessage.Request(b.address, b.address));
        b.sends(new PathMessage.Request(b.address, Ipv4.parse("10.42.9.0")));
        b.sends(new PathMessage.Request(b.address, c.address));
        c.sends(new PathMessage.Request(c.address, b.address));
        assertThat(forwarded).isEmpty();

        b.sends(new PathMessage.Request(b.address, d.address));
        assertThat(forwarded).hasSize(1);
    }

    @Test
    void relayCannotSendThePairToAnotherHost() {
        b.offers(Need.RELAY, b.key());
        assertThat(c.inbox).containsExactly(new PathMessage.Request(a.address, b.address));

        c.sends(new PathMessage.Answer(b.address, d.port()));
        assertThat(relayTo(b)).isEmpty();

        c.sends(new PathMessage.Answer(b.address, c.port()));
        assertThat(relayTo(b)).contains(c.port());
    }

    @Test
    void unaskedHostDoesNotBecomeTheRelay() {
        d.features = Set.of();
        pass();
        d.sends(new PathMessage.Answer(b.address, d.port()));
        d.sends(new PathMessage.Answer(Ipv4.parse("10.42.9.0"), d.port()));
        b.offers(Need.RELAY, b.key());

        d.sends(new PathMessage.Answer(b.address, d.port()));

        assertThat(d.inbox).isEmpty();
        assertThat(relayTo(b)).isEmpty();
    }

    @Test
    void noRelayIsSoughtWithoutThePeersConsent() {
        b.features = Set.of(Feature.WIREGUARD);
        b.path = Trial.FAILS;
        pass();
        b.offers(Need.WIREGUARD, b.key());
        assertThat(c.inbox).isEmpty();

        b.features = ALL;
        pass();
        assertThat(c.inbox).containsExactly(new PathMessage.Request(a.address, b.address));
    }

    @Test
    void peerCannotTakeTheWireGuardKeyOfAnother() {
        c.offers(Need.WIREGUARD, c.key());

        b.offers(Need.WIREGUARD, c.key());
        d.offers(Need.WIREGUARD, c.key());

        assertThat(keyFor(c)).contains(c.key());
        assertThat(keyFor(b)).isEmpty();
        assertThat(keyFor(d)).isEmpty();
    }

    @Test
    void peerCannotTakeThisHostsWireGuardKey() {
        b.offers(Need.WIREGUARD, a.key());
        assertThat(keyFor(b)).isEmpty();

        b.offers(Need.WIREGUARD, b.key());
        assertThat(keyFor(b)).contains(b.key());
    }

    @Test
    void offerWithAnotherSignatureChangesNoKey() {
        WireGuardKey own = b.key();
        b.offers(Need.WIREGUARD, own);

        b.keys = c.keys;
        b.offers(Need.WIREGUARD, c.key());

        assertThat(keyFor(b)).contains(own);
    }

    @Test
    void namesakeAndEarlierRunChangeNoKey() {
        Host namesake = new Host("b", 9);
        Host earlier = new Host("b", 2);
        earlier.boot--;
        pass(namesake, earlier);

        namesake.offers(Need.WIREGUARD, namesake.key());
        earlier.offers(Need.WIREGUARD, earlier.key());
        assertThat(keyFor(b)).isEmpty();

        b.offers(Need.WIREGUARD, b.key());
        assertThat(keyFor(b)).contains(b.key());
    }

    @Test
    void recordedOfferDoesNotUndoANewerOne() {
        b.offers(Need.NONE, b.key());
        b.offers(Need.WIREGUARD, b.key());

        b.sequence = 0;
        b.offers(Need.NONE, b.key());

        assertThat(agreedWith(b).map(Fallback::need)).contains(Need.WIREGUARD);
    }

    @Test
    void keyOutlastsARestartButNoReinstallation() {
        b.offers(Need.WIREGUARD, b.key());
        b.boot++;
        pass();
        assertThat(keyFor(b)).contains(b.key());

        b.boot++;
        b.keys = NodeKeyPair.generate(random);
        pass();
        assertThat(keyFor(b)).isEmpty();
    }

    @Test
    void removedPeerLosesItsKey() {
        b.offers(Need.WIREGUARD, b.key());
        c.offers(Need.WIREGUARD, c.key());

        peers.remove(b);
        pass(b);

        assertThat(keyFor(b)).isEmpty();
        assertThat(keyFor(c)).contains(c.key());
    }

    @Test
    void hostWithoutFallbacksIgnoresOffers() {
        a.features = Set.of();
        start(false);

        b.offers(Need.RELAY, b.key());

        assertThat(keyFor(b)).isEmpty();
        assertThat(b.inbox).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"always here, true", "always there, true", "no ESP, true", "none, false"})
    void wireGuardOutranksThePlainTunnelWhereWanted(String reason, boolean first) {
        boolean there = reason.equals("always there");
        b.lacksEsp = reason.equals("no ESP");
        start(reason.equals("always here"));
        assertThat(b.inbox).as("offers of a").hasSize(first && !there ? 1 : 0);

        b.offers(new Offer(there ? Need.WIREGUARD : Need.NONE, there, b.key(), Optional.empty(), Optional.empty()));
        now += 2 * FallbackTiming.LINGER;
        pass();

        assertThat(agreedWith(b))
                .contains(new Fallback(first ? Need.WIREGUARD : Need.NONE, first, b.key(), Optional.empty()));
    }

    @Test
    void offerIsRepeatedUntilItIsAcknowledged() {
        start(true);
        b.offers(Need.NONE, b.key());
        b.inbox.clear();
        now += TimeUnit.SECONDS.toNanos(1);
        pass();
        assertThat(b.inbox).hasSize(1);

        long number = ((PathMessage.Tell) b.inbox.remove(0)).sequence();
        b.sends(new PathMessage.Tell(
                2, number, false, new Offer(Need.NONE, false, b.key(), Optional.empty(), Optional.empty())));
        now += 2 * FallbackTiming.LINGER;
        pass();
        assertThat(b.inbox).isEmpty();
        assertThat(keyFor(b)).contains(b.key());

        b.boot++;
        pass();
        assertThat(b.inbox).as("after a restart of b").hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void waitingOfferDoesNotCountForAnotherOwnerOfTheBootId(boolean otherKey, boolean otherName) {
        Fallbacks.Received verified = new Fallbacks.Received(
                b.claim(),
                new PathMessage.Tell(
                        1, 0, true, new Offer(Need.WIREGUARD, false, d.key(), Optional.empty(), Optional.empty())));
        Host owner = otherName ? c : b;
        long boot = b.boot++;
        owner.boot = boot;
        owner.keys = otherKey ? NodeKeyPair.generate(random) : b.keys;

        pass();
        fallbacks.receive(verified, now);
        fallbacks.tick(now);

        assertThat(keyFor(owner)).isEmpty();
    }

    /** For {@code BadFramesTest}. */
    public Topic topic() throws Exception {
        start(false);
        return new Topic() {

            @Override
            public Contact sender() {
                return new Contact(b.claim().nodeIp(), 5114, b.claim().boot());
            }

            @Override
            public byte[] message(boolean forged) {
                return MessageCodec.encode(
                        new PathMessage.Request(b.address, c.address), (forged ? d : b).keys, b.boot, a.boot);
            }

            @Override
            public boolean receive(Ipv4 from, long boot, byte[] payload) {
                channel.receive(boot, payload, index, FallbackTrustTest.this, now)
                        .ifPresent(verified -> fallbacks.receive(verified, now));
                return true;
            }

            @Override
            public boolean hasActed() throws Exception {
                return !forwarded.isEmpty();
            }
        };
    }
}
