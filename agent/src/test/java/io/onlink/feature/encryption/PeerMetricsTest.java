package io.onlink.feature.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.feature.path.PathMetrics;
import io.onlink.feature.path.probe.Prober;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Readings;
import io.onlink.observe.metrics.Scrapes;
import io.onlink.observe.metrics.Source;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The metrics of probes and of encryption. */
class PeerMetricsTest {
    private static PathStatus path(int node, PathVerdict verdict) {
        Ipv4 address = Ipv4.parse("10.42." + node + ".0");
        return new PathStatus(
                new NodeName("h" + node),
                address,
                verdict,
                "",
                verdict == PathVerdict.OK,
                1_500_000,
                0.25,
                1480,
                "ipip");
    }

    private static void twoPaths(Readings to) {
        PathMetrics.measure(path(2, PathVerdict.OK), to);
        PathMetrics.measure(path(3, PathVerdict.ONE_WAY), to);
        PathMetrics.measure(new Prober.Counts(3, 2, 1), to);
    }

    @Test
    void pathsShowOnlyTheirCurrentVerdict() {
        List<String> lines = Scrapes.lines(PeerMetricsTest::twoPaths, "h2", "h3");
        assertThat(lines)
                .contains(
                        "onlink_peer_up{peer=\"h2\"} 1.0",
                        "onlink_peer_up{peer=\"h3\"} 0.0",
                        "onlink_peer_rtt_seconds{peer=\"h2\"} 0.0015",
                        "onlink_peer_probe_loss_ratio{peer=\"h2\"} 0.25",
                        "onlink_peer_path_mtu_bytes{peer=\"h2\"} 1480.0",
                        "onlink_peer_verdict{peer=\"h2\",verdict=\"ok\"} 1.0",
                        "onlink_peer_verdict{peer=\"h3\",verdict=\"one_way\"} 1.0",
                        "onlink_probe_sent_total 3.0",
                        "onlink_probe_answered_total 2.0",
                        "onlink_probe_served_total 1.0");
        assertThat(lines)
                .filteredOn(line -> line.startsWith("onlink_peer_verdict{"))
                .hasSize(2);
    }

    @Test
    void anUnprobedPeerIsNeitherUpNorDown() {
        assertThat(Scrapes.lines(to -> PathMetrics.measure(path(2, PathVerdict.NOT_PROBED), to), "h2"))
                .contains("onlink_peer_verdict{peer=\"h2\",verdict=\"not_probed\"} 1.0")
                .noneMatch(line -> line.startsWith("onlink_peer_up{"));
    }

    @Test
    void verdictsAreCountedForAnyNumberOfPeers() {
        AgentMetrics metrics = new AgentMetrics("0", "0", 1);
        metrics.peers(Scrapes.peers("h2", "h3"));
        metrics.add(PeerMetricsTest::twoPaths);
        assertThat(Scrapes.lines(metrics))
                .contains(
                        "onlink_peer_series_limited 1.0",
                        "onlink_paths{verdict=\"ok\"} 1.0",
                        "onlink_paths{verdict=\"one_way\"} 1.0",
                        "onlink_paths{verdict=\"black_hole\"} 0.0")
                .filteredOn(line -> line.startsWith("onlink_peer_verdict{"))
                .as("the limit also bounds the peers with a fault")
                .hasSize(1);
    }

    @Test
    void encryptionIsShownByPeerAndInTotal() {
        Source pairs = to -> {
            Encryption.measure(
                    new NodeName("b"),
                    new PairStatus(PairStatus.Kind.ENCRYPTED, "", 60, true, PairStatus.Keys.TRANSPORT),
                    to);
            Encryption.measure(new NodeName("c"), PairStatus.NOT_ASKED, to);
        };
        assertThat(Scrapes.lines(pairs, "b", "c"))
                .contains(
                        "onlink_peer_encryption{peer=\"b\",state=\"encrypted\"} 1.0",
                        "onlink_peer_encrypted_since_timestamp_seconds{peer=\"b\"} 60.0",
                        "onlink_encryption_peers{state=\"off\"} 1.0")
                .noneMatch(line -> line.startsWith("onlink_peer_encryption{peer=\"c\""));
    }
}
