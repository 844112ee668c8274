package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
            ipv6.limitMtu(1, 2, route == 0 ? path6 : Math.min(route, path6));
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
    @CsvSource({"1480, 0", "1400, 1400"})
    void risesWithThatOfIpv4(int path, int route) {
        assertThat(routeMtus(1300, 1300, 20)).containsExactly(1300);
        assertThat(routeMtus(path, path, 11)).containsExactly(route);
    }

    @Test
    void ignoresAResultOfIpv4FromBeforeThePathShrank() {
        ipv4.pause(1);
        assertThat(routeMtus(1300, 1300, 20)).containsExactly(1300);
    }

    /** The intervals are 30, 60, 120 and 240 s, and then five minutes. */
    @Test
    void backsOffIfOnlyIpv6HasTheSmallPath() {
        assertThat(routeMtus(1480, 1300, 30)).filteredOn(mtu -> mtu == 0).hasSizeBetween(1, 9);
    }
}
