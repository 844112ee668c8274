package io.onlink.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.lab.Ipip;
import io.onlink.lab.Netns;
import io.onlink.monitoring.Board.Panel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * This test runs six agents and a Prometheus server in network namespaces. Each injected fault must fire its own alert
 * and no other alert, and every panel of the Grafana dashboards must have data.
 *
 * <p>Each host's tunl0 is a veth link here, and a bridge between these links stands in for IPIP.
 */
@Tag("netns")
@Timeout(900)
@Tag("slow")
class LiveMeshIT {
    private static final int AGENTS = 6;
    private static final int WATCHER = AGENTS + 1;
    private static final Duration SOON = Duration.ofSeconds(60);

    /**
     * A dashboard query may return at most this many time series. Six hosts form 30 directed pairs, and a panel has a
     * few series per pair.
     */
    private static final int MOST_SERIES = 100;

    private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.*), (\\w+)\\)");

    @TempDir
    private Path work;

    private final String tag = "om" + ProcessHandle.current().pid() % 100_000;
    private final Process[] agents = new Process[AGENTS + 1];
    private Netns net;
    private Prometheus prometheus;
    private Ipip ipip;

    @BeforeEach
    void startMesh() throws IOException {
        net = new Netns(tag, WATCHER, work);
        plugTunnels();
        for (int host = 1; host < AGENTS; host++) {
            start(host);
        }
        ipip = new Ipip(net);
        awaitStarted(1, 2, 3, 4, 5);
        prometheus = new Prometheus(net, WATCHER, 1, 2, 3, 4, 5);
        await().atMost(SOON).until(prometheus::ready);
    }

    @AfterEach
    void removeHosts() {
        ipip.close();
        net.close();
    }

    /** Connects the veth links that stand in for the hosts' IPIP tunnels to one bridge. */
    private void plugTunnels() {
        String underlay = tag + "-u";
        Netns.run("ip", "-n", underlay, "link", "add", "br1", "type", "bridge");
        Netns.run("ip", "-n", underlay, "link", "set", "br1", "up");
        for (int host = 1; host <= AGENTS; host++) {
            net.ip(host, "link set tunl0-far netns " + underlay + " name t" + host);
            Netns.run("ip", "-n", underlay, "link", "set", "t" + host, "master", "br1", "up");
        }
    }

    private void start(int host) throws IOException {
        agents[host] = net.agent(host, "--http", Prometheus.address(host));
    }

    /**
     * Waits until the given hosts have routes to each other. If Prometheus scraped the hosts earlier, it would rightly
     * raise alerts, because agents are not up yet or overload the machine while they start together.
     */
    private void awaitStarted(int... hosts) {
        for (int host : hosts) {
            String page = "http://" + Prometheus.address(host) + "/metrics";
            await().atMost(SOON)
                    .pollInterval(Duration.ofMillis(200))
                    .untilAsserted(
                            () -> assertThat(Netns.run("ip", "netns", "exec", net.ns(WATCHER), "curl", "-sSf", page))
                                    .contains("\nonlink_routes_installed " + (hosts.length - 1)));
        }
    }

    private void awaitWhole(int nodes) {
        awaitNumber("sum(onlink_members{state=\"alive\"})", nodes * (nodes - 1));
        awaitNumber("sum(onlink_routes_installed)", nodes * (nodes - 1));
        awaitNumber("count(count by (hash) (onlink_membership_view_info))", 1);
    }

    private void awaitNumber(String expression, int expected) {
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(prometheus.number(expression))
                        .as(() -> expression + ", where Prometheus says:\n" + net.log(WATCHER))
                        .isEqualTo(expected));
    }

    private void awaitFiring(String alert) {
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertThat(prometheus.firing()).contains(alert));
    }

    private void assertFiredSoFar(String... alerts) {
        assertThat(prometheus.fired()).containsExactlyInAnyOrder(alerts);
    }

    @Test
    void eachFaultFiresOnlyItsAlert() throws Exception {
        awaitWhole(5);
        traffic();
        metricsPassPromtool();
        runbookCommandsWork();

        // A host that joins and leaves must fire no alert.
        start(6);
        awaitStarted(1, 2, 3, 4, 5, 6);
        prometheus.scrape(1, 2, 3, 4, 5, 6);
        awaitWhole(6);
        // Host 6 is removed from the scrape targets first, because Prometheus would otherwise report it as down.
        prometheus.scrape(1, 2, 3, 4, 5);
        awaitNumber("count(up)", 5);
        net.onlink(6, "leave");
        Netns.awaitEnd(agents[6], 0);
        awaitWhole(5);
        assertFiredSoFar();

        // The test acts as another program that keeps deleting Onlink's routes on host 1.
        for (int other : new int[] {2, 3, 4, 5, 2}) {
            net.ip(1, "route del 10.42." + other + ".0/24");
            net.awaitRoutes(1, net.routesTo(2, 3, 4, 5));
        }
        awaitFiring("OnlinkRouteDrift h1");
        assertFiredSoFar("OnlinkRouteDrift h1");

        // The test acts as another program that replaces one of Onlink's routes on host 2.
        net.ip(2, "route replace 10.42.3.0/24 dev eth0 proto static");
        awaitFiring("OnlinkRouteConflict h2");
        net.ip(2, "route del 10.42.3.0/24 dev eth0 proto static");
        net.awaitRoutes(2, net.routesTo(1, 3, 4, 5));
        assertFiredSoFar("OnlinkRouteConflict h2", "OnlinkRouteDrift h1");

        // Wait until all 5 hosts report their 4 peers as "ok". Then drop IP protocol 4 (IPIP) between hosts 3 and 4 in
        // both directions, while gossip still passes.
        awaitNumber("sum(onlink_peer_verdict{verdict=\"ok\"})", 20);
        dropTunnelled(3, 4);
        dropTunnelled(4, 3);
        awaitFiring("OnlinkPathProtocol4Dropped h3 h4");
        awaitFiring("OnlinkPathProtocol4Dropped h4 h3");
        passAll(3);
        passAll(4);
        awaitNumber("sum(onlink_peer_verdict{verdict=\"ok\"})", 20);
        assertFiredSoFar(
                "OnlinkPathProtocol4Dropped h3 h4",
                "OnlinkPathProtocol4Dropped h4 h3",
                "OnlinkRouteConflict h2",
                "OnlinkRouteDrift h1");

        // IP protocol 4 (IPIP) is dropped in one direction, until the end of the test.
        dropTunnelled(2, 1);
        awaitFiring("OnlinkPathOneWay h1 h2");
        awaitFiring("OnlinkPathOneWay h2 h1");

        isolateHost5();

        // The agent of host 5 is killed, but the host stays up.
        agents[5].destroyForcibly().waitFor();
        awaitFiring("OnlinkAgentDown h5");
        assertFiredSoFar(
                "OnlinkAgentDown h5",
                "OnlinkPathOneWay h1 h2",
                "OnlinkPathOneWay h2 h1",
                "OnlinkPathProtocol4Dropped h3 h4",
                "OnlinkPathProtocol4Dropped h4 h3",
                "OnlinkRouteConflict h2",
                "OnlinkRouteDrift h1");

        assertThat(prometheus.sickRules()).isEmpty();
        everyVariableHasValues();
        everyExpressionHasAnAnswer();
        tilesOfDeadAgentSayOnlyThatItIsDown();
    }

    private void tilesOfDeadAgentSayOnlyThatItIsDown() {
        String dead = prometheus.query("up == 0").get(0).text("metric", "instance");
        List<String> shown = new ArrayList<>();
        for (Panel tile : Board.allPanels().filter(panel -> panel.is("stat")).toList()) {
            String expression = tile.expressions().get(0).replace("$instance", dead);
            for (Yaml series : prometheus.query(Board.substituted(expression, Prometheus.RATE_INTERVAL))) {
                shown.add(tile.title() + " " + series.list("value").get(1).text());
            }
        }
        assertThat(shown)
                .filteredOn(tile -> !tile.matches("Alerts [1-9].*"))
                .containsOnly("Health 7", "Hosts up 0", "Down 1", "Hosts down 1", "State 7");
    }

    /**
     * Disconnects host 5, and later reconnects it. Host 5 must keep its routes to the other hosts, and they must remove
     * their routes to host 5. The only new alert may be OnlinkAgentDown for host 5.
     */
    private void isolateHost5() throws IOException {
        Set<String> before = prometheus.fired();
        cable(5, false);
        awaitFiring("OnlinkAgentDown h5");
        for (int host = 1; host <= 4; host++) {
            int self = host;
            net.awaitRoutes(
                    host,
                    net.routesTo(
                            IntStream.rangeClosed(1, 4).filter(h -> h != self).toArray()));
        }
        awaitGuarded(5, 4);
        assertThat(net.routes(5)).isEqualTo(net.routesTo(1, 2, 3, 4));
        before.add("OnlinkAgentDown h5");
        assertThat(prometheus.fired()).isEqualTo(before);

        // Host 5 is not scraped while it reconnects, to avoid false alerts: this test shortens each minute in the alert
        // rules to two seconds, which is less than the mesh needs to reconnect.
        prometheus.scrape(1, 2, 3, 4);
        cable(5, true);
        awaitGuarded(5, 0);
        net.awaitRoutes(1, net.routesTo(2, 3, 4, 5));
        prometheus.scrape(1, 2, 3, 4, 5);
        awaitWhole(5);
        awaitNumber("sum(onlink_peer_verdict{verdict=\"ok\"})", 18);
        assertThat(prometheus.fired()).isEqualTo(before);
        assertThat(prometheus.firing()).containsExactly("OnlinkPathOneWay h1 h2", "OnlinkPathOneWay h2 h1");
    }

    /** Connects or disconnects a host's eth0 and its tunnel link. */
    private void cable(int host, boolean plugged) {
        String underlay = tag + "-u";
        if (plugged) {
            Netns.run("ip", "-n", underlay, "link", "set", "t" + host, "master", "br1");
        } else {
            Netns.run("ip", "-n", underlay, "link", "set", "t" + host, "nomaster");
        }
        Netns.run("ip", "-n", underlay, "link", "set", "p" + host, plugged ? "up" : "down");
    }

    /**
     * Waits until the host's metrics report that it keeps its routes to exactly {@code peers} unreachable peers. An
     * agent keeps such routes while it suspects that its own host is cut off from the network.
     */
    private void awaitGuarded(int host, int peers) {
        String socket = net.dir(host).resolve("onlink.sock").toString();
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(
                        () -> assertThat(Netns.run("curl", "-sS", "--unix-socket", socket, "http://agent/metrics"))
                                .containsPattern("(?m)^onlink_members_guarded " + peers + "(\\.0)?$"));
    }

    /**
     * Drops all tunnel packets that {@code host} receives from {@code peer}, as a router on the path would. The
     * nftables rule is in the ingress hook, which the agent's firewall checks do not inspect.
     */
    private void dropTunnelled(int host, int peer) {
        nft(host, "add table netdev fault");
        nft(host, "add chain netdev fault in { type filter hook ingress device tunl0 priority 0; }");
        nft(host, "add rule netdev fault in ip saddr 10.42." + peer + ".0/24 drop");
    }

    private void passAll(int host) {
        nft(host, "delete table netdev fault");
    }

    private void nft(int host, String command) {
        Netns.run("ip", "netns", "exec", net.ns(host), "nft", command);
    }

    /**
     * Sends pings through the tunnels, and IPIP packets for the per-peer counters of the agents' packet filter. The
     * test later checks that the panels of Onlink's Grafana dashboards have data, which requires this traffic.
     */
    private void traffic() throws IOException {
        for (int host = 1; host <= 4; host++) {
            String interval = "0.0" + 2 * host;
            net.start(host, "ping", "-q", "-i", interval, "-s", "1000", "10.42." + (host % 4 + 1) + ".0");
            ipip.stream(host, host % 4 + 1, 5 * host, 1000);
            ipip.stream(host, (host + 1) % 4 + 1, host, 200);
        }
        awaitNumber("count(rate(onlink_peer_receive_packets_total[5s]) > 0)", 8);
        awaitNumber("count(rate(onlink_peer_transmit_packets_total[5s]) > 0)", 8);
        awaitNumber("sum(onlink_guard_dropped_packets_total)", 0);
    }

    private void metricsPassPromtool() {
        String scrape = Netns.run(
                "ip", "netns", "exec", net.ns(WATCHER), "curl", "-sS", "http://" + Prometheus.address(1) + "/metrics");
        assertThat(scrape).contains("onlink_build_info{").contains("process_cpu_seconds_total ");
        assertThat(Tool.promtool(work, scrape, "check", "metrics")).isEmpty();
    }

    /**
     * Checks that the curl commands in the alert runbooks work on a host. They must use the agent's Unix socket,
     * because the agents of this test serve HTTP over TCP only on their underlay addresses.
     */
    private void runbookCommandsWork() {
        Set<String> asked = AlertRulesTest.runbooks().stream()
                .flatMap(runbook -> AlertRulesTest.commands(runbook).stream())
                .filter(command -> command.startsWith("curl ") && !command.contains("PROMETHEUS"))
                .map(command -> command.replaceFirst(" \\| .*", "").replace("/run/onlink", "" + net.dir(1)))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(asked).hasSizeGreaterThan(1).allSatisfy(command -> {
            String onHost = "ip netns exec " + net.ns(1) + " " + command.replace("curl ", "curl -f ");
            assertThat(Netns.run(onHost.split(" ", -1))).containsPattern("^alive|onlink_build_info");
        });
    }

    private void everyVariableHasValues() {
        for (Board board : Board.all()) {
            for (Yaml variable : board.variables()) {
                Matcher values = LABEL_VALUES.matcher(variable.text("definition"));
                if (values.matches()) {
                    String match = Board.substituted(values.group(1), Prometheus.RATE_INTERVAL);
                    assertThat(prometheus.labelValues(values.group(2), match))
                            .as("%s of %s", variable.text("name"), board)
                            .isNotEmpty();
                }
            }
        }
    }

    /**
     * Checks that each Grafana dashboard query returns data, with two exceptions. A query may return nothing if its
     * panel defines a text to show for "no value". A query that filters out zeros may also return nothing, because the
     * panel of such a query shows a total as well.
     */
    private void everyExpressionHasAnAnswer() {
        Set<String> empty = new TreeSet<>();
        int lived = (int) prometheus.number("time() - min(process_start_time_seconds)");
        for (Panel panel : Board.allPanels().toList()) {
            boolean mayBeEmpty =
                    !panel.json().text("fieldConfig", "defaults", "noValue").isEmpty();
            for (Yaml target : panel.targets()) {
                String expression = Board.substituted(target.text("expr"), Prometheus.RATE_INTERVAL);
                List<Yaml> series = target.at("instant").value() == Boolean.TRUE
                        ? prometheus.query(expression)
                        : prometheus.range(expression, lived);
                assertThat(series).as("%s: %s", panel, expression).hasSizeLessThanOrEqualTo(MOST_SERIES);
                if (!mayBeEmpty
                        && !Promql.hidesZeros(expression)
                        && series.stream().noneMatch(LiveMeshIT::hasFigures)) {
                    empty.add(panel + ": " + expression);
                }
            }
        }
        assertThat(empty).isEmpty();
    }

    private static boolean hasFigures(Yaml series) {
        List<Yaml> points = series.map().containsKey("value")
                ? List.of(new Yaml(series.at("value").value()))
                : series.list("values");
        return points.stream()
                .map(point -> ((List<?>) point.value()).get(1).toString())
                .anyMatch(figure -> !figure.equals("NaN"));
    }
}
