package io.onlink.observe.metrics;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.observe.TrafficMetrics;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Sample metrics and their pages. */
public final class Scrapes {
    private Scrapes() {}

    public static List<Peer> peers(String... names) {
        return IntStream.range(0, names.length)
                .mapToObj(i -> new Peer(
                        new NodeName(names[i]),
                        new Ipv4(0x0a000001 + i),
                        List.of(new Prefix(new Ipv4(0x64000000 + (i << 8)), 24))))
                .toList();
    }

    /** The agent's own samples. */
    public static List<String> lines(AgentMetrics metrics) {
        return metrics.scrape("")
                .lines()
                .filter(line -> line.startsWith("onlink_"))
                .toList();
    }

    /** The samples of an agent with this source and these peers. */
    public static List<String> lines(Source source, String... peers) {
        AgentMetrics metrics = new AgentMetrics("0", "0", 128);
        metrics.peers(peers(peers));
        metrics.add(source);
        return lines(metrics);
    }

    /** Adds a series to every metric that does not always have one. */
    static AgentMetrics withEverySeries(AgentMetrics metrics) {
        metrics.peers(peers("b"));
        metrics.add(new TrafficMetrics("tunl0", Map::of));
        metrics.add(to -> {
            to.set(Metric.NODE_INFO, 1, "a", "172.16.165.33", "10.42.1.0/24");
            to.set(Metric.MEMBERSHIP_VIEW_INFO, 1, "0000000000000000");
            to.set(Metric.GOSSIP_UNKNOWN_KEY, 0, "10.0.0.3");
            to.set(Metric.ACCESS_ACTIVE, 1, "enforce");
            to.set(Metric.ACCESS_RULE_HOSTS, 0, "web-*:all");
            to.set(Metric.SERVICE_INSTANCES, 0, "db");
            to.set(Metric.GOSSIP_KEY_INFO, 1, "0", "3eb1bd43");
            to.set(Metric.PROBE_UP, 0);
            to.set(Metric.PROBLEMS, 1, "dns");
            to.set(Metric.HOST_GONE, 1, "c");
            to.set(Metric.HOST_WITHOUT_SUBNET, 1, "d");
            to.set(Metric.SEEDS_ALIVE, 2);
            to.set(Metric.GOSSIP_RETIRED_KEY, 1, "10.0.0.4");
            to.set(Metric.POOL_SIZE, 256, "subnets", "10.42.0.0/16");
            to.set(Metric.POOL_FREE, 254, "subnets", "10.42.0.0/16");
            to.set(Metric.ACCESS_DENIALS, 1, "b:tcp/22");
            to.set(Metric.SHARED_SETTING, 0, "mode");
            to.set(Metric.DEFAULT_SETTING, 0, "udp");
            to.set(Metric.SERVICE_DRAINED, 1, "cache");
            to.set(Metric.SERVICE_LOST, 1, "web", "c");
            to.set(Metric.DNS_LOOKUPS, 0, "ok");
            to.set(Metric.DNS_LOOKUPS, 0, "error");
            for (Metric metric : Metric.values()) {
                if (metric.labels().contains(Label.peer())) {
                    to.set(
                            metric,
                            0,
                            metric.labelNames().stream()
                                    .map(name -> name.equals("peer") ? "b" : name)
                                    .toArray(String[]::new));
                }
            }
        });
        return metrics;
    }
}
