package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The MTU of an IPv6 route, whose tunnel refuses larger probes. Each family has its own network from h1 to h2. */
class Ipv6MtuTest {
    private static final Duration STEP = Duration.ofMillis(250);

    private final FakeNetwork ipv4 = FakeNetwork.settled(2, 1);
    private final FakeNetwork ipv6 = FakeNetwork.settled(2, 2);

    /** Returns the values that the MTU of the IPv6 route takes while the paths carry that many bytes. */
    private List<Integer> routeMtus(int path4, int path6, int minutes) {
        ipv6.prober(1).learnFrom(ipv4.prober(1));
        ipv4.limitMtu(1, 2, path4);
        List<Integer> values = new ArrayList<>();
        int route = ipv6.routeMtu(1, 2);
        for (long i = Duration.ofMinutes(minutes).dividedBy(STEP); i > 0; i--) {
            ipv6.limitMtu(1, 2, route <= 0 ? path6 : Math.min(route, path6));
            ipv4.run(STEP);
            ipv6.run(STEP);
            if (ipv6.routeMtu(1, 2) != route) {
                route = ipv6.routeMtu(1, 2);
                values.add(route);
            }
        }
        return values;
    }

    @ParameterizedTest
    @CsvSource({"20, 1480, 0", "24, 1400, 1396"})
    void risesWithThatOfIpv4(int overhead, int path, int route) {
        ipv6.peers(1, target -> Targets.withOverhead(target, overhead));
        assertThat(routeMtus(1300, 1300, 20)).endsWith(1300);
        assertThat(routeMtus(path, path + 20 - overhead, 6)).containsExactly(route);
        assertThat(ipv6.verdict(1, 2)).isEqualTo("ok");
    }

    @Test
    void refusalByTheFormerRouteDoesNotUndoTheRaise() {
        routeMtus(1300, 1300, 1);
        ipv6.peers(1, t -> Targets.of(t.name(), t.addresses(), true, true, t.endpoint(), 1300));
        ipv4.repair();
        for (int i = 0; i < 120; i++) {
            ipv4.run(Duration.ofSeconds(1));
            ipv6.run(Duration.ofSeconds(1));
        }
        assertThat(ipv6.routeMtu(1, 2)).isZero();
    }

    @Test
    void lowerMtuCausesAProbeOfIpv4() {
        ipv6.prober(1).learnFrom(ipv4.prober(1));
        ipv4.limitMtu(1, 2, 1300);
        ipv6.prober(1).traffic(new Flows(Set.of(), Set.of(FakeNetwork.nodeIp(2))), ipv6.now);
        ipv6.limitMtu(1, 2, 1300);
        for (int i = 0; i < 2; i++) {
            ipv6.run(STEP);
            ipv4.run(STEP);
        }
        assertThat(ipv4.routeMtu(1, 2)).isEqualTo(1300);
    }

    @Test
    void lowerMtuOfIpv4CausesAProbe() {
        FakeNetwork many4 = FakeNetwork.settled(8, 1);
        FakeNetwork many6 = FakeNetwork.settled(8, 2);
        many6.prober(1).learnFrom(many4.prober(1));
        Set<Ipv4> all =
                IntStream.rangeClosed(2, 8).mapToObj(FakeNetwork::nodeIp).collect(Collectors.toSet());
        for (int peer = 2; peer <= 8; peer++) {
            many4.limitMtu(1, peer, 1300);
            many6.limitMtu(1, peer, 1300);
        }
        for (int second = 0; second < 40; second++) {
            many4.prober(1).traffic(new Flows(all, Set.of()), many4.now);
            many4.run(Duration.ofSeconds(1));
            many6.run(Duration.ofSeconds(1));
        }
        assertThat(IntStream.rangeClosed(2, 8).map(peer -> many6.routeMtu(1, peer)))
                .containsOnly(1300);
    }

    @Test
    void staysIfOnlyIpv6HasTheSmallPath() {
        assertThat(routeMtus(1480, 1300, 20)).containsExactly(1300);
    }

    @Test
    void triesOnceIfOnlyThePathOfIpv4Grows() {
        routeMtus(1300, 1300, 1);
        assertThat(routeMtus(1480, 1300, 20)).containsExactly(0, 1300);
    }

    @Test
    void ignoresAnIpv4PathToAnotherAddress() {
        ipv6.peers(1, t -> Targets.of(t.name(), t.addresses(), true, true, FakeNetwork.nodeIp(9), 0));
        routeMtus(1300, 1300, 1);
        assertThat(routeMtus(1480, 1300, 6)).isEmpty();
    }
}
