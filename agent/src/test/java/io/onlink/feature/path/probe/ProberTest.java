package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.PathVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProberTest {
    private static final Duration WITHIN = Duration.ofSeconds(15);
    private static final String BLOCKED =
            "the agents can talk, but no tunnel packet arrives; the tunnel needs IP protocol 4 (IPIP)";

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10, 40})
    void healthyPathsAreOk(int nodes) {
        FakeNetwork network = FakeNetwork.settled(nodes, 1);

        for (int to = 2; to <= nodes; to++) {
            assertThat(network.path(1, to))
                    .hasToString("h" + to + " 10.42." + to + ".0 rtt 2.0 ms loss 0% mtu 1480: ok");
        }
        assertThat(network.changes(1)).hasSize(nodes - 1).allMatch(line -> line.endsWith(": ok"));
    }

    @Test
    void probesBeforeThePeerHasARouteAreNoLoss() {
        FakeNetwork network = new FakeNetwork(2, 1);
        network.cutBoth(1, 2);
        network.run(Duration.ofMillis(2500));
        network.repair();
        network.run(WITHIN);
        assertThat(network.path(1, 2).toString()).contains(" loss 0% ");
    }

    @Test
    void newPathIsNotMeasuredYet() {
        assertThat(new FakeNetwork(2, 1).path(1, 2)).hasToString("h2 10.42.2.0: not measured yet");
    }

    @ParameterizedTest
    @CsvSource({"2, 0.2", "3, 0.4", "6, 1", "10, 1", "100, 1", "400, 1"})
    void probeRateDoesNotGrowWithTheMesh(int nodes, double perSecond) {
        Prober prober = new Prober(new Random(1), 0);
        List<Target> targets = new ArrayList<>();
        for (int i = 1; i < nodes; i++) {
            Ipv4 address = new Ipv4(0x0a2a0000 + (i << 8));
            targets.add(Targets.of(new NodeName("h" + i), List.of(address), true, true, FakeNetwork.nodeIp(2), 0));
        }
        prober.peers(targets, FakeNetwork.MTU, 0);
        long settled = Duration.ofMinutes(5).toNanos();
        long end = settled + Duration.ofMinutes(10).toNanos();
        long now = 0;
        long before = 0;
        while (now < end) {
            now = prober.next();
            for (ProbeRequest probe : prober.tick(now)) {
                prober.received(probe.to(), reply(prober.packet(probe)), now + 1000);
            }
            before = now < settled ? prober.counts().sent() : before;
        }
        assertThat((prober.counts().sent() - before) / 600.0).isBetween(perSecond * 0.95, perSecond * 1.05);
    }

    private static Packet reply(Packet probe) {
        return new Packet(true, probe.size(), 0, probe.run(), probe.number());
    }

    @Test
    void probesToSilentPeersAreRateLimited() {
        Prober prober = new Prober(new Random(1), 0);
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            Ipv4 address = new Ipv4(0x0a000000 + (i << 8));
            targets.add(Targets.of(new NodeName("h" + i), List.of(address), true, true, FakeNetwork.nodeIp(2), 0));
        }
        prober.peers(targets, FakeNetwork.MTU, 0);
        long now = 0;
        long minute = Duration.ofMinutes(1).toNanos();
        long lastHour = 0;
        while (now < 120 * minute) {
            now = prober.next();
            long sent = prober.tick(now).size();
            assertThat(sent).isLessThanOrEqualTo(Prober.BURST);
            lastHour += now > 60 * minute ? sent : 0;
        }
        assertThat(prober.counts().sent()).isLessThanOrEqualTo(120 * 60 * Prober.RATE + Prober.BURST);
        assertThat(lastHour / 3600.0).isBetween(0.9, 1.1);
        assertThat(prober.paths(now)).allMatch(path -> path.verdict() == PathVerdict.PROTOCOL_4_DROPPED);
    }

    /** 20 peers answer and 100 new ones do not. */
    @Test
    void silentPeersDoNotDelayProbesToOthers() {
        Prober prober = new Prober(new Random(1), 0);
        List<Target> targets = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            targets.add(FakeNetwork.target(i));
        }
        prober.peers(targets, FakeNetwork.MTU, 0);
        probesByPeer(prober, Duration.ofMinutes(2));
        for (int i = 21; i <= 120; i++) {
            targets.add(FakeNetwork.target(i));
        }
        prober.peers(targets, FakeNetwork.MTU, Duration.ofMinutes(2).toNanos());
        Map<Integer, Integer> probes = probesByPeer(prober, Duration.ofMinutes(4));

        for (int i = 1; i <= 20; i++) {
            assertThat(probes.getOrDefault(i, 0)).as("h%d", i).isBetween(5, 7);
        }
    }

    private static Map<Integer, Integer> probesByPeer(Prober prober, Duration until) {
        Map<Integer, Integer> probes = new TreeMap<>();
        for (long now = prober.next(); now < until.toNanos(); now = prober.next()) {
            for (ProbeRequest probe : prober.tick(now)) {
                int node = probe.to().v4().bits() >>> 8 & 255;
                probes.merge(node, 1, Integer::sum);
                if (node <= 20) {
                    prober.received(probe.to(), reply(prober.packet(probe)), now + 1000);
                }
            }
        }
        return probes;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5, 10})
    void blockedTunnelIsReportedUntilItPasses(int nodes) {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = FakeNetwork.settled(nodes, seed);
            network.run(Duration.ofMillis(137L * seed));
            network.cutBoth(1, 2);
            network.run(WITHIN);

            assertThat(network.verdict(1, 2)).isEqualTo(BLOCKED);
            assertThat(network.verdict(2, 1)).isEqualTo(BLOCKED);
            assertThat(network.path(1, 2).up()).isFalse();
            for (int other = 3; other <= nodes; other++) {
                assertThat(network.verdict(1, other)).isEqualTo("ok");
                assertThat(network.verdict(other, 2)).isEqualTo("ok");
            }
            network.repair();
            network.run(WITHIN);
            assertThat(network.verdict(1, 2)).isEqualTo("ok");
            assertThat(network.verdict(2, 1)).isEqualTo("ok");
        }
    }

    @Test
    void fivePercentLossIsNotAnOutage() {
        for (int seed = 1; seed <= 10; seed++) {
            FakeNetwork network = new FakeNetwork(6, seed);
            network.loss(0.05);
            network.run(Duration.ofHours(1));
            for (int node = 1; node <= 6; node++) {
                assertThat(network.changes(node))
                        .as("seed %d", seed)
                        .allMatch(line -> line.matches("h\\d: (ok|lossy: .*)"));
            }
        }
    }

    @Test
    void twentyPercentLossIsLossy() {
        FakeNetwork network = new FakeNetwork(4, 1);
        network.loss(0.2);
        network.run(Duration.ofMinutes(5));
        assertThat(network.changes(1))
                .anyMatch(line -> line.contains("lossy"))
                .noneMatch(line -> line.contains("protocol 4"));

        network.blackHole(1, 2, 1280);
        network.run(Duration.ofSeconds(40));
        assertThat(network.verdict(1, 2)).isEqualTo("black hole above 1280 bytes");
    }

    @Test
    void slowPathIsOk() {
        FakeNetwork network = new FakeNetwork(3, 1);
        network.delay(Duration.ofMillis(700));
        network.run(Duration.ofMinutes(3));
        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 1400.0 ms loss 0% mtu 1480: ok");
    }

    @Test
    void peerWithoutAgentIsNotMeasured() {
        FakeNetwork network = new FakeNetwork(3, 1);
        network.stopAgent(2);
        network.run(FakeNetwork.SETTLED);

        assertThat(network.verdict(1, 2)).isEqualTo("not measured: packets pass, but no agent there answers probes");
        assertThat(network.path(1, 2).verdict()).isEqualTo(PathVerdict.NOT_PROBED);
        assertThat(network.verdict(1, 3)).isEqualTo("ok");
    }

    @Test
    void deadPeerIsCalledSilent() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.cut(2, 1);
        network.peers(1, t -> Targets.of(t.name(), t.addresses(), false, true, t.endpoint(), 0));
        network.run(WITHIN);

        assertThat(network.verdict(1, 2)).isEqualTo("agent silent: it answers neither gossip nor probes");
    }

    @Test
    void missingRouteIsReportedAtOnce() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.peers(
                1,
                t -> t.name().text().equals("h2")
                        ? Targets.of(t.name(), t.addresses(), true, false, t.endpoint(), 0)
                        : t);
        assertThat(network.verdict(1, 2)).isEqualTo("route missing");
        long before = network.prober(1).counts().sent();
        network.run(Duration.ofSeconds(50));
        assertThat(network.prober(1).counts().sent() - before).isBetween(9L, 51L);

        network.peers(1, t -> t);
        network.run(WITHIN);
        assertThat(network.verdict(1, 2)).isEqualTo("ok");
    }

    @Test
    void pausedAgentReportsNoOutage() {
        FakeNetwork network = FakeNetwork.settled(4, 1);
        network.pause(1);
        network.run(Duration.ofSeconds(3));
        network.resume(1);
        network.run(Duration.ofMinutes(1));

        for (int node = 1; node <= 4; node++) {
            assertThat(network.changes(node)).hasSize(3).allMatch(line -> line.endsWith(": ok"));
        }
    }

    @Test
    void tunnelMayHaveAddressOfSecondSubnet() {
        FakeNetwork network = new FakeNetwork(2, 1);
        network.peers(
                1,
                t -> Targets.of(
                        t.name(),
                        List.of(FakeNetwork.address(9), FakeNetwork.address(2)),
                        true,
                        true,
                        FakeNetwork.nodeIp(2),
                        0));
        network.run(WITHIN);
        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1480: ok");
    }

    @Test
    void removedPeerHasNoPath() {
        FakeNetwork network = FakeNetwork.settled(2, 1);
        network.prober(1).peers(List.of(), FakeNetwork.MTU, network.now);
        assertThat(network.prober(1).paths(network.now)).isEmpty();
    }

    @Test
    void unknownHostsGetNoReply() {
        FakeNetwork network = FakeNetwork.settled(2, 1);
        Packet probe = new Packet(false, 100, 0, 7, 7);
        assertThat(network.prober(1).received(Ipv4.parse("10.42.77.0"), probe, network.now))
                .isEmpty();
    }

    @Test
    void replyToNoProbeIsIgnored() {
        FakeNetwork network = FakeNetwork.settled(2, 1);
        Prober prober = network.prober(1);
        long answered = prober.counts().answered();
        assertThat(prober.received(FakeNetwork.address(2), new Packet(true, 1480, 0, 7, 7), network.now))
                .isEmpty();
        assertThat(prober.counts().answered()).isEqualTo(answered);
    }

    @Test
    void repliesAreSmallAndLimited() {
        FakeNetwork network = FakeNetwork.settled(2, 1);
        Packet probe = new Packet(false, 100, 0, 7, 7);
        int replies = 0;
        for (int i = 0; i < 1000; i++) {
            Optional<Packet> reply = network.prober(1).received(FakeNetwork.address(2), probe, network.now);
            assertThat(reply.map(one -> one.length(Family.IPV4)).orElse(36)).isEqualTo(36);
            replies += reply.isPresent() ? 1 : 0;
        }
        assertThat(replies).isEqualTo(Prober.REPLY_RATE);
    }

    @Test
    void overloadedHostSendsFewProbes() {
        Prober prober = new Prober(new Random(1), 0);
        prober.minInterval(Duration.ofSeconds(4).toNanos());
        prober.peers(
                IntStream.range(2, 100)
                        .mapToObj(i -> Targets.of(
                                new NodeName("h" + i),
                                List.of(new Ipv4(0x0a2a0000 + (i << 8))),
                                true,
                                true,
                                FakeNetwork.nodeIp(i),
                                0))
                        .toList(),
                FakeNetwork.MTU,
                0);
        while (prober.next() <= Duration.ofMinutes(1).toNanos()) {
            prober.tick(prober.next());
        }
        assertThat(prober.counts().sent()).isEqualTo(15);
    }
}
