package io.onlink.core.route.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.WireGuardKey;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Fallback.Need;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.model.UdpEndpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;

/** Host a with the peers b and c. The test says what a has agreed with c, and what trials have found. */
class WireGuardCarriersTest implements PathFacts {
    private static final Set<Feature> BOTH = Set.of(Feature.WIREGUARD, Feature.RELAYED);
    private static final Peer B =
            new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")), 0, Set.of());
    private static final Peer C =
            new Peer(new NodeName("c"), Ipv4.parse("192.0.2.3"), List.of(Prefix.parse("10.42.3.0/24")), 0, BOTH);
    private static final WireGuardKey KEY =
            NodeKeyPair.generate(new Random(3)).wireGuard().key();
    private static final Optional<UdpEndpoint> AT_B = Optional.of(new UdpEndpoint(Ipv4.parse("10.42.2.0"), 20_000));

    private final FakeKernel kernel = new FakeKernel("192.0.2.1/24", false);
    private final Map<Integer, Trial> trials = new HashMap<>();
    private Optional<Fallback> agreed = Optional.empty();
    private List<Peer> peers = List.of(B, C);
    private List<Peer> absent = List.of();
    private OptionalInt measured = OptionalInt.of(0);
    private boolean hasPolicies = true;
    private boolean adopting;
    private boolean agentHeard = true;
    private long now;
    private Reconciler reconciler = start("--wireguard=auto", "--relay=auto");

    private Reconciler start(String... flags) {
        List<String> all = new ArrayList<>(List.of("--node-name=a", "--subnet=10.42.1.0/24"));
        all.addAll(List.of(flags));
        try {
            Config config = FreshHost.reader().read(all, Map.of());
            TunnelSettings links = new TunnelSettings("tunl0", config.subnets(), Ipv4.parse("192.0.2.1"), 0, "", true);
            Optional<WireGuardKeyPair> keys =
                    Optional.of(NodeKeyPair.generate(new Random(1)).wireGuard());
            return new Reconciler(kernel, links, Integer.MAX_VALUE, List.of())
                    .with(Selection.of(new LocalHost(config, links, false, keys, Neighbours.NONE)));
        } catch (ConfigException e) {
            throw new AssertionError(e);
        }
    }

    private void restart(String... flags) {
        reconciler = start(flags);
        agreed = Optional.empty();
        trials.clear();
    }

    @Override
    public Optional<Fallback> fallback(NodeName peer) {
        return agreed.filter(any -> peer.equals(C.name()));
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return trials.getOrDefault(carrier, Trial.UNKNOWN);
    }

    @Override
    public OptionalInt mtu(Peer peer, Family family, String link) {
        return measured;
    }

    @Override
    public boolean hasPolicies() {
        return hasPolicies;
    }

    private void trials(Trial tunnel, Trial wireGuard, Trial relay) {
        trials.putAll(Map.of(1, tunnel, 9, wireGuard, 10, relay));
    }

    private ReconcileResult pass() throws KernelException {
        ReconcileResult result = reconciler.reconcile(
                dump -> new PeerView(peers, List.of(), List.of(), absent),
                dst -> !adopting,
                this,
                OptionalLong.of(now));
        assertThat(result.failures()).isEmpty();
        return result;
    }

    private String carrier() throws KernelException {
        return pass().hops().get(1).carrier();
    }

    private String wg() {
        return kernel.state().links().stream()
                .flatMap(
                        link -> link.tunnel().wireGuard().peers().stream().map(peer -> link.name() + " " + peer + "\n"))
                .collect(Collectors.joining())
                .replace(KEY.text(), "C");
    }

    private void relay() throws KernelException {
        agreed = Optional.of(new Fallback(Need.RELAY, false, KEY, AT_B));
        pass();
        trials(Trial.FAILS, Trial.FAILS, Trial.PASSES);
        assertThat(carrier()).isEqualTo("relay via b");
    }

    @Test
    void absentHostKeepsItsCarrierForItsTunnelAddressAlone() throws Exception {
        relay();
        restart("--wireguard=auto", "--relay=auto");
        peers = List.of(B);
        absent = List.of(C.withSubnets(List.of(Prefix.parse("10.42.3.0/32"))));
        assertThat(pass().hops()).hasSize(1);
        assertThat(wg()).contains("ol-relay peer C endpoint 10.42.2.0:20000 allowed-ips 10.42.3.0/32\n");
        assertThat(kernel.toString())
                .contains("10.42.3.0/32 via 192.0.2.3 dev ol-relay")
                .doesNotContain("10.42.3.0/24");
        assertThat(pass().applied()).isEmpty();

        peers = List.of(B, C);
        absent = List.of();
        assertThat(carrier()).isEqualTo("relay via b");
    }

    @Test
    void healthyMeshHasNoWireGuardLink() throws Exception {
        assertThat(carrier()).isEqualTo("ipip");
        assertThat(kernel.state().devices()).isEmpty();
    }

    @Test
    void brokenPathTriesBothAtOnce() throws Exception {
        agreed = Optional.of(new Fallback(Need.RELAY, false, KEY, AT_B));
        assertThat(carrier()).isEqualTo("ipip");
        assertThat(wg()).isEqualTo("""
                ol-relay peer C endpoint 10.42.2.0:20000 allowed-ips 10.42.3.0/24
                ol-wg peer C endpoint 192.0.2.3:5118 allowed-ips 10.42.3.0/24
                """);
        assertThat(kernel.link("ol-wg")).isEqualTo("ol-wg UP mtu 1440 [10.42.1.0/32]");
        assertThat(kernel.link("ol-relay")).isEqualTo("ol-relay UP mtu 1376 [10.42.1.0/32]");
        assertThat(String.join("\n", kernel.written()))
                .contains("sysctl -w net.ipv4.conf.tunl0.rp_filter=2", "private-key (hidden)");
        assertThat(pass().applied()).isEmpty();
    }

    @Test
    void relayWaitsForTheResultOfWireGuard() throws Exception {
        agreed = Optional.of(new Fallback(Need.RELAY, false, KEY, AT_B));
        trials(Trial.FAILS, Trial.UNKNOWN, Trial.PASSES);
        assertThat(carrier()).isEqualTo("ipip");
        trials(Trial.FAILS, Trial.PASSES, Trial.PASSES);
        assertThat(carrier()).isEqualTo("wireguard");
    }

    @Test
    void wireGuardCanRankAboveAWorkingTunnel() throws Exception {
        trials(Trial.STABLE, Trial.PASSES, Trial.UNKNOWN);
        agreed = Optional.of(new Fallback(Need.WIREGUARD, false, KEY, Optional.empty()));
        assertThat(carrier()).isEqualTo("ipip");
        agreed = Optional.of(new Fallback(Need.WIREGUARD, true, KEY, Optional.empty()));
        assertThat(carrier()).isEqualTo("wireguard");
    }

    @Test
    void requireKeepsBothCarriers() throws Exception {
        peers = List.of(B, Peers.with(C, PairMode.REQUIRE));
        relay();
        assertThat(pass().hops().get(1).ways())
                .extracting(Way::name, Way::esp)
                .containsExactly(
                        Tuple.tuple("ipip", true), Tuple.tuple("wireguard", false), Tuple.tuple("relay", false));
        assertThat(pass().workloadMtu()).isEqualTo(1440);
    }

    @Test
    void withoutPoliciesARequiredPairNeverGetsTheTunnel() throws Exception {
        hasPolicies = false;
        peers = List.of(Peers.with(B, PairMode.REQUIRE), Peers.with(C, PairMode.REQUIRE));
        assertThat(pass().hops()).extracting(Hop::carrier).containsExactly("none");
        assertThat(pass().plan().endpoints()).containsExactly(C.nodeIp());

        agreed = Optional.of(new Fallback(Need.WIREGUARD, true, KEY, Optional.empty()));
        assertThat(pass().hops().get(0).ways()).extracting(Way::name).containsExactly("wireguard");
    }

    /** The headers of WireGuard have 40 bytes more than that of IPIP. */
    @Test
    void restartWithoutTheCarrierInUseDoesNotLowerThePathMtu() throws Exception {
        measured = OptionalInt.of(1300);
        relay();
        restart("--wireguard=never", "--relay=off");
        measured = OptionalInt.empty();
        assertThat(pass().hops().get(1))
                .extracting(Hop::carrier, hop -> hop.peer().mtu())
                .containsExactly("ipip", 1340);
    }

    @Test
    void restartChangesNothing() throws Exception {
        relay();
        restart("--wireguard=auto", "--relay=auto");
        peers = List.of();
        adopting = true;
        assertThat(pass().applied()).isEmpty();
        peers = List.of(B, C);
        assertThat(pass().applied()).isEmpty();
        assertThat(carrier()).isEqualTo("relay via b");
    }

    @Test
    void learnedEndpointStaysWhileTrialsPass() throws Exception {
        relay();
        kernel.apply(List.of(
                new Change.SetWireGuardEndpoint("ol-relay", KEY, new UdpEndpoint(Ipv4.parse("10.42.2.0"), 20_001))));
        assertThat(pass().applied()).isEmpty();
        trials(Trial.FAILS, Trial.FAILS, Trial.FAILS);
        pass();
        assertThat(wg()).contains("endpoint 10.42.2.0:20000");
    }

    @Test
    void departedPeerLosesItsKeyAtOnce() throws Exception {
        relay();
        peers = List.of(B);
        pass();
        assertThat(wg()).isEmpty();
    }

    @Test
    void nextOwnerOfTheSubnetInheritsNoKey() throws Exception {
        relay();
        peers = List.of(B, new Peer(new NodeName("d"), Ipv4.parse("192.0.2.4"), C.subnets(), 0, BOTH));
        assertThat(carrier()).isEqualTo("ipip");
        assertThat(wg()).isEmpty();
    }

    @Test
    void peerCanStillSendAfterARestartWithoutWireGuard() throws Exception {
        trials(Trial.STABLE, Trial.PASSES, Trial.UNKNOWN);
        agreed = Optional.of(new Fallback(Need.WIREGUARD, true, KEY, Optional.empty()));
        assertThat(carrier()).isEqualTo("wireguard");
        restart("--wireguard=never", "--relay=off");
        assertThat(carrier()).isEqualTo("ipip");
        assertThat(wg()).isEqualTo("ol-wg peer C endpoint 192.0.2.3:5118 allowed-ips 10.42.3.0/24\n");
        now += DevicePlan.LINGER.toNanos();
        pass();
        assertThat(kernel.state().devices()).isEmpty();
    }

    @Test
    void linksGoWithoutTheSettings() throws Exception {
        relay();
        restart("--wireguard=never", "--relay=off");
        assertThat(pass().plan().guardRules())
                .contains(new GuardRule.Authenticated("ol-relay"), new GuardRule.Authenticated("ol-wg"));
        now += DevicePlan.LINGER.toNanos();
        pass();
        assertThat(kernel.state().devices()).isEmpty();
        assertThat(kernel).hasToString("""
                10.42.2.0/24 via 192.0.2.2 dev tunl0 proto onlink onlink
                10.42.3.0/24 via 192.0.2.3 dev tunl0 proto onlink onlink
                """);
    }

    @Override
    public boolean hearsAgent(NodeName peer) {
        return agentHeard;
    }

    private void onWireGuardBehindAGateway() throws KernelException {
        trials(Trial.FAILS, Trial.PASSES, Trial.UNKNOWN);
        agreed = Optional.of(new Fallback(Need.WIREGUARD, false, KEY, Optional.empty()));
        assertThat(carrier()).isEqualTo("wireguard");
        kernel.apply(List.of(
                new Change.SetWireGuardEndpoint("ol-wg", KEY, new UdpEndpoint(Ipv4.parse("203.0.113.9"), 40_000))));
    }

    private List<String> changesAfter(int seconds) throws KernelException {
        now += TimeUnit.SECONDS.toNanos(seconds);
        return pass().applied().stream()
                .map(change -> change.toString().replace(KEY.text(), "C"))
                .toList();
    }

    @Test
    void learnedEndpointSurvivesRestartsOfBothAgents() throws Exception {
        onWireGuardBehindAGateway();
        assertThat(changesAfter(1)).isEmpty();
        restart("--wireguard=auto");
        assertThat(changesAfter(1)).isEmpty();
        agentHeard = false;
        trials(Trial.FAILS, Trial.FAILS, Trial.UNKNOWN);
        assertThat(changesAfter(1)).isEmpty();
        assertThat(changesAfter(3600)).isEmpty();
    }

    @Test
    void newNodeIpReplacesTheLearnedEndpoint() throws Exception {
        onWireGuardBehindAGateway();
        peers = List.of(B, new Peer(C.name(), Ipv4.parse("192.0.2.4"), C.subnets(), 0, BOTH));
        pass();
        assertThat(wg()).contains("endpoint 192.0.2.4:5118");
    }

    @Test
    void stuckPeerIsRenewedAtGrowingIntervals() throws Exception {
        List<String> renewal = List.of(
                "wg set ol-wg peer C remove", "wg set ol-wg peer C endpoint 192.0.2.3:5118 allowed-ips 10.42.3.0/24");
        onWireGuardBehindAGateway();
        trials(Trial.FAILS, Trial.FAILS, Trial.UNKNOWN);
        assertThat(changesAfter(0)).isEmpty();
        assertThat(reconciler.dueAt()).hasValue(TimeUnit.SECONDS.toNanos(20));
        assertThat(changesAfter(20)).isEqualTo(renewal);
        assertThat(changesAfter(39)).isEmpty();
        assertThat(changesAfter(1)).isEqualTo(renewal);
    }

    /** Under overload, gossip needs more than 20 s to find that the peer's agent has stopped. */
    @Test
    void peerIsNotRenewedWhileItsPacketsArrive() throws Exception {
        onWireGuardBehindAGateway();
        trials(Trial.FAILS, Trial.FAILS, Trial.UNKNOWN);
        pass();
        kernel.receive("ol-wg", KEY);

        assertThat(changesAfter(20)).isEmpty();
        assertThat(changesAfter(20)).contains("wg set ol-wg peer C remove");
        assertThat(changesAfter(39)).isEmpty();
        assertThat(changesAfter(1)).contains("wg set ol-wg peer C remove");
    }

    @Test
    void stuckRelayedPeerKeepsItsRelay() throws Exception {
        relay();
        restart("--wireguard=auto", "--relay=auto");
        trials(Trial.FAILS, Trial.UNKNOWN, Trial.FAILS);
        pass();
        assertThat(changesAfter(20))
                .containsSubsequence(
                        "wg set ol-relay peer C remove",
                        "wg set ol-relay peer C endpoint 10.42.2.0:20000 allowed-ips 10.42.3.0/24");
    }

    @Test
    void fragmentsPassFromPeersThatKeepTheirMtu() throws Exception {
        relay();
        assertThat(pass().plan().guardRules())
                .contains(new GuardRule.WholeProbes(Set.of(), Set.of("ol-wg", "ol-relay")));

        peers = List.of(
                B,
                new Peer(
                        C.name(),
                        C.nodeIp(),
                        C.subnets(),
                        0,
                        Set.of(Feature.WIREGUARD, Feature.RELAYED, Feature.AVOIDS_FRAGMENTS)));
        assertThat(pass().plan().guardRules()).contains(new GuardRule.WholeProbes(Set.of(C.nodeIp()), Set.of()));
    }

    private void throughNat(String nodeIp, SharedNat nat) {
        peers = List.of(
                B,
                new Peer(C.name(), Ipv4.parse(nodeIp), C.subnets(), 0, BOTH, 0, List.of(), nat, false, PairMode.PLAIN));
    }

    @Test
    void placeholderIsUnreachableWhileARouteHasIt() throws Exception {
        throughNat("198.19.0.3", new SharedNat(false, Optional.of(Ipv4.parse("192.168.1.10")), false, false));
        pass();
        peers = List.of(B);
        pass();
        pass();

        assertThat(String.join("\n", kernel.written()))
                .containsSubsequence(
                        "route add unreachable 198.19.0.3/32",
                        "route add 10.42.3.0/24 via 198.19.0.3",
                        "route del 10.42.3.0/24",
                        "route del unreachable 198.19.0.3/32");
    }

    @Test
    void peerBehindNatGetsOnlyWireGuardWithoutEndpoint() throws Exception {
        throughNat("198.19.0.3", new SharedNat(false, Optional.of(Ipv4.parse("192.168.1.10")), false, false));
        agreed = Optional.of(new Fallback(Need.WIREGUARD, true, KEY, Optional.empty()));

        assertThat(pass().hops().get(1).ways()).extracting(Way::name).containsExactly("wireguard");
        assertThat(wg()).isEqualTo("ol-wg peer C allowed-ips 10.42.3.0/24\n");
    }

    @Test
    void hostBehindNatSendsKeepalives() throws Exception {
        throughNat("192.0.2.3", new SharedNat(true, Optional.empty(), false, false));
        agreed = Optional.of(new Fallback(Need.WIREGUARD, true, KEY, Optional.empty()));
        pass();

        assertThat(wg())
                .isEqualTo("ol-wg peer C endpoint 192.0.2.3:5118 persistent-keepalive 4 allowed-ips 10.42.3.0/24\n");
        assertThat(pass().applied()).isEmpty();
    }

    @Test
    void neighbourGetsPlainPacketsOnlyAfterATrial() throws Exception {
        throughNat("192.0.2.3", SharedNat.BESIDE);
        assertThat(carrier()).isEqualTo("none");
        assertThat(wg()).isEmpty();
        assertThat(routesToC()).containsExactly("ol-wg", "tunl0 standby");

        trials.put(1, Trial.PASSES);
        assertThat(carrier()).isEqualTo("ipip");
        restart("--wireguard=auto", "--relay=auto");
        assertThat(carrier()).as("the route is the proof").isEqualTo("ipip");
        assertThat(routesToC()).containsExactly("tunl0");
    }

    private List<String> routesToC() {
        return kernel.state().table().all().stream()
                .filter(route -> C.subnets().contains(route.dst()))
                .map(route -> route.via().linkOr("tunl0") + (route.standby() ? " standby" : ""))
                .toList();
    }

    private void provenNeighbour() throws Exception {
        throughNat("192.0.2.3", SharedNat.BESIDE);
        pass();
        trials.put(1, Trial.PASSES);
        assertThat(carrier()).isEqualTo("ipip");
    }

    @Test
    void neighbourAtAnotherAddressNeedsANewTrial() throws Exception {
        provenNeighbour();
        throughNat("192.0.2.57", SharedNat.BESIDE);
        trials.clear();
        assertThat(carrier()).isEqualTo("none");

        agreed = Optional.of(new Fallback(Need.RELAY, false, KEY, AT_B));
        pass();
        trials(Trial.FAILS, Trial.FAILS, Trial.PASSES);
        assertThat(carrier()).isEqualTo("relay via b");
    }

    @Test
    void hostWithoutItsNodeIpSendsNothingPlain() throws Exception {
        provenNeighbour();
        Link.Address nodeIp =
                kernel.state().link("eth0").orElseThrow().addresses().get(0);
        kernel.apply(List.of(new Change.DeleteAddress("eth0", nodeIp)));
        assertThat(carrier()).isEqualTo("none");
    }

    @Test
    void neighbourThatMayNotAnswerTrialsKeepsTheTunnel() throws Exception {
        peers = List.of(
                B,
                new Peer(
                        C.name(),
                        C.nodeIp(),
                        C.subnets(),
                        0,
                        Set.of(),
                        0,
                        List.of(),
                        SharedNat.BESIDE,
                        false,
                        PairMode.PLAIN));
        assertThat(carrier()).isEqualTo("ipip");
    }

    /** IPsec covers these addresses, so nothing leaves the link unencrypted. */
    @Test
    void linkOfAFormerPeerStaysAnEndpoint() throws Exception {
        restart("--links=per-peer", "--mode=gre");
        peers = List.of(B, new Peer(C.name(), C.nodeIp(), C.subnets(), 0, Set.of(Feature.GRE)));
        pass();
        peers = List.of(B);
        pass();
        assertThat(pass().plan().endpoints()).contains(C.nodeIp());

        now += TimeUnit.SECONDS.toNanos(11);
        assertThat(pass().plan().endpoints()).containsExactly(B.nodeIp());
    }
}
