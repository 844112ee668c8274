package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** These tests show how real agents treat invalid advertisements of peers, and routes of other programs. */
@Tag("netns")
@Timeout(600)
class ForeignIT {
    @TempDir
    private Path work;

    private Netns net;

    private void hosts(int count) {
        net = new Netns(count, work);
    }

    @AfterEach
    void removeHosts() {
        net.close();
    }

    private void awaitMetric(int host, String line) {
        await().atMost(Netns.SOON)
                .pollInterval(200, TimeUnit.MILLISECONDS)
                .untilAsserted(() -> assertThat(net.metrics(host)).contains("\n" + line + "\n"));
    }

    @Test
    void invalidClaimsGetNoRoute() throws Exception {
        hosts(5);
        net.environment("ONLINK_OVERLAY_CIDR", "10.0.0.0/8,172.16.0.0/12");
        net.agent(1);
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        String[] lies = {
            "0.0.0.0/0",
            "10.42.1.128/25",
            "10.42.2.0/25",
            "10.42.3.0/24",
            "11.0.0.0/8",
            "172.16.0.0/12",
            "172.31.7.0/25"
        };
        net.start(3, Liar.command(net.key(), "172.31.7.3", "liar", "172.31.7.3", lies));
        net.start(4, Liar.command(net.key(), "172.31.7.4", "h1", "172.31.7.4", "10.42.4.0/24"));
        net.start(5, Liar.command(net.key(), "172.31.7.5", "thief", "172.31.7.1", "10.42.5.0/24"));

        net.awaitRoutes(1, net.routesTo(2, 3));
        net.awaitRoutes(2, net.routesTo(1, 3));
        String overlay = " is not inside [10.0.0.0/8, 172.16.0.0/12]";
        net.awaitLog(1, "WARN  claim of liar refused: 0.0.0.0/0" + overlay + ", and 1 more (outside_overlay)");
        net.awaitLog(1, "WARN  claim of liar refused: 10.42.1.128/25 overlaps 10.42.1.0/24, which h1 claimed first");
        net.awaitLog(1, "WARN  claim of liar refused: 10.42.2.0/25 overlaps 10.42.2.0/24, which h2 claimed first");
        net.awaitLog(1, "WARN  claim of liar refused: 172.16.0.0/12 contains the node IP 172.31.7.1, and 1 more");
        net.awaitLog(1, "WARN  claim of h1 refused: the host at 172.31.7.4 has this host's name");
        net.awaitLog(1, "WARN  claim of thief refused: node IP 172.31.7.1 belongs to h1 (node_ip)");
        net.awaitStatus(
                1, "refused   h1: the host at 172.31.7.4 has this host's name", "refused   liar: 0.0.0.0/0" + overlay);
        awaitMetric(1, "onlink_claims_rejected{reason=\"outside_overlay\"} 2.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"own_subnet\"} 1.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"contested\"} 1.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"underlay\"} 2.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"own_name\"} 1.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"node_ip\"} 1.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"malformed\"} 0.0");
        awaitMetric(1, "onlink_claims_rejected{reason=\"too_many\"} 0.0");
        assertThat(net.logged(1, "claim of thief refused")).isOne();
    }

    @Test
    void conflictingRouteIsKept() throws Exception {
        hosts(3);
        net.ip(1, "route add 10.42.2.0/24 dev eth0 proto static");
        net.agent(1);
        net.agent(2);
        net.agent(3);
        net.awaitRoutes(1, net.routesTo(3));
        net.awaitLog(
                1,
                "WARN  ip route add 10.42.2.0/24 via 172.31.7.2: EEXIST, another program has a route to this destination;"
                        + " choose another subnet, or delete that route: ip route del 10.42.2.0/24");
        awaitMetric(1, "onlink_route_conflicts{reason=\"foreign_proto\"} 1.0");
        awaitMetric(1, "onlink_routes_installed 1.0");
        awaitMetric(1, "onlink_routes_desired 2.0");
        net.awaitStatus(1, "routes    1 of 2", "trouble   ip route add 10.42.2.0/24");
        assertThat(net.ip(1, "route show 10.42.2.0/24")).contains("dev eth0 proto static");

        // After six reconciliations (runs that compare and repair the kernel's routes), the agent only rarely retries
        // adding its route to 10.42.2.0/24. Deleting the conflicting static route must trigger a retry at once.
        await().atMost(Netns.SOON).until(() -> reconciles() > 6);
        net.ip(1, "route del 10.42.2.0/24 dev eth0");
        await().atMost(10, TimeUnit.SECONDS)
                .pollInterval(20, TimeUnit.MILLISECONDS)
                .untilAsserted(() -> assertThat(net.routes(1)).isEqualTo(net.routesTo(2, 3)));
        net.awaitLog(1, "resolved: ip route add 10.42.2.0/24 via 172.31.7.2");
        awaitMetric(1, "onlink_route_conflicts{reason=\"foreign_proto\"} 0.0");
        assertThat(net.logged(1, "WARN  ip route add 10.42.2.0/24")).isOne();
    }

    private double reconciles() {
        return net.metrics(1)
                .lines()
                .filter(line -> line.startsWith("onlink_reconciles_total{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }

    @Test
    void replacedRouteReturnsWhenTheConflictEnds() throws Exception {
        hosts(2);
        net.agent(1);
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        net.ip(1, "route replace 10.42.2.0/24 dev eth0 proto static");
        net.awaitLog(1, "another program has a route to this destination");
        assertThat(net.ip(1, "route show 10.42.2.0/24")).contains("dev eth0 proto static");
        net.ip(1, "route del 10.42.2.0/24");
        net.awaitRoutes(1, net.routesTo(2));
    }

    @Test
    void preferredForeignRouteIsReported() throws Exception {
        hosts(2);
        net.agent(1, "--resync", "1s");
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        net.ip(1, "route prepend 10.42.2.0/24 via 172.31.7.2 dev eth0 proto static");
        net.awaitLog(1, "WARN  packets to the peer's subnet 10.42.2.0/24 leave through eth0");
        awaitMetric(1, "onlink_host_obstacles{kind=\"shadowed\"} 1.0");
        assertThat(net.routes(1)).isEqualTo(net.routesTo(2));
        net.ip(1, "route del 10.42.2.0/24 proto static");
        awaitMetric(1, "onlink_host_obstacles{kind=\"shadowed\"} 0.0");
        net.ip(1, "rule add to 10.42.2.0/24 table 77");
        net.ip(1, "route add default via 172.31.7.2 dev eth0 table 77");
        awaitMetric(1, "onlink_host_obstacles{kind=\"shadowed\"} 1.0");
    }

    @Test
    @Tag("slow")
    void hundredThousandForeignRoutesStay() throws Exception {
        hosts(2);
        addForeignRoutes();
        int before = net.ip(1, "route show proto static").hashCode();
        Process first = net.agent(1);
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        net.awaitRoutes(2, net.routesTo(1));
        net.ip(1, "route del 10.42.2.0/24");
        net.awaitRoutes(1, net.routesTo(2));
        net.ip(1, "route flush proto static");
        addForeignRoutes();
        net.ip(1, "route del 10.42.2.0/24");
        net.awaitRoutes(1, net.routesTo(2));
        net.onlink(1, "leave");
        Netns.awaitEnd(first, 0);
        assertThat(net.routes(1)).isEmpty();
        String after = net.ip(1, "route show proto static");
        assertThat(after.lines()).hasSize(100_000);
        assertThat(after.hashCode()).isEqualTo(before);
    }

    /**
     * Adds 100,000 routes on host 1 in ten batches. On a busy machine, a single batch would exceed the time limit of a
     * command.
     */
    private void addForeignRoutes() throws IOException {
        for (int first = 20; first < 30; first++) {
            StringBuilder batch = new StringBuilder();
            for (int i = 0; i < 10_000; i++) {
                batch.append("route add %d.0.%d.%d dev eth0 proto static\n".formatted(first, i >> 8, i & 255));
            }
            net.ip(1, "-batch " + Files.writeString(work.resolve("batch"), batch));
        }
    }
}
