package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.feature.guard.rules.DroppedSource;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Why no packet passes, as both ends of the path report it. */
class OutageTest {
    private static final NodeName H2 = new NodeName("h2");
    private static final Duration WITHIN = Duration.ofSeconds(15);
    private static final String BLOCKED =
            "the agents can talk, but no tunnel packet arrives; the tunnel needs IP protocol 4 (IPIP)";
    private static final String ONLY_IN = "one way only: its packets arrive here, but ours do not reach it";
    private static final String ONLY_OUT = "one way only: our packets reach it, but its packets do not arrive here";
    private static final String NO_AGENT = "not measured: packets pass, but no agent there answers probes";

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10})
    void bothEndsReportTheBlockedDirection(int nodes) {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = FakeNetwork.settled(nodes, seed);
            network.run(Duration.ofMillis(137L * seed));
            network.cut(1, 2);
            network.run(WITHIN);

            assertThat(network.verdict(1, 2)).as("seed %d", seed).isEqualTo(ONLY_IN);
            assertThat(network.verdict(2, 1)).as("seed %d", seed).isEqualTo(ONLY_OUT);
            assertThat(network.changes(2, 1)).as("seed %d", seed).containsExactly("h1: ok", "h1: " + ONLY_OUT);
        }
    }

    /** In a large mesh a silent peer is probed rarely. */
    @ParameterizedTest
    @ValueSource(ints = {20, 60})
    void largeMeshReportsTheBlockedDirection(int nodes) {
        FakeNetwork network = FakeNetwork.settled(nodes, 1);
        for (int peer = 2; peer <= nodes; peer++) {
            network.cut(peer, 1);
        }
        network.run(Duration.ofMinutes(40));

        for (int peer = 2; peer <= nodes; peer++) {
            List<String> changes = network.changes(peer, 1);
            assertThat(changes.subList(1, changes.size()))
                    .as("h%d", peer)
                    .endsWith("h1: " + ONLY_IN)
                    .hasSizeLessThanOrEqualTo(2);
            assertThat(network.changes(1, peer)).containsExactly("h" + peer + ": ok", "h" + peer + ": " + ONLY_OUT);
        }
    }

    /** While the agent is down, its host answers probes with "port unreachable". */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10})
    void blockedDirectionIsReportedAfterAgentRestart(int nodes) {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = FakeNetwork.settled(nodes, seed);
            network.stopAgent(2);
            network.run(WITHIN);
            network.cut(2, 1);
            network.startAgent(2);
            network.run(WITHIN);

            assertThat(network.changes(1, 2))
                    .as("seed %d", seed)
                    .containsExactly("h2: ok", "h2: " + NO_AGENT, "h2: " + ONLY_OUT);
        }
    }

    @Test
    void pathWithTrafficFailsInTwoSecondsAndGetsItsVerdictLater() {
        FakeNetwork network = FakeNetwork.settled(10, 1);
        IntStream.rangeClosed(2, 8).forEach(peer -> {
            network.traffic(1, peer);
            network.cutBoth(1, peer);
        });
        network.run(Duration.ofSeconds(2));
        assertThat(network.prober(1).failureChanges()).hasSize(7);
        assertThat(network.prober(1).inUse(H2)).isEqualTo(Trial.FAILS);
        assertThat(network.verdict(1, 2)).isEqualTo("ok");
        network.run(Duration.ofSeconds(4));
        assertThat(network.verdict(1, 2)).isEqualTo(BLOCKED);
    }

    /** A frozen agent answers no probe either. The link for UDP could then cut off its workloads. */
    @Test
    void pathIsBlockedEarlyOnlyIfThePeerReportsItToo() {
        FakeNetwork network = FakeNetwork.settled(10, 1);
        network.traffic(1, 2);
        network.cutBoth(1, 2);
        network.run(Duration.ofSeconds(2));
        assertThat(network.prober(1).isBlocked(H2, network.now)).isFalse();

        network.prober(2).failsThere(new NodeName("h1"), network.now);
        network.run(Duration.ofMillis(1400));
        assertThat(network.prober(2).isBlocked(new NodeName("h1"), network.now)).isTrue();
    }

    @Test
    void falseReportOfThePeerChangesNothing() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.prober(1).failsThere(H2, network.now);
        assertThat(network.prober(1).isBlocked(H2, network.now)).isFalse();
        network.run(WITHIN);
        assertThat(network.prober(1).failureChanges()).isEmpty();
    }

    @Test
    void suddenDelayIsNoFailure() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.traffic(1, 2);
        network.delay(Duration.ofMillis(500));
        network.run(FakeNetwork.SETTLED);
        assertThat(network.prober(1).failureChanges()).isEmpty();
    }

    @Test
    void secondBlockedDirectionIsNoticed() {
        FakeNetwork network = FakeNetwork.settled(100, 1);
        network.cut(1, 2);
        network.run(Duration.ofMinutes(10));
        assertThat(network.verdict(1, 2)).isEqualTo(ONLY_IN);
        network.cut(2, 1);
        network.run(Duration.ofSeconds(40));
        assertThat(network.verdict(1, 2)).isEqualTo(BLOCKED);
    }

    /** A node whose probes arrive but who gets no replies cannot know that. The peer tells it by gossip. */
    @Test
    void gossipMessagesEndWithTheProbes() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        assertThat(network.gossipMessages).isZero();
        network.cut(1, 2);
        network.run(WITHIN);
        assertThat(network.gossipMessages).isBetween(1L, 15L);

        network.cut(2, 1);
        network.run(Duration.ofSeconds(75));
        assertThat(network.verdict(1, 2)).isEqualTo(BLOCKED);
        assertThat(network.verdict(2, 1)).isEqualTo(BLOCKED);
        long before = network.gossipMessages;
        network.repair();
        network.run(FakeNetwork.SETTLED);
        assertThat(network.verdict(1, 2)).isEqualTo("ok");
        assertThat(network.verdict(2, 1)).isEqualTo("ok");
        assertThat(network.gossipMessages).isLessThanOrEqualTo(before + 1);
    }

    @Test
    void withoutGossipOnlyOneEndKnowsTheDirection() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.gossipFails();
        network.cut(1, 2);
        network.run(WITHIN);

        assertThat(network.verdict(1, 2)).isEqualTo(ONLY_IN);
        assertThat(network.verdict(2, 1)).isEqualTo(BLOCKED);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10})
    void packetGuardDropsAreReportedOnBothEnds(int nodes) {
        for (int seed = 1; seed <= 20; seed++) {
            FakeNetwork network = FakeNetwork.settled(nodes, seed);
            network.run(Duration.ofMillis(137L * seed));
            network.changeSource(1, 2, "172.31.7.99");
            network.run(WITHIN);

            assertThat(network.verdict(2, 1))
                    .as("seed %d", seed)
                    .isEqualTo("guard drops: its packets come from 172.31.7.99, not from its node IP 172.31.7.1");
            assertThat(network.path(2, 1).verdict()).isEqualTo(PathVerdict.GUARD_DROPS);
            assertThat(network.verdict(1, 2))
                    .as("seed %d", seed)
                    .isEqualTo("guard drops: the peer's packet guard drops our packets; run 'onlink paths' there");
            network.repair();
            network.run(WITHIN);
            assertThat(network.verdict(1, 2)).isEqualTo("ok");
            assertThat(network.verdict(2, 1)).isEqualTo("ok");
            network.cutBoth(1, 2);
            network.run(WITHIN);
            assertThat(network.verdict(2, 1)).isEqualTo(BLOCKED);
            assertThat(network.verdict(1, 2)).isEqualTo(BLOCKED);
        }
    }

    @Test
    void wrongInnerSourceConcernsItsPeerOnly() {
        FakeNetwork network = FakeNetwork.settled(3, 1);
        network.cut(2, 1);
        network.run(WITHIN);
        Ipv4 inner = Ipv4.parse("10.99.0.1");
        network.prober(1).dropped(List.of(new DroppedSource(FakeNetwork.nodeIp(3), inner)), network.now);
        assertThat(network.path(1, 2).verdict()).isEqualTo(PathVerdict.ONE_WAY);
        network.prober(1).dropped(List.of(new DroppedSource(FakeNetwork.nodeIp(2), inner)), network.now);
        assertThat(network.verdict(1, 2))
                .isEqualTo("guard drops: its packets have the inner source 10.99.0.1, which is in none of its subnets");
    }

    @Test
    void droppedIpv4PacketExplainsNoIpv6Path() {
        Prober prober = new Prober(new Random(1), 0);
        Ip address = Prefix.parse("fd42:0:0:2::/64").tunnelAddress();
        prober.peers(List.of(Targets.of(H2, List.of(address), true, true, FakeNetwork.nodeIp(2), 0)), 1480, 0);
        long end = WITHIN.toNanos();
        for (long now = 0; now < end; now += end / 1000) {
            prober.tick(now);
        }

        prober.dropped(List.of(new DroppedSource(FakeNetwork.nodeIp(2), FakeNetwork.address(2))), end);

        assertThat(prober.paths(end)).map(PathStatus::verdict).containsExactly(PathVerdict.PROTOCOL_4_DROPPED);
    }

    @Test
    void dropBeforeThePeerWasKnownExplainsNothing() {
        FakeNetwork network = FakeNetwork.settled(2, 1);
        network.cutBoth(1, 2);
        network.run(WITHIN);
        network.prober(1)
                .dropped(List.of(new DroppedSource(FakeNetwork.nodeIp(2), FakeNetwork.address(2))), network.now);
        assertThat(network.path(1, 2).verdict()).isEqualTo(PathVerdict.PROTOCOL_4_DROPPED);
    }
}
