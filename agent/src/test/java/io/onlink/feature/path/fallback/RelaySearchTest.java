package io.onlink.feature.path.fallback;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.message.Attempt;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.Hops;
import io.onlink.core.route.plan.Fallback.Need;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Trial;
import io.onlink.linux.model.UdpEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The search for a relay to z. The peers b and c relay, and answer probes. */
class RelaySearchTest implements PathFacts {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final List<String> NAMES = List.of("z", "b", "c");

    private static final Offer OFFER = new Offer(
            Need.RELAY,
            false,
            NodeKeyPair.generate(new Random(1)).wireGuard().key(),
            Optional.empty(),
            Optional.empty());

    private final Pairing pairing = new Pairing(0);
    private final RelaySearch search = pairing.search;
    private boolean agentOfZRuns = true;
    private long numbers;
    private PeerIndex peers = peers("z", "b", "c");
    private Optional<UdpEndpoint> installed = Optional.empty();
    private Trial trial = Trial.UNKNOWN;
    private long now;

    private static PeerIndex peers(String... names) {
        List<Hop> hops = new ArrayList<>();
        List<Advertisement> alive = new ArrayList<>();
        for (String name : names) {
            int number = NAMES.indexOf(name) + 1;
            Peer peer = new Peer(
                    new NodeName(name),
                    Ipv4.parse("192.0.2." + number),
                    List.of(Prefix.of(port(name).address(), 24)),
                    0,
                    Set.of(Feature.RELAYS));
            hops.add(Hops.ipip(peer));
            alive.add(Advertisements.of(peer.name(), number, 1, peer.nodeIp(), 5114, peer.subnets(), 0, ""));
        }
        return new PeerIndex(hops, alive);
    }

    private static UdpEndpoint port(String name) {
        return new UdpEndpoint(Ipv4.parse("10.42." + NAMES.indexOf(name) + ".0"), 20_000);
    }

    @Override
    public Trial inUse(NodeName peer, Family family) {
        return Trial.PASSES;
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return trial;
    }

    private List<String> askedAfter(int seconds) {
        now += seconds * SECOND;
        List<PeerEntry> asked = search.due(peers.all().iterator().next(), installed, peers, this, new Random(1), now);
        pairing.offer(OFFER, () -> ++numbers, now);
        if (pairing.due(0, now).isPresent() && agentOfZRuns) {
            pairing.receive(new PathMessage.Tell(1, numbers, false, OFFER), now);
        }
        return asked.stream().map(peer -> peer.name().text()).sorted().toList();
    }

    private void agrees(String name) {
        pairing.relayAnswered(new NodeName(name), port(name), now);
    }

    @Test
    void firstToAgreeIsKeptAndRenewed() {
        assertThat(askedAfter(0)).containsExactly("b", "c");
        agrees("c");
        agrees("b");
        trial = Trial.PASSES;
        assertThat(search.relay()).contains(port("c"));
        assertThat(askedAfter(9)).isEmpty();
        assertThat(askedAfter(1)).containsExactly("c");
    }

    @Test
    void relayThatDropsPacketsIsReplaced() {
        askedAfter(0);
        agrees("b");
        trial = Trial.FAILS;
        assertThat(askedAfter(8)).isEmpty();
        assertThat(askedAfter(1)).containsExactly("b", "c");
        agrees("b");
        agrees("c");
        assertThat(search.relay()).contains(port("c"));
        assertThat(askedAfter(9)).as("b is avoided for a while").containsExactly("c");
        assertThat(askedAfter(6)).containsExactly("b", "c");
    }

    @Test
    void relayStaysWhileGossipListsTheStoppedAgentOfThePeer() {
        askedAfter(0);
        agrees("b");
        trial = Trial.PASSES;
        askedAfter(1);
        agentOfZRuns = false;
        trial = Trial.FAILS;
        assertThat(askedAfter(3)).containsExactly("b", "c");
        agrees("c");
        assertThat(search.relay()).contains(port("b"));

        peers = peers("z", "c");
        askedAfter(1);
        agrees("c");
        assertThat(search.relay()).as("the host of b has died").contains(port("c"));
    }

    @Test
    void relayOutlastsARestartOfThePeer() {
        askedAfter(0);
        agrees("b");
        trial = Trial.PASSES;
        askedAfter(1);
        PeerIndex all = peers;
        peers = new PeerIndex(
                all.all().stream().flatMap(peer -> peer.hops().stream()).toList(),
                all.all().stream()
                        .skip(1)
                        .flatMap(peer -> peer.agent().stream())
                        .toList());
        trial = Trial.FAILS;
        assertThat(askedAfter(60)).containsExactly("b");
        peers = all;
        assertThat(askedAfter(60)).as("the trials have had no time to pass").containsExactly("b");
        assertThat(askedAfter(9)).containsExactly("b", "c");
    }

    @Test
    void relayOfTheLastRunIsRenewed() {
        installed = Optional.of(port("b"));
        assertThat(askedAfter(0)).containsExactly("b");
        assertThat(search.relay()).isEqualTo(installed);
    }

    @Test
    void departedRelayCausesNoFloodOfRequests() {
        installed = Optional.of(port("b"));
        trial = Trial.STABLE;
        askedAfter(0);
        peers = peers("z", "c");
        assertThat(askedAfter(1)).containsExactly("c");
        agrees("c");
        assertThat(askedAfter(0)).isEmpty();
        assertThat(search.relay()).contains(port("c"));
    }

    @Test
    void unansweredRequestIsARepeatButNoRenewal() {
        NodeName b = new NodeName("b");
        askedAfter(0);
        assertThat(search.attempt(b)).isEqualTo(Attempt.FIRST);
        askedAfter(1);
        assertThat(search.attempt(b)).isEqualTo(Attempt.REPEAT);

        agrees("b");
        trial = Trial.PASSES;
        assertThat(askedAfter(10)).containsExactly("b");
        assertThat(search.attempt(b)).isEqualTo(Attempt.FIRST);

        trial = Trial.FAILS;
        askedAfter(10);
        assertThat(search.attempt(b)).isEqualTo(Attempt.FIRST);
        askedAfter(1);
        assertThat(search.attempt(b)).isEqualTo(Attempt.REPEAT);
    }

    @Test
    void offerOverAOneWayPathBecomesARepeat() {
        pairing.offer(OFFER, () -> 1, 0);
        List<Attempt> attempts = new ArrayList<>();
        for (long at = 0; at <= 2 * SECOND / 5; at += SECOND / 5) {
            pairing.receive(new PathMessage.Tell(1, 0, true, OFFER), at);
            assertThat(pairing.due(0, at)).isPresent();
            attempts.add(pairing.attempt(at));
        }
        assertThat(attempts).containsExactly(Attempt.FIRST, Attempt.FIRST, Attempt.REPEAT);
    }

    @Test
    void overloadedAgentRepeatsItsOfferLater() {
        pairing.offer(OFFER, () -> 1, 0);

        assertThat(pairing.due(4 * SECOND, 0)).isPresent();
        assertThat(pairing.due(4 * SECOND, 4 * SECOND)).isEmpty();
        assertThat(pairing.due(4 * SECOND, 5 * SECOND)).isPresent();
    }
}
