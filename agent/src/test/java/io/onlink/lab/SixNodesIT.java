package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * These tests check that, when one of six hosts changes, the others update their routes to it and delete no other
 * routes.
 */
@Timeout(900)
class SixNodesIT extends OnHosts {
    private static final int N = 6;

    /** These flags delay the agent's periodic route check beyond the test, so only an event can trigger a repair. */
    private static final String[] BY_EVENT = {"--resync", "1h"};

    private final Process[] agents = new Process[N + 1];
    private int marks;

    SixNodesIT() {
        super(N);
    }

    @BeforeEach
    void fiveAgents() throws IOException {
        for (int host = 1; host < N; host++) {
            agents[host] = net.agent(host, BY_EVENT);
        }
        net.awaitMesh(1, 2, 3, 4, 5);
    }

    @Test
    void changedNodeIpIsFollowed() throws Exception {
        List<Process> monitors = monitors(1, 2, 3, 4);
        agents[5].destroy();
        Netns.awaitEnd(agents[5], 143);
        net.ip(5, "addr add 172.31.7.55/24 dev eth0");
        net.agentAs(5, "172.31.7.55", "10.42.5.0/24");
        for (int host = 1; host <= 4; host++) {
            int here = host;
            net.awaitRoutes(
                    host,
                    net.routesTo(IntStream.rangeClosed(1, 4)
                                    .filter(h -> h != here)
                                    .toArray()) + "10.42.5.0/24 via 172.31.7.55 dev tunl0 onlink\n");
            // The agent adds the route via host 5's new address before it deletes the route via the old address.
            assertThat(deletions(host)).containsExactly("Deleted 10.42.5.0/24");
            assertThat(Files.readString(file(host)).lines().filter(line -> line.contains("10.42.5.0/24")))
                    .first()
                    .asString()
                    .startsWith("10.42.5.0/24 via 172.31.7.55");
        }
        net.awaitRoutes(5, net.routesTo(1, 2, 3, 4));
        stop(monitors);
    }

    @Test
    void changedSubnetIsFollowed() throws Exception {
        List<Process> monitors = monitors(1, 2, 3, 4);
        agents[5].destroyForcibly().waitFor();
        net.agentAs(5, "172.31.7.5", "10.42.50.0/24");
        for (int host = 1; host <= 4; host++) {
            int here = host;
            net.awaitRoutes(
                    host,
                    net.routesTo(IntStream.rangeClosed(1, 4)
                                    .filter(h -> h != here)
                                    .toArray()) + "10.42.50.0/24 via 172.31.7.5 dev tunl0 onlink\n");
            assertThat(deletions(host)).containsExactly("Deleted 10.42.5.0/24");
        }
        assertThat(net.routes(5)).isEqualTo(net.routesTo(1, 2, 3, 4));
        assertThat(net.ip(5, "-br -4 addr show dev tunl0"))
                .contains("10.42.50.0/32")
                .doesNotContain("10.42.5.0/32");
        stop(monitors);
    }

    @Test
    void routesAreRepairedAtOnce() throws Exception {
        List<String> before = tables();
        for (String hand : List.of(
                "route del 10.42.2.0/24",
                "route flush proto 114",
                "route replace 10.42.2.0/24 via 172.31.7.9 dev tunl0 onlink proto 114",
                "route replace 10.42.2.0/24 dev eth0 proto 114",
                "route append 10.42.2.0/24 via 172.31.7.9 dev tunl0 onlink proto 114",
                "route add 10.42.2.0/24 via 172.31.7.9 dev tunl0 onlink proto 114 metric 5",
                "link set tunl0 down",
                "addr del 10.42.1.0/32 dev tunl0",
                "addr flush dev tunl0",
                "link set tunl0 mtu 1400")) {
            net.ip(1, hand);
            await().atMost(Netns.SOON)
                    .pollInterval(20, TimeUnit.MILLISECONDS)
                    .untilAsserted(() -> assertThat(net.ip(1, "route show"))
                            .as("after ip %s; log of the agent:%n%s", hand, net.log(1))
                            .isEqualTo(before.get(0)));
        }
        assertThat(net.ip(1, "-4 -o addr show dev tunl0")).contains("10.42.1.0/32");
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.ip(1, "link show tunl0")).contains("mtu 1480"));

        net.ip(1, "link del tunl0");
        net.ip(1, "link add tunl0 type veth peer name tunl0-far");
        net.ip(1, "link set tunl0-far up");
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.ip(1, "route show"))
                        .as("after the tunnel was replaced; log of the agent:%n%s", net.log(1))
                        .isEqualTo(before.get(0)));
    }

    private List<String> tables() {
        return IntStream.rangeClosed(1, 5)
                .mapToObj(host -> net.ip(host, "route show"))
                .toList();
    }

    private List<Process> monitors(int... hosts) throws IOException {
        List<Process> monitors = new ArrayList<>();
        for (int host : hosts) {
            monitors.add(new ProcessBuilder("ip", "netns", "exec", net.ns(host), "ip", "monitor", "route")
                    .redirectOutput(file(host).toFile())
                    .start());
        }
        IntStream.of(hosts).forEach(this::awaitMonitor);
        return monitors;
    }

    private Path file(int host) {
        return work.resolve("monitor" + host);
    }

    /**
     * Adds and deletes a new marker route until the host's route monitor prints the route. The monitor is then known to
     * be running, and has printed all earlier changes.
     */
    private void awaitMonitor(int host) {
        marks++;
        String mark = "192.0.2." + marks + " dev eth0";
        await().until(() -> {
            net.ip(host, "route add " + mark);
            net.ip(host, "route del " + mark);
            return Files.readString(file(host)).contains("Deleted " + mark);
        });
    }

    /** Returns the deletions of Onlink's routes that the host's route monitor has seen so far. */
    private List<String> deletions(int host) {
        awaitMonitor(host);
        try {
            return Files.readString(file(host))
                    .lines()
                    .filter(line -> line.startsWith("Deleted 10.42."))
                    .map(line -> line.substring(0, line.indexOf(" via")))
                    .toList();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static void stop(List<Process> monitors) throws InterruptedException {
        for (Process monitor : monitors) {
            monitor.destroyForcibly().waitFor();
        }
    }
}
