package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.guard.rules.GuardCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One prober with 5,000 peers, in virtual time. */
class LargeMeshProbesTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final Prober prober = new Prober(new Random(1), 0);
    private final Set<Ip> broken = new HashSet<>();
    private long now;

    private static Ipv4 address(int peer) {
        return new Ipv4(0x0a400000 + (peer << 8));
    }

    private static Ipv4 nodeIp(int peer) {
        return new Ipv4(0xac140001 + peer);
    }

    @BeforeEach
    void start() {
        prober.peers(
                IntStream.range(0, 5000)
                        .mapToObj(i -> Targets.of(new NodeName("h" + i), List.of(address(i)), true, true, nodeIp(i), 0))
                        .toList(),
                FakeNetwork.MTU,
                0);
        run(30);
    }

    private List<ProbeRequest> run(int seconds) {
        List<ProbeRequest> sent = new ArrayList<>();
        long end = now + seconds * SECOND;
        while (prober.next() < end) {
            now = prober.next();
            for (ProbeRequest probe : prober.tick(now)) {
                sent.add(probe);
                Packet packet = prober.packet(probe);
                if (!broken.contains(probe.to())) {
                    prober.received(probe.to(), new Packet(true, packet.size(), 0, packet.run(), packet.number()), now);
                }
            }
        }
        now = end;
        return sent;
    }

    @Test
    void idlePathsGetOneFullSizeProbeInTenSeconds() {
        assertThat(run(600).stream().collect(Collectors.groupingBy(ProbeRequest::size, Collectors.counting())))
                .isEqualTo(Map.of(Packet.SMALL, 540L, FakeNetwork.MTU, 60L));
    }

    @Test
    void unansweredTrafficGivesAVerdictInSixSecondsAmongThousandsOfBusyPaths() {
        Set<Ipv4> others =
                IntStream.range(0, 4000).mapToObj(LargeMeshProbesTest::nodeIp).collect(Collectors.toSet());
        broken.add(address(4321));

        prober.traffic(new Flows(others, Set.of(nodeIp(4321))), now);
        run(6);

        assertThat(prober.troubled(now))
                .extracting(path -> path.peer() + " " + path.verdict().label())
                .containsExactly("h4321 protocol_4_dropped");
    }

    @Test
    void pathsWithTrafficTakeTurnsAtFullSize() {
        Set<Ipv4> busy = IntStream.range(4000, 4020)
                .mapToObj(LargeMeshProbesTest::nodeIp)
                .collect(Collectors.toSet());
        List<ProbeRequest> sent = new ArrayList<>();
        for (int reading = 0; reading < 5; reading++) {
            prober.traffic(new Flows(busy, Set.of()), now);
            sent.addAll(run(4));
        }

        assertThat(sent.stream()
                        .filter(probe -> probe.size() == FakeNetwork.MTU)
                        .map(ProbeRequest::to))
                .containsAll(IntStream.range(4000, 4020)
                        .mapToObj(LargeMeshProbesTest::address)
                        .toList());
    }

    @Test
    void probesAreNoTraffic() {
        GuardCounts.Traffic before = new GuardCounts.Traffic(10, 0, 10, 0);
        Flows flows = Flows.between(
                Map.of(nodeIp(1), before, nodeIp(2), before, nodeIp(3), before, nodeIp(4), before),
                Map.of(
                        nodeIp(1), new GuardCounts.Traffic(12, 0, 12, 0),
                        nodeIp(2), new GuardCounts.Traffic(11, 0, 13, 0),
                        nodeIp(3), new GuardCounts.Traffic(10, 0, 11, 0),
                        nodeIp(4), GuardCounts.Traffic.NONE),
                Map.of(nodeIp(1), 2, nodeIp(2), 2));

        assertThat(flows).isEqualTo(new Flows(Set.of(nodeIp(2)), Set.of(nodeIp(3))));
    }
}
