package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.PathVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which MTU the routes to a peer get when the path carries less than the tunnel, with and without ICMP errors. */
class PathMtuTest {
    private static final Duration WITHIN = Duration.ofSeconds(15);
    private static final Duration RAISE_TIMER = Duration.ofMinutes(6);

    /** Long enough for the raise timer to reach its longest interval. */
    private static final Duration LONG = Duration.ofMinutes(11);

    /** Three nodes. The routes from h1 have an MTU of 1280 bytes from the agent's previous run. */
    private static FakeNetwork restarted(int seed) {
        FakeNetwork network = new FakeNetwork(3, seed);
        network.prober(1).peers(List.of(), FakeNetwork.MTU, network.now);
        network.peers(1, t -> Targets.of(t.name(), t.addresses(), true, true, t.endpoint(), 1280));
        return network;
    }

    @ParameterizedTest
    @CsvSource({"2, 1280", "3, 1400", "3, 1479", "10, 1280", "5, 552", "5, 600"})
    void blackHoleIsMeasuredToTheByte(int nodes, int mtu) {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = FakeNetwork.settled(nodes, seed);
            network.traffic(1, 2);
            network.run(Duration.ofMillis(137L * seed));
            network.blackHole(1, 2, mtu);
            network.run(WITHIN);

            assertThat(network.verdict(1, 2)).as("seed %d", seed).isEqualTo("black hole above " + mtu + " bytes");
            assertThat(network.verdict(2, 1)).isEqualTo("ok");
            assertThat(network.path(1, 2).up()).isTrue();
            assertThat(network.routeMtu(1, 2)).isEqualTo(mtu);
            assertThat(network.routeMtu(2, 1)).isZero();
        }
    }

    @Test
    void searchEndsDespiteLossAndJitter() {
        for (int seed = 1; seed <= 200; seed++) {
            FakeNetwork network = new FakeNetwork(2, seed);
            network.loss(0.05);
            network.blackHole(1, 2, 1280);
            Random jitter = new Random(seed);
            for (int step = 0; step < 50; step++) {
                network.delay(Duration.ofMillis(1 + jitter.nextInt(jitter.nextBoolean() ? 10 : 200)));
                network.run(Duration.ofMillis(200));
            }
            network.run(Duration.ofMinutes(1));

            assertThat(network.routeMtu(1, 2))
                    .as("seed %d: %s", seed, network.path(1, 2))
                    .isBetween(MtuSearch.FLOOR, 1280);
        }
    }

    @Test
    void probesThatWereTooLargeCountAsNoLossOnceTheMtuIsKnown() {
        FakeNetwork network = new FakeNetwork(2, 1);
        network.delay(Duration.ofMillis(50));
        network.run(FakeNetwork.SETTLED);
        network.blackHole(1, 2, 1280);
        for (int second = 0; second < 60 && network.routeMtu(1, 2) != 1280; second++) {
            network.run(Duration.ofSeconds(1));
        }

        assertThat(network.path(1, 2).toString()).contains("loss 0% mtu 1280");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10, 11})
    void blackHoleOnAnIdlePathIsFoundAfterTenSecondsForEachPeer(int nodes) {
        FakeNetwork network = FakeNetwork.settled(nodes, 1);
        network.blackHole(1, 2, 1280);
        network.run(WITHIN.plusSeconds(10L * (nodes - 1)));

        assertThat(network.verdict(1, 2)).isEqualTo("black hole above 1280 bytes");
    }

    @Test
    void hostWithJumboFramesMeasuresSixOrdinaryPathsAtOnce() {
        FakeNetwork network = new FakeNetwork(7, 1);
        network.jumboFrames();
        List<Integer> peers = List.of(2, 3, 4, 5, 6, 7);
        peers.forEach(peer -> network.blackHole(1, peer, 1480));
        network.run(WITHIN);

        assertThat(peers)
                .allSatisfy(peer -> assertThat(network.routeMtu(1, peer)).isEqualTo(1480));
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 1472, 1479, 1481, 4000, 8979})
    void hostWithJumboFramesMeasuresOtherPathsToTheByte(int mtu) {
        FakeNetwork network = new FakeNetwork(2, 1);
        network.jumboFrames();
        network.blackHole(1, 2, mtu);
        network.run(WITHIN);

        assertThat(network.routeMtu(1, 2)).isEqualTo(mtu);
    }

    @Test
    void overloadDoesNotSlowTheSearch() {
        FakeNetwork network = new FakeNetwork(2, 1);
        network.prober(1).minInterval(Duration.ofSeconds(4).toNanos());
        network.blackHole(1, 2, 1280);
        network.run(WITHIN.plusSeconds(8));

        assertThat(network.routeMtu(1, 2)).isEqualTo(1280);
    }

    @Test
    void searchesDoNotKeepAnOverloadedHostFromOtherPaths() {
        FakeNetwork network = new FakeNetwork(12, 1);
        IntStream.range(2, 12).forEach(peer -> network.blackHole(1, peer, 1280));
        network.run(Duration.ofSeconds(8));
        network.prober(1).minInterval(Duration.ofSeconds(1).toNanos());
        network.cut(1, 12);
        network.run(Duration.ofSeconds(30));

        assertThat(network.path(1, 12).loss()).isPositive();
    }

    @Test
    void changesOfBlackHoleAreFollowed() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.traffic(1, 2);
        network.blackHole(1, 2, 1400);
        network.run(WITHIN);
        network.blackHole(1, 2, 1000);
        network.run(Duration.ofMinutes(20));
        network.blackHole(1, 2, 1280);
        network.run(RAISE_TIMER);
        network.repair();
        network.run(RAISE_TIMER);

        assertThat(network.changes(1, 2))
                .containsExactly(
                        "h2: ok",
                        "h2: black hole above 1400 bytes",
                        "h2: black hole above 1000 bytes",
                        "h2: black hole above 1280 bytes",
                        "h2: ok");
    }

    @Test
    void icmpErrorSetsMtuAtOnce() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.limitMtu(1, 2, 1380);
        network.run(WITHIN);
        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1380: ok");
        assertThat(network.routeMtu(1, 2)).isEqualTo(1380);

        network.repair();
        network.run(RAISE_TIMER);
        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1480: ok");
    }

    @Test
    void icmpErrorForFirstProbeSetsMtu() {
        FakeNetwork network = new FakeNetwork(3, 1);
        network.limitMtu(1, 2, 1280);
        network.run(WITHIN);

        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1280: ok");
    }

    @ParameterizedTest
    @CsvSource({"1280, 1400", "1400, 1280", "1280, 600"})
    void laterIcmpErrorsAreFollowed(int first, int then) {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.limitMtu(1, 2, first);
        network.run(LONG);
        network.limitMtu(1, 2, then);
        network.run(RAISE_TIMER);

        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu " + then + ": ok");
        assertThat(network.changes(1, 2)).containsExactly("h2: ok");
    }

    @Test
    void raisedMtuWithoutIcmpIsBlackHole() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.limitMtu(1, 2, 1280);
        network.run(LONG);
        network.blackHole(1, 2, 1400);
        network.run(RAISE_TIMER);

        assertThat(network.verdict(1, 2)).isEqualTo("black hole above 1400 bytes");
    }

    /** With two nodes the limited path is cut, with more nodes another one. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10})
    void limitedPathDoesNotDelayOtherProbes(int nodes) {
        for (int seed = 1; seed <= 5; seed++) {
            FakeNetwork network = FakeNetwork.settled(nodes, seed);
            network.limitMtu(1, 2, 1280);
            network.run(LONG);
            long before = network.prober(1).counts().sent();
            network.run(Duration.ofMinutes(10));
            assertThat(network.prober(1).counts().sent() - before).isLessThan(610);
            assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1280: ok");

            network.cutBoth(1, nodes);
            network.run(WITHIN);
            assertThat(network.path(1, nodes).verdict()).as("seed %d", seed).isEqualTo(PathVerdict.PROTOCOL_4_DROPPED);
            assertThat(network.changes(1, 2)).hasSize(nodes == 2 ? 2 : 1);
        }
    }

    /** ICMP errors may be forged: an MTU of 68 bytes would cripple the path. */
    @Test
    void impossibleMtuInIcmpErrorIsIgnored() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.blackHole(1, 2, 1280);
        network.run(WITHIN);
        runWithForgedErrors(network, Duration.ofMinutes(2));
        assertThat(network.verdict(1, 2)).isEqualTo("black hole above 1280 bytes");
        assertThat(network.path(1, 3)).hasToString("h3 10.42.3.0 rtt 2.0 ms loss 0% mtu 1480: ok");

        network.cutBoth(1, 3);
        runWithForgedErrors(network, WITHIN);
        assertThat(network.path(1, 3).verdict()).isEqualTo(PathVerdict.PROTOCOL_4_DROPPED);
    }

    private static void runWithForgedErrors(FakeNetwork network, Duration time) {
        Duration step = Duration.ofMillis(20);
        for (long end = network.now + time.toNanos(); network.now < end; ) {
            network.run(step);
            network.prober(1).tooBig(FakeNetwork.address(2), 68, network.now);
        }
    }

    @Test
    void blackHoleIsFoundAgainAfterRestart() {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = restarted(seed);
            assertThat(network.routeMtu(1, 2)).isEqualTo(1280);
            network.blackHole(1, 2, 1280);
            network.run(WITHIN);

            assertThat(network.verdict(1, 2)).as("seed %d", seed).isEqualTo("black hole above 1280 bytes");
            assertThat(network.routeMtu(1, 2)).isEqualTo(1280);
            network.repair();
            network.run(RAISE_TIMER);
            assertThat(network.routeMtu(1, 2)).isZero();
        }
    }

    @Test
    void limitedPathStaysOkAfterRestart() {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = restarted(seed);
            network.limitMtu(1, 2, 1280);
            network.run(LONG);

            assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1280: ok");
            assertThat(network.changes(1, 2)).as("seed %d", seed).containsExactly("h2: ok");
        }
    }

    @Test
    void pathToNewNodeIpIsMeasuredAgain() {
        FakeNetwork network = new FakeNetwork(2, 1);
        network.blackHole(1, 2, 1280);
        network.run(LONG);
        assertThat(network.routeMtu(1, 2)).isEqualTo(1280);
        network.repair();
        network.peers(1, t -> Targets.of(t.name(), t.addresses(), true, true, FakeNetwork.nodeIp(3), 1280));
        network.run(Duration.ofMinutes(1));
        assertThat(network.routeMtu(1, 2)).isZero();
    }

    @Test
    void smallerTunnelMtuIsNoBlackHole() {
        FakeNetwork network = FakeNetwork.settled(2, 1);
        network.prober(1).peers(List.of(FakeNetwork.target(2)), 1380, network.now);
        network.run(WITHIN);
        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1380: ok");
        network.prober(1).peers(List.of(FakeNetwork.target(2)), 1480, network.now);
        network.run(WITHIN);
        assertThat(network.path(1, 2)).hasToString("h2 10.42.2.0 rtt 2.0 ms loss 0% mtu 1480: ok");
    }
}
