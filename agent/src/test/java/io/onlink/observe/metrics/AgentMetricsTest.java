package io.onlink.observe.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.onlink.base.crypto.RejectReason;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.LogLines;
import io.onlink.core.gossip.swim.Counts;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.SuspicionStats;
import io.onlink.core.gossip.transport.GossipCounters;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.LinkCounters;
import io.onlink.observe.GossipMetrics;
import io.onlink.observe.MemberEvents;
import io.onlink.observe.TrafficMetrics;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AgentMetricsTest {
    private static final String TEXT = "text/plain;version=0.0.4";

    private final AgentMetrics metrics = new AgentMetrics("0.9.0", "0123456789ab", 128);

    @Test
    void everySeriesStartsAtZero() throws IOException {
        Scrapes.withEverySeries(metrics);
        String java = Runtime.version().toString();
        assertThat(ours().replace("java=\"" + java + "\"", "java=\"JAVA\"")).isEqualTo(golden());
    }

    @Test
    void nodeInfoHasBothFamilies() {
        metrics.node("a", Ipv4.parse("192.0.2.1"), List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("fd42:1::/64")));
        assertThat(ours()).contains("subnet=\"10.42.1.0/24,fd42:1::/64\"");
    }

    @Test
    void everySeriesHasTypeAndHelp() {
        Scrapes.withEverySeries(metrics);
        String page = ours();
        for (Metric metric : Metric.values()) {
            assertThat(page)
                    .contains("# HELP " + metric.series() + " " + metric.help() + "\n")
                    .contains("# TYPE " + metric.series() + " " + metric.type() + "\n");
        }
        assertThat(page.lines().filter(line -> line.startsWith("# TYPE"))).hasSize(Metric.values().length);
    }

    @Test
    void namesFollowThePrometheusConventions() {
        for (Metric metric : Metric.values()) {
            assertThat(metric.series()).matches("onlink(_[a-z]+)+");
            assertThat(metric.series().endsWith("_total")).isEqualTo(metric.type() == Metric.Type.COUNTER);
            assertThat(metric.help()).doesNotEndWith(".").doesNotContain("|").hasSizeBetween(10, 130);
        }
        assertThat(Metric.TUNNEL_RECEIVE_BYTES.unit()).isEqualTo("bytes");
        assertThat(Metric.RECONCILE_DURATION.unit()).isEqualTo("seconds");
        assertThat(Metric.MEMBERS.unit()).isEmpty();
    }

    @Test
    void tunnelCountersAreReadAtScrapeTime() {
        metrics.add(
                new TrafficMetrics("tunl0", () -> Map.of("tunl0", new LinkCounters(1, 2, 3, 4, 5, 6, 7, 8, 9, 10))));
        assertThat(ours().lines().filter(line -> line.matches("onlink_tunnel_(receive|transmit)_.*_total .*")))
                .containsExactlyInAnyOrder(
                        "onlink_tunnel_receive_packets_total 1.0",
                        "onlink_tunnel_receive_bytes_total 2.0",
                        "onlink_tunnel_receive_errors_total 3.0",
                        "onlink_tunnel_receive_dropped_total 4.0",
                        "onlink_tunnel_transmit_packets_total 5.0",
                        "onlink_tunnel_transmit_bytes_total 6.0",
                        "onlink_tunnel_transmit_errors_total 7.0",
                        "onlink_tunnel_transmit_dropped_total 8.0",
                        "onlink_tunnel_transmit_carrier_errors_total 9.0",
                        "onlink_tunnel_transmit_loops_total 10.0");
    }

    @Test
    void aFailingSourceKeepsItsLastValues() {
        AtomicInteger scrapes = new AtomicInteger();
        metrics.add(to -> {
            int scrape = scrapes.incrementAndGet();
            to.set(Metric.GUARD_REPAIRS, scrape);
            if (scrape == 2) {
                throw new KernelException("tunl0 is gone", "");
            }
            if (scrape == 3 || scrape == 5) {
                throw new IllegalStateException("a bug");
            }
            to.set(Metric.TUNNEL_RECEIVE_BYTES, scrape);
        });
        metrics.add(to -> to.set(Metric.GOSSIP_SESSIONS, scrapes.get()));
        try (LogLines log = new LogLines(AgentMetrics.class)) {
            for (int scrape = 1; scrape <= 3; scrape++) {
                assertThat(ours())
                        .contains("onlink_tunnel_receive_bytes_total 1.0\n")
                        .contains("onlink_guard_repairs_total " + scrape + ".0\n")
                        .contains("onlink_gossip_sessions_total " + scrape + ".0\n");
            }
            assertThat(log.taken()).singleElement().asString().contains("tunl0 is gone");
            assertThat(ours()).contains("onlink_tunnel_receive_bytes_total 4.0\n");
            assertThat(ours()).contains("onlink_tunnel_receive_bytes_total 4.0\n");
            assertThat(log.taken()).singleElement().asString().contains("a bug");
        }
    }

    @Test
    void gossipIsCounted() {
        GossipCounters sockets =
                new GossipCounters(10, 20, 1000, 2000, 4, Map.of(RejectReason.MAC, 3L), Map.of("10.0.0.3", 7L));
        Counts counts = new Counts();
        counts.sent(Message.Kind.PING, 30);
        metrics.add(new GossipMetrics(() -> sockets, () -> new SuspicionStats(5, 6, 1), counts, new MemberEvents()));
        assertThat(ours())
                .contains("onlink_gossip_message_bytes_total{type=\"ping\"} 30.0\n")
                .contains("onlink_gossip_datagrams_total{direction=\"receive\"} 10.0\n")
                .contains("onlink_gossip_datagrams_total{direction=\"transmit\"} 20.0\n")
                .contains("onlink_gossip_bytes_total{direction=\"receive\"} 1000.0\n")
                .contains("onlink_gossip_bytes_total{direction=\"transmit\"} 2000.0\n")
                .contains("onlink_gossip_sessions_total 4.0\n")
                .contains("onlink_gossip_suspicions_total{by=\"own_probe\"} 5.0\n")
                .contains("onlink_gossip_suspicions_total{by=\"others\"} 6.0\n")
                .contains("onlink_gossip_lost_total 1.0\n")
                .contains("onlink_gossip_rejected_total{reason=\"mac\"} 3.0\n")
                .contains("onlink_gossip_rejected_total{reason=\"replay\"} 0.0\n")
                .contains("onlink_gossip_unknown_key_total{address=\"10.0.0.3\"} 7.0\n");
    }

    @Test
    void unknownLabelValuesAreCountedAsOther() {
        metrics.add(to -> {
            to.set(Metric.NETLINK_REQUESTS, Map.of("newroute", 3L, "getqdisc", 2L, "getchain", 1L));
            to.set(Metric.GOSSIP_MESSAGES, Map.of("receive/ping", 4L, "transmit/ping_request", 5L));
            to.set(Metric.GOSSIP_HEALTH_SCORE, 2);
        });
        assertThat(ours())
                .contains("onlink_netlink_requests_total{type=\"newroute\"} 3.0\n")
                .contains("onlink_netlink_requests_total{type=\"other\"} 3.0\n")
                .contains("onlink_gossip_messages_total{direction=\"receive\",type=\"ping\"} 4.0\n")
                .contains("onlink_gossip_messages_total{direction=\"transmit\",type=\"ping_request\"} 5.0\n")
                .contains("onlink_gossip_health_score 2.0\n");
    }

    @Test
    void convergenceAndRoundTripsAreHistograms() {
        metrics.converged("join", 40_000_000);
        metrics.roundTrip(300_000);
        assertThat(ours())
                .contains("onlink_convergence_duration_seconds_bucket{kind=\"join\",le=\"0.01\"} 0\n")
                .contains("onlink_convergence_duration_seconds_bucket{kind=\"join\",le=\"0.05\"} 1\n")
                .contains("onlink_convergence_duration_seconds_count{kind=\"leave\"} 0\n")
                .contains("onlink_gossip_probe_rtt_seconds_bucket{le=\"5.0E-4\"} 1\n");
    }

    @Test
    void theNodeIsShownWithItsSubnets() {
        metrics.node(
                "a", Ipv4.parse("172.16.165.33"), List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("10.42.9.0/24")));
        assertThat(ours())
                .contains("onlink_node_info{node=\"a\",node_ip=\"172.16.165.33\","
                        + "subnet=\"10.42.1.0/24,10.42.9.0/24\"} 1\n");
    }

    @Test
    void overheadIsTwentyBytesAPacket() {
        metrics.add(
                new TrafficMetrics("tunl0", () -> Map.of("tunl0", new LinkCounters(1, 2, 3, 4, 5, 6, 7, 8, 9, 10))));
        assertThat(ours())
                .contains("onlink_tunnel_overhead_bytes_total{direction=\"receive\"} 20.0\n")
                .contains("onlink_tunnel_overhead_bytes_total{direction=\"transmit\"} 100.0\n");
    }

    @Test
    void theFormatFollowsTheAcceptHeader() {
        String openMetrics = "application/openmetrics-text;version=1.0.0";
        assertThat(metrics.contentType(openMetrics)).startsWith("application/openmetrics-text");
        assertThat(metrics.scrape(openMetrics))
                .contains("# TYPE onlink_build info\n")
                .endsWith("# EOF\n");
        assertThat(metrics.contentType("")).startsWith("text/plain; version=0.0.4");
        assertThat(metrics.scrape("")).doesNotContain("# EOF");
    }

    /** The Accept header of Prometheus with native histograms enabled. */
    @Test
    void protobufIsAnsweredWithText() {
        String protobuf =
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6";
        String all =
                protobuf + ",application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.2,*/*;q=0.1";
        assertThat(metrics.contentType(all)).startsWith("application/openmetrics-text");
        assertThat(metrics.scrape(all)).endsWith("# EOF\n");
        assertThat(metrics.contentType(protobuf)).startsWith("text/plain; version=0.0.4");
        assertThat(metrics.scrape(protobuf)).contains("onlink_routes_desired 0.0\n");
    }

    @Test
    void processAndJvmMetricsAreIncluded() {
        assertThat(metrics.scrape(TEXT))
                .contains("\nprocess_resident_memory_bytes ")
                .contains("\nprocess_open_fds ")
                .contains("\njvm_memory_used_bytes{")
                .contains("\njvm_threads_current ");
    }

    @Test
    void theNumberOfSeriesIsBounded() {
        assertThat(ours().lines().filter(line -> !line.startsWith("#"))).hasSizeBetween(150, 320);
    }

    @Test
    void unknownLabelValuesAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> metrics.passed("whim", 1))
                .withMessage("onlink_reconcile_duration_seconds has no trigger 'whim'; "
                        + "it has [event, timer, netlink, startup]");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Readings().set(Metric.TUNNEL_UP, 1, "b"))
                .withMessage("onlink_tunnel_up has 0 labels, not 1");
    }

    @Test
    void theTableHasARowForEachSeries() {
        assertThat(MetricTable.render().lines()).hasSize(Metric.values().length + 2);
        assertThat(MetricTable.render())
                .contains("| `onlink_members` | gauge | `state`: `alive`, `held`, `left` | Other nodes:")
                .contains("| `onlink_build_info` | gauge | `version`; `revision`; `java` | Always 1;");
    }

    private String ours() {
        return Arrays.stream(metrics.scrape(TEXT).split("(?<=\n)", -1))
                .filter(line -> line.startsWith("onlink_") || line.matches("(?s)# (HELP|TYPE) onlink_.*"))
                .collect(Collectors.joining());
    }

    private static String golden() throws IOException {
        try (InputStream in = AgentMetricsTest.class.getResourceAsStream("/metrics.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void theProberIsShownOnlyIfEnabled() {
        assertThat(ours()).doesNotContain("onlink_probe_up");
        AtomicBoolean up = new AtomicBoolean();
        metrics.add(to -> to.set(Metric.PROBE_UP, up.get() ? 1 : 0));
        assertThat(ours()).contains("onlink_probe_up 0.0\n");
        up.set(true);
        assertThat(ours()).contains("onlink_probe_up 1.0\n");
    }
}
