package io.onlink.feature.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.route.Hops;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Way;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.feature.path.fallback.Fallbacks;
import io.onlink.feature.path.fallback.Offer;
import io.onlink.feature.path.fallback.PathMessage;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.Pings;
import io.onlink.feature.path.probe.ProbeIo;
import io.onlink.feature.path.probe.Probes;
import io.onlink.feature.path.probe.Target;
import io.onlink.feature.path.probe.Targets;
import io.onlink.linux.model.Device;
import io.onlink.observe.metrics.Scrapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The facts of host a about its peer b. The test plays the loop, the key exchange and the peer. */
class PathsTest implements ProbeIo {
    private static final Ipv4 SELF = Ipv4.parse("192.0.2.1");
    private static final Peer B = Peers.seenWith(
            Config.Encrypt.PREFER,
            new Peer(
                    new NodeName("b"),
                    Ipv4.parse("192.0.2.2"),
                    List.of(Prefix.parse("10.42.2.0/24")),
                    0,
                    Set.of(Feature.ENCRYPT, Feature.WIREGUARD)));

    private static final Advertisement RUN = Claims.one("b 192.0.2.2 10.42.2.0/24");

    private final QuietAgent agent = new QuietAgent();
    private final Paths paths = new Paths(QuietAgent.settings("tunl0"), this, agent, new Random(1), 0);

    private final List<Packet> sent = new ArrayList<>();

    @Override
    public void sendProbe(Ip to, int port, Packet packet, int ecn) {
        sent.add(packet);
    }

    @Override
    public void sendTrial(String link, Ip from, Ip to, Packet packet) {}

    private static Hop wireGuard() {
        Way.Remote remote = new Way.Remote(
                NodeKeyPair.generate(new Random(1)).wireGuard().key(), Optional.empty(), Optional.empty());
        Way way = Way.through(Hops.ipip(B).way().carrier(), Device.WIREGUARD_LINK, SELF, B, remote);
        return new Hop(B, way, List.of(way), false, 0);
    }

    private void routeBy(Hop hop) {
        routeBy(hop, List.of());
    }

    private void routeBy(Hop hop, List<Rejection> rejections) {
        PeerView view = new PeerView(List.of(B), rejections);
        ReconcileResult plain = Hops.result(view, List.of(), List.of(), true);
        ReconcileResult result = new ReconcileResult(
                view, plain.plan(), plain.dump(), plain.desired(), List.of(), List.of(), true, List.of(hop), 1480);
        paths.afterPass(result, new PeerIndex(List.of(hop), List.of(RUN)), 0);
    }

    private void exchangeIs(PairStatus status) {
        paths.esp(Map.of(B.nodeIp(), status));
    }

    @Test
    void pairStaysOnWireGuardUntilItSendsEsp() {
        routeBy(wireGuard());
        assertThat(paths.table().lacksEsp(B)).as("after a restart").isTrue();

        exchangeIs(new PairStatus(PairStatus.Kind.NEGOTIATING, "", 0, false, PairStatus.Keys.TRANSPORT));
        assertThat(paths.table().lacksEsp(B)).as("with untested keys").isTrue();

        exchangeIs(new PairStatus(PairStatus.Kind.ENCRYPTED, "", 1, true, PairStatus.Keys.TRANSPORT));
        assertThat(paths.table().lacksEsp(B)).isFalse();
    }

    @Test
    void noFirewallIsSuspectedWhilePeersRefuseThisHost() {
        routeBy(Hops.ipip(B));
        Target target = Targets.of(B.name(), List.of(Ipv4.parse("10.42.2.0")), true, true, B.nodeIp(), 0);
        paths.of(Family.IPV4).peers(List.of(target), 1480, 0);
        long now = 0;
        while (now < TimeUnit.SECONDS.toNanos(15)) {
            now += paths.tick(now);
        }
        List<PathStatus> broken = paths.statuses(Optional.empty(), now);
        assertThat(paths.problems(broken)).hasSize(1);

        routeBy(Hops.ipip(B), List.of(new Rejection("a", Rejection.Reason.OWN_SUBNET, "c claimed it first")));
        assertThat(paths.problems(broken)).isEmpty();

        routeBy(Hops.ipip(B), List.of(new Rejection("c", Rejection.Reason.OWN_SUBNET, "a claimed it first")));
        assertThat(paths.problems(broken)).hasSize(1);
    }

    @Test
    void pairLeavesTheTunnelOnlyIfEspFails() {
        routeBy(Hops.ipip(B));
        assertThat(paths.table().lacksEsp(B)).isFalse();

        exchangeIs(PairStatus.plain(PairStatus.Kind.BLOCKED, "ESP does not pass"));
        assertThat(paths.table().lacksEsp(B)).isTrue();
    }

    @Test
    void newsGiveANewTableAndOnePassEach() {
        routeBy(Hops.ipip(B));
        PathFacts before = paths.table();
        Offer offer = new Offer(
                Fallback.Need.WIREGUARD,
                false,
                NodeKeyPair.generate(new Random(1)).wireGuard().key(),
                Optional.empty(),
                Optional.empty());

        for (int copy = 0; copy < 2; copy++) {
            exchangeIs(new PairStatus(PairStatus.Kind.ENCRYPTED, "", 1, true, PairStatus.Keys.TRANSPORT));
            paths.received(new Fallbacks.Received(RUN, new PathMessage.Tell(1, 0, true, offer)), 0);
            paths.offerSoon(0);
            paths.tick(0);
        }

        assertThat(agent.passes).isEqualTo(2);
        assertThat(paths.table().encrypted(B.nodeIp())).isTrue();
        assertThat(paths.table().fallback(B.name())).isPresent();
        assertThat(before.encrypted(B.nodeIp())).isFalse();
        assertThat(before.fallback(B.name())).isEmpty();
    }

    @Test
    void probesHaveNoSeriesBeforeTheirStart() throws Exception {
        try (PathSubsystem idle =
                new PathSubsystem(QuietAgent.settings("tunl0"), null, null, null, null, null, Statuses.history())) {
            assertThat(Scrapes.lines(idle)).noneMatch(line -> line.startsWith("onlink_probe_up"));
        }
    }

    @Test
    void blockedPathTriesUdpAfterTheTunnelIsRepaired() {
        Probes probes = paths.of(Family.IPV4);
        Function<Boolean, List<Target>> routed =
                is -> List.of(Targets.of(B.name(), List.of(Ipv4.parse("10.42.2.0")), true, is, B.nodeIp(), 0));
        probes.peers(routed.apply(true), 1480, 0);
        long now = 0;
        while (now < TimeUnit.SECONDS.toNanos(15)) {
            now += paths.tick(now);
        }
        assertThat(paths.table().blocked(B.name(), Family.IPV4)).isTrue();

        paths.socketFailed(Family.IPV4, "the tunnel is gone", now);
        probes.peers(routed.apply(false), 1480, now);
        probes.peers(routed.apply(true), 1480, now);
        paths.tick(now);
        probes.trouble("");
        paths.tick(now);

        assertThat(paths.table().blocked(B.name(), Family.IPV4)).isTrue();
    }

    private CompletableFuture<Pings.Result> ping(boolean routed) {
        Probes probes = paths.of(Family.IPV4);
        probes.peers(
                List.of(Targets.of(B.name(), List.of(Ipv4.parse("10.42.2.0")), true, routed, B.nodeIp(), 0)), 1480, 0);
        return probes.ping(B.name(), 0);
    }

    @Test
    void pingTakesOnlyTheReplyToItsOwnProbe() {
        CompletableFuture<Pings.Result> result = ping(true);
        Packet probe = sent.get(0);

        paths.probeReceived(
                Ipv4.parse("10.42.2.0"), new Packet(true, probe.size(), 0, probe.run(), probe.number() - 1), 100);
        paths.probeReceived(
                Ipv4.parse("10.42.2.0"), new Packet(true, probe.size(), 0, probe.run(), probe.number()), 700);

        assertThat(result).isCompletedWithValue(new Pings.Result(Pings.Kind.REPLY, 700));
    }

    @Test
    void pingWithoutAnAnswerEndsAfterThreeSeconds() {
        CompletableFuture<Pings.Result> result = ping(true);
        long now = 0;
        for (long idle = paths.tick(now); !result.isDone(); idle = paths.tick(now)) {
            now += idle;
        }

        assertThat(now).isEqualTo(TimeUnit.SECONDS.toNanos(3));
        assertThat(result).isCompletedWithValue(new Pings.Result(Pings.Kind.LOST, 0));
    }

    @Test
    void pingWithoutARouteSendsNothing() {
        assertThat(ping(false)).isCompletedWithValue(new Pings.Result(Pings.Kind.NOT_SENT, 0));
        assertThat(sent).isEmpty();
    }
}
