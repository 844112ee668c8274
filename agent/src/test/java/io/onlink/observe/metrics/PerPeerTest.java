package io.onlink.observe.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PerPeerTest {
    private static AgentMetrics metrics(int limit) {
        AgentMetrics metrics = new AgentMetrics("0.9.0", "0", limit);
        metrics.add(to -> to.peers()
                .forEach(peer ->
                        to.set(Metric.PEER_ROUTE_INSTALLED, 1, peer.name().text())));
        return metrics;
    }

    private static List<String> shown(AgentMetrics metrics, String... peers) {
        metrics.peers(Scrapes.peers(peers));
        return Scrapes.lines(metrics).stream()
                .filter(line -> line.startsWith("onlink_peer_"))
                .toList();
    }

    private static String[] peers(int count) {
        return IntStream.range(0, count).mapToObj(i -> "p" + i).toArray(String[]::new);
    }

    @Test
    void eachPeerHasItsOwnSeries() {
        assertThat(shown(metrics(2), "b", "c"))
                .containsExactly(
                        "onlink_peer_route_installed{peer=\"b\"} 1.0",
                        "onlink_peer_route_installed{peer=\"c\"} 1.0",
                        "onlink_peer_series_limited 0.0");
    }

    @Test
    void seriesEndWithTheirPeer() {
        AgentMetrics metrics = metrics(2);
        metrics.add(to -> to.set(Metric.PEER_UP, 1, "c"));
        assertThat(shown(metrics, "b", "c")).contains("onlink_peer_up{peer=\"c\"} 1.0");
        assertThat(shown(metrics, "b"))
                .containsExactly("onlink_peer_route_installed{peer=\"b\"} 1.0", "onlink_peer_series_limited 0.0");
    }

    @Test
    void aboveTheLimitNoPeerHasSeries() {
        AtomicInteger asked = new AtomicInteger();
        AgentMetrics metrics = metrics(128);
        metrics.add(to -> asked.addAndGet(to.perPeer() ? 1 : 0));
        metrics.add(to -> to.set(Metric.PEER_ROUTE_INSTALLED, 1, "p0"));
        assertThat(shown(metrics, peers(128))).hasSize(129).contains("onlink_peer_series_limited 0.0");
        assertThat(shown(metrics, peers(129))).containsExactly("onlink_peer_series_limited 1.0");
        assertThat(asked).hasValue(1);
        assertThat(shown(metrics, peers(127))).hasSize(128);
    }

    @Test
    void aLimitOfZeroMeansNoSeries() {
        assertThat(shown(metrics(0), "b")).containsExactly("onlink_peer_series_limited 1.0");
        assertThat(shown(metrics(1000), peers(1000))).hasSize(1001);
    }

    @Test
    void aFailingSourceForgetsFormerPeers() {
        AgentMetrics metrics = new AgentMetrics("0", "0", 2);
        metrics.add(to -> {
            if (to.peers().size() == 1) {
                throw new KernelException("no counters", "");
            }
            to.set(Metric.PEER_UP, Map.of("b", 1, "c", 1));
        });
        assertThat(shown(metrics, "b", "c")).hasSize(3);
        assertThat(shown(metrics, "b"))
                .containsExactly("onlink_peer_series_limited 0.0", "onlink_peer_up{peer=\"b\"} 1.0");
    }

    @ParameterizedTest
    @CsvSource({"128, 10", "0, 0"})
    void aboveTheLimitTheWorstPeersKeepTheirSeries(int limit, int expected) {
        AgentMetrics metrics = metrics(limit);
        metrics.add(to -> {
            for (int i = 0; i < 500; i++) {
                if (to.shows("p" + i, i >= 480)) {
                    to.set(Metric.PEER_UP, 0, "p" + i);
                }
            }
        });

        assertThat(shown(metrics, peers(500)))
                .filteredOn(line -> line.startsWith("onlink_peer_up"))
                .hasSize(expected)
                .allMatch(line -> line.contains("p48"));
    }
}
