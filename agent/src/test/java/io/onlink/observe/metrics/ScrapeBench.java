package io.onlink.observe.metrics;

import com.sun.management.ThreadMXBean;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.KernelException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Measures scrapes of an agent with all per-peer series, whose traffic is read from a packet guard in nf_tables.
 *
 * <p>Prints lines of what, when (cold or warm) and a number: milliseconds, KiB of the page, KiB of allocated memory.
 * Arguments: ROUNDS PEERS... Arguments that are no numbers come from the launcher and are ignored. Needs root and its own
 * network namespace, because it writes the packet guard.
 */
public final class ScrapeBench {
    private static final String ACCEPT = "text/plain;version=0.0.4";

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final NftGuard guard;

    private ScrapeBench(NftGuard guard) {
        this.guard = guard;
    }

    public static void main(String[] arguments) throws KernelException {
        int rounds = Integer.parseInt(arguments[0]);
        try (NftGuard guard = NftGuard.open("tunl0")) {
            if (guard.read().standing() != InstalledGuard.Standing.ABSENT) {
                throw new IllegalStateException("an agent's guard stands here; run this by unshare --net");
            }
            for (int i = 1; i < arguments.length && arguments[i].matches("\\d+"); i++) {
                new ScrapeBench(guard).run(rounds, Integer.parseInt(arguments[i]));
            }
            guard.remove();
        }
    }

    private void run(int rounds, int count) throws KernelException {
        List<Peer> peers = Scrapes.peers(
                IntStream.range(0, count).mapToObj(i -> "node-" + i).toArray(String[]::new));
        letIn(peers);
        AgentMetrics metrics = new AgentMetrics("0", "0", count);
        metrics.peers(peers);
        metrics.add(ScrapeBench::paths);
        metrics.add(this::traffic);
        measure(metrics, count, "cold");
        for (int round = 0; round < rounds; round++) {
            measure(metrics, count, "warm");
        }
    }

    private void letIn(List<Peer> peers) throws KernelException {
        List<AllowedSource> pairs = peers.stream()
                .map(peer -> new AllowedSource(peer.nodeIp(), peer.subnets().get(0)))
                .toList();
        guard.apply(new GuardChange.Rewrite(GuardTable.of(pairs, List.of(Prefix.parse("10.42.1.0/24")))));
    }

    private static void paths(Readings to) {
        for (Peer peer : to.peers()) {
            String name = peer.name().text();
            to.set(Metric.PEER_ROUTE_INSTALLED, 1, name);
            to.set(Metric.PEER_UP, 1, name);
            to.set(Metric.PEER_PROBE_LOSS, 0.0123456789, name);
            to.set(Metric.PEER_RTT, 0.001234567, name);
            to.set(Metric.PEER_PATH_MTU, 1480, name);
            to.set(Metric.PEER_VERDICT, 1, name, "ok");
        }
    }

    /** Replaces the zeros of an idle guard by numbers that are as long as those of a busy one. */
    private void traffic(Readings to) throws KernelException {
        Map<Ipv4, GuardCounts.Traffic> counted = guard.counts(true).peers();
        if (counted.size() != to.peers().size()) {
            throw new IllegalStateException("the guard counts " + counted.size() + " peers of "
                    + to.peers().size());
        }
        for (Peer peer : to.peers()) {
            GuardCounts.Traffic traffic = counted.get(peer.nodeIp());
            String name = peer.name().text();
            to.set(Metric.PEER_RECEIVE_BYTES, traffic.receiveBytes() + 123456789012.0, name);
            to.set(Metric.PEER_RECEIVE_PACKETS, traffic.receivePackets() + 123456789.0, name);
            to.set(Metric.PEER_TRANSMIT_BYTES, traffic.transmitBytes() + 123456789012.0, name);
            to.set(Metric.PEER_TRANSMIT_PACKETS, traffic.transmitPackets() + 123456789.0, name);
        }
    }

    private void measure(AgentMetrics metrics, int count, String when) {
        long allocated = threads.getCurrentThreadAllocatedBytes();
        long start = System.nanoTime();
        String page = metrics.scrape(ACCEPT);
        print("scrape-" + count, when, (System.nanoTime() - start) / 1e6);
        print("scrape-allocated-" + count, when, (threads.getCurrentThreadAllocatedBytes() - allocated) / 1024.0);
        print("scrape-bytes-" + count, when, page.length() / 1024.0);
        check(page, count);
    }

    /** Checks that all ten series of each peer are on the page. */
    private static void check(String page, int count) {
        long lines = page.lines().filter(line -> line.contains("{peer=\"")).count();
        if (lines != 10L * count || !page.contains("onlink_peer_verdict{peer=\"node-0\",verdict=\"ok\"} 1")) {
            throw new IllegalStateException(lines + " series of " + count + " peers, or no verdict");
        }
    }

    private static void print(String what, String when, double number) {
        System.out.printf(Locale.ROOT, "%s %s %.2f%n", what, when, number);
    }
}
