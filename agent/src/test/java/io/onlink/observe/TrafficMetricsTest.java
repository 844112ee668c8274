package io.onlink.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.LinkCounters;
import io.onlink.linux.model.Table;
import io.onlink.linux.model.Via;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Scrapes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrafficMetricsTest {
    private static final List<Peer> PEERS = Scrapes.peers("b", "c");
    private static final Device LINK =
            new Device("ol-u-b", "ipip", Ipv4.ANY, PEERS.get(0).nodeIp(), 0, 5117, OuterHeader.DEFAULT);
    private static final Way IPIP = Way.of(new SharedIpip(), Ipv4.ANY, Via.TUNNEL);
    private static final Way UDP = Way.through(new Named("udp", 28), LINK);
    private static final Way DIRECT = Way.of(new Named("direct", 0), Ipv4.ANY, Via.gateway("eth0", Ipv4.ANY));
    private static final List<Change> CREATE = List.of(new Change.WriteDevice(LINK, false));
    private static final List<Change> DELETE = List.of(new Change.DeleteLink(LINK.name()));

    private final Map<String, LinkCounters> links = new HashMap<>(Map.of("tunl0", counters(1000, 1000)));
    private final AgentMetrics metrics = new AgentMetrics("0", "0", 0);
    private final TrafficMetrics traffic;
    private final Kernel kernel;
    private int reads;
    private boolean unreadable;

    private record Named(String name, int overhead) implements Carrier {
        @Override
        public Format format() {
            return new Format(9, name, overhead, Set.of(), Optional.empty());
        }

        @Override
        public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
            return Optional.empty();
        }
    }

    /** Creates and deletes the link, with its counters. */
    private final class OneLink implements Kernel {
        @Override
        public Dump dump() throws KernelException {
            return new FakeKernel("172.16.165.33/24", true).dump();
        }

        @Override
        public List<Failure> apply(List<Change> changes) {
            if (changes.equals(CREATE)) {
                links.put(LINK.name(), LinkCounters.ZERO);
            } else if (changes.equals(DELETE)) {
                links.remove(LINK.name());
            }
            return List.of();
        }

        @Override
        public void close() {}
    }

    TrafficMetricsTest() {
        traffic = new TrafficMetrics("tunl0", this::read);
        kernel = traffic.watching(new OneLink());
        metrics.add(traffic);
    }

    private Map<String, LinkCounters> read() throws KernelException {
        reads++;
        if (unreadable) {
            throw new KernelException("/proc is gone", "EIO");
        }
        return Map.copyOf(links);
    }

    /** Packets of 100 bytes. */
    private static LinkCounters counters(long received, long sent) {
        return new LinkCounters(received, 100 * received, 0, 0, sent, 100 * sent, 0, 0, 0, 0);
    }

    private static Hop hop(int peer, Way... ways) {
        return new Hop(PEERS.get(peer), ways[0], List.of(ways), false, 1480);
    }

    private void pass(List<Change> changes, Hop... hops) throws KernelException {
        List<Failure> failures = kernel.apply(changes);
        ReconcileResult result = new ReconcileResult(
                PeerView.EMPTY, Plan.EMPTY, kernel.dump(), Table.EMPTY, changes, failures, true, List.of(hops), 1480);
        traffic.update(
                Reports.of("event", 1, result, Status.STARTING, new PassReport.Members(0, 0, 0, 0), false, List.of()));
    }

    private List<String> shown() {
        return Scrapes.lines(metrics).stream()
                .filter(line -> line.startsWith("onlink_carrier_") && !line.endsWith(" 0.0"))
                .map(line -> line.replaceAll("onlink_carrier_|_total|\\w+=|\"", ""))
                .toList();
    }

    @Test
    void eachCarrierCountsItsOwnTraffic() throws KernelException {
        pass(CREATE, hop(0, UDP, IPIP), hop(1, IPIP));
        links.put("tunl0", counters(1001, 1002));
        links.put("ol-u-b", counters(3, 4));
        assertThat(shown())
                .containsExactly(
                        "bytes{ipip,receive} 100.0",
                        "bytes{ipip,transmit} 200.0",
                        "bytes{udp,receive} 300.0",
                        "bytes{udp,transmit} 400.0",
                        "overhead_bytes{ipip,receive} 20.0",
                        "overhead_bytes{ipip,transmit} 40.0",
                        "overhead_bytes{udp,receive} 84.0",
                        "overhead_bytes{udp,transmit} 112.0",
                        "packets{ipip,receive} 1.0",
                        "packets{ipip,transmit} 2.0",
                        "packets{udp,receive} 3.0",
                        "packets{udp,transmit} 4.0",
                        "peers{ipip} 1.0",
                        "peers{udp} 1.0")
                .isEqualTo(shown());
    }

    @Test
    void aLinkBetweenTwoScrapesIsCounted() throws KernelException {
        assertThat(shown()).isEmpty();
        pass(CREATE, hop(0, UDP, IPIP));
        links.put("ol-u-b", counters(3, 4));
        pass(List.of(), hop(0, IPIP));
        // The peer still sends through the unused link.
        links.put("ol-u-b", counters(7, 4));
        pass(DELETE, hop(0, IPIP));
        assertThat(shown())
                .contains("packets{udp,receive} 7.0", "packets{udp,transmit} 4.0")
                .doesNotContain("peers{udp} 1.0");
    }

    @Test
    void aLinkThatReturnsCountsOn() throws KernelException {
        pass(CREATE, hop(0, UDP));
        links.put("ol-u-b", counters(3, 3));
        pass(DELETE, hop(0, IPIP));
        pass(CREATE, hop(0, UDP));
        links.put("ol-u-b", counters(5, 5));
        assertThat(shown()).contains("packets{udp,receive} 8.0");
        // Another program replaces the link.
        links.put("ol-u-b", counters(1, 6));
        assertThat(shown()).contains("packets{udp,receive} 9.0", "packets{udp,transmit} 14.0");
    }

    @Test
    void directRoutesHavePeersButNoTraffic() throws KernelException {
        pass(List.of(), hop(0, DIRECT, IPIP), hop(1, DIRECT, IPIP));
        links.put("eth0", counters(5, 5));
        assertThat(shown()).containsExactly("peers{direct} 2.0");
    }

    @Test
    void bothFamiliesOnOneCarrierCountOnce() throws KernelException {
        pass(CREATE, hop(0, UDP), hop(0, UDP));
        links.put("ol-u-b", counters(3, 0));
        assertThat(shown()).contains("peers{udp} 1.0", "packets{udp,receive} 3.0");
    }

    @Test
    void anIdlePassReadsNoCounters() throws KernelException {
        pass(CREATE, hop(0, UDP));
        int before = reads;
        pass(List.of(), hop(0, UDP));
        assertThat(reads).isEqualTo(before);
    }

    @Test
    void unreadableCountersStopNoPass() throws KernelException {
        pass(CREATE, hop(0, UDP));
        links.put("ol-u-b", counters(3, 4));
        assertThat(shown()).contains("packets{udp,receive} 3.0");
        unreadable = true;
        pass(DELETE, hop(0, IPIP));
        assertThat(links).doesNotContainKey("ol-u-b");
        assertThat(shown()).contains("packets{udp,receive} 3.0", "peers{ipip} 1.0");
    }
}
