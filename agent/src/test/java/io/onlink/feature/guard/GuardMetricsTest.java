package io.onlink.feature.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Scrapes;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class GuardMetricsTest {
    private static final Ipv4 B = Ipv4.parse("172.16.165.244");
    private static final Ipv4 C = Ipv4.parse("172.16.168.113");
    private static final List<Peer> PEERS = List.of(peer("b", B, "10.42.2.0/24"), peer("c", C, "10.42.3.0/24"));

    private final Counting guard = new Counting();
    private final AgentMetrics metrics = new AgentMetrics("0", "0", 2);
    private final PacketGuard packetGuard;

    GuardMetricsTest() throws Exception {
        packetGuard = PacketGuard.choose(
                FreshHost.reader().read(List.of("--subnet", "10.42.1.0/24"), Map.of()),
                List.of(Prefix.parse("10.42.1.0/24")),
                List.of(new GuardBackend("nftables", tunnel -> guard)),
                new History(InstantSource.system()));
        metrics.peers(PEERS);
        metrics.add(packetGuard);
        scraped();
    }

    private static Peer peer(String name, Ipv4 nodeIp, String subnet) {
        return new Peer(new NodeName(name), nodeIp, List.of(Prefix.parse(subnet)));
    }

    /** A guard with given counters, which may be unreadable. */
    private static final class Counting implements Guard {
        private GuardCounts counts = GuardCounts.NONE;
        private long table = 1;
        private boolean broken;

        @Override
        public long tableHandle() {
            return table;
        }

        @Override
        public void probe() {}

        @Override
        public GuardCounts counts(boolean peers) throws KernelException {
            check();
            return peers ? counts : new GuardCounts(counts.dropped(), Map.of());
        }

        @Override
        public Set<DroppedSource> droppedSources() throws KernelException {
            check();
            return Set.of(new DroppedSource(C, B));
        }

        private void check() throws KernelException {
            if (broken) {
                throw new KernelException("cannot read the packet guard: EINTR", "EINTR");
            }
        }

        @Override
        public String backend() {
            return "nftables";
        }

        @Override
        public InstalledGuard read() {
            return InstalledGuard.ABSENT;
        }

        @Override
        public void apply(GuardChange change) {}

        @Override
        public void remove() {}

        @Override
        public void close() {}
    }

    private String scraped() {
        return metrics.scrape("text/plain")
                .lines()
                .filter(line -> line.matches("onlink_peer_(receive|transmit)_packets_total.*"))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void peersWithoutCountersHaveNoSeries() {
        assertThat(scraped()).isEmpty();
        guard.counts = new GuardCounts(Map.of(), Map.of(B, new GuardCounts.Traffic(7, 700, 8, 800)));
        assertThat(scraped()).isEqualTo("""
                onlink_peer_receive_packets_total{peer="b"} 7.0
                onlink_peer_transmit_packets_total{peer="b"} 8.0""");
    }

    @Test
    void countersNeverFallToZero() {
        guard.counts =
                new GuardCounts(Map.of(DropReason.STRANGER, 3L), Map.of(B, new GuardCounts.Traffic(7, 700, 8, 800)));
        String before = scraped();
        assertThat(Scrapes.lines(metrics)).contains("onlink_guard_dropped_packets_total{reason=\"stranger\"} 3.0");
        assertThat(packetGuard.droppedSources()).containsExactly(new DroppedSource(C, B));
        guard.broken = true;
        assertThat(scraped()).isEqualTo(before).isNotEmpty();
        assertThat(Scrapes.lines(metrics)).contains("onlink_guard_dropped_packets_total{reason=\"stranger\"} 3.0");
        assertThat(packetGuard.droppedSources()).isEmpty();
    }

    /** Gives all counters this value, and returns the distinct values of their series. */
    private List<String> totalsAt(long value) {
        GuardCounts.Traffic traffic = new GuardCounts.Traffic(value, value, value, value);
        guard.counts =
                new GuardCounts(Map.of(DropReason.STRANGER, value), Map.of(B, traffic, GuardCounts.DIRECT, traffic));
        return Scrapes.lines(metrics).stream()
                .filter(line -> line.matches(".*_total\\{(reason=.stranger|peer=.b|carrier=.direct).*"))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .distinct()
                .toList();
    }

    @Test
    void savedFirewallNeitherInventsNorLosesTraffic() {
        assertThat(totalsAt(2500)).containsExactly("2500.0");
        for (long saved : List.of(2000L, 900_000L)) {
            guard.table++;
            assertThat(totalsAt(saved)).containsExactly("2500.0");
        }
        assertThat(totalsAt(900_007)).containsExactly("2507.0");
    }

    @Test
    void counterThatFallsInItsTableGoesOn() {
        totalsAt(2500);
        assertThat(totalsAt(10)).containsExactly("2500.0");
        assertThat(totalsAt(15)).containsExactly("2505.0");
    }

    @Test
    void peerThatReturnsStartsAtZero() {
        totalsAt(2500);
        guard.counts = GuardCounts.NONE;
        assertThat(scraped()).isEmpty();
        assertThat(totalsAt(4)).containsExactly("4.0");
    }
}
