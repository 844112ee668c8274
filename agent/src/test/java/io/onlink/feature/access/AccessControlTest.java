package io.onlink.feature.access;

import static io.onlink.feature.access.Policies.PEERS;
import static io.onlink.feature.access.Policies.config;
import static io.onlink.feature.access.Policies.pass;
import static io.onlink.feature.access.Policies.plan;
import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.Scrapes;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Status and metrics of the rules, with a real table. */
@Tag("netns")
class AccessControlTest {
    private static final String RULES = "allow=web-*:tcp/80,nobody:all,10.42.4.0/23:icmp,ops:all@10.42.9.0/24";
    private static final String ACTIVE = "onlink_access_active{mode=\"enforce\"} ";

    private static AccessControl started(History history) throws Exception {
        AccessControl access =
                AccessControl.of(config(RULES), Policies.SUBNETS, true, history).orElseThrow();
        access.start(null, null);
        return access;
    }

    private static void report(AccessControl access, boolean viewComplete) {
        Status status = new Status(
                true, viewComplete, 0, 0, 0, new PeerView(PEERS, List.of()), () -> 0, List.of(), 0, true, Map.of());
        access.afterPass(Reports.of("event", 0, null, status, new PassReport.Members(0, 0, 0, 0), false, List.of()));
    }

    private static String problems(AccessControl access) {
        return Statuses.of(access).problems().toString();
    }

    @Test
    void missingTableIsAProblemAfterTheFirstPass() throws Exception {
        Namespace.inside(() -> {
            try (AccessControl access = started(Statuses.history())) {
                assertThat(problems(access)).contains("hostile member").doesNotContain("cannot be written");
                report(access, false);
                assertThat(problems(access)).contains("cannot be written").doesNotContain("no host matches");
                assertThat(Scrapes.lines(access)).contains(ACTIVE + "0.0");
            }
        });
    }

    @Test
    void denialsAndRepairsAreShown() throws Exception {
        Namespace.inside(() -> {
            try (AccessControl access = started(Statuses.history());
                    Outside outside = new Outside("mesh0")) {
                pass(access.protection(List::of), plan(PEERS));
                report(access, true);
                assertThat(Statuses.text(access)).contains("enforce; rules for this host: 3\n");
                run("nft delete table inet onlink-access");
                pass(access.protection(List::of), plan(PEERS));
                assertThat(outside.passes("10.42.2.2 10.42.1.2 tcp/80")).isTrue();
                assertThat(outside.passes("10.42.5.2 10.42.1.2 tcp/80")).isFalse();
                assertThat(Statuses.text(access)).contains("other programs: 1\n");
                assertThat(problems(access))
                        .contains("no host matches nobody:all", "denied guest")
                        .doesNotContain("cannot be written");
                assertThat(Scrapes.lines(access))
                        .contains(
                                ACTIVE + "1.0",
                                "onlink_access_repairs_total 1.0",
                                "onlink_access_denied_packets_total 1.0",
                                "onlink_access_rule_hosts{rule=\"web-*:tcp/80\"} 2.0",
                                "onlink_access_rule_hosts{rule=\"10.42.4.0/23:icmp\"} 2.0");
            }
        });
    }

    @Test
    void savedFirewallDoesNotChangeTheCountOfDenials() throws Exception {
        Namespace.inside(() -> {
            try (AccessControl access = started(Statuses.history());
                    Outside outside = new Outside("mesh0")) {
                pass(access.protection(List::of), plan(PEERS));
                String saved = run("nft list table inet onlink-access");
                assertThat(outside.passes("10.42.5.2 10.42.1.2 tcp/80")).isFalse();
                for (String packets : List.of("packets 0 ", "packets 9000 ")) {
                    assertThat(Scrapes.lines(access)).contains("onlink_access_denied_packets_total 1.0");
                    Namespace.feed(
                            "nft -f -", "delete table inet onlink-access\n" + saved.replace("packets 0 ", packets));
                }
                assertThat(Scrapes.lines(access)).contains("onlink_access_denied_packets_total 1.0");
                assertThat(outside.passes("10.42.5.2 10.42.1.2 tcp/80")).isFalse();
                assertThat(Scrapes.lines(access)).contains("onlink_access_denied_packets_total 2.0");
            }
        });
    }

    @Test
    void ruleFollowsItsServiceAndClosesTheOldAddress() throws Exception {
        Namespace.inside(() -> {
            try (AccessControl access = AccessControl.of(
                                    config("allow=web-*:tcp/80@db.onlink"), Policies.SUBNETS, true, Statuses.history())
                            .orElseThrow();
                    Outside outside = new Outside("mesh0")) {
                access.start(null, null);
                for (int place : List.of(0, 2, 3, 0)) {
                    List<Instance> running = IntStream.of(2, 3)
                            .mapToObj(end -> new Instance(
                                    end == place ? "db" : "other",
                                    List.of(Ip.parse("10.42.1." + end), Ip.parse("fd42:1::" + end))))
                            .toList();
                    pass(access.protection(() -> running), plan(PEERS));

                    for (int end : List.of(2, 3)) {
                        assertThat(outside.passes("10.42.2.2 10.42.1." + end + " tcp/80"))
                                .isEqualTo(end == place);
                        assertThat(outside.passes("fd42:2::2 fd42:1::" + end + " tcp/80"))
                                .isEqualTo(end == place);
                        assertThat(outside.passes("10.42.5.2 10.42.1." + end + " tcp/80"))
                                .isFalse();
                    }
                }
                report(access, true);
                assertThat(problems(access)).contains("allow+=guest:tcp/80@other.onlink");
            }
        });
    }

    @Test
    void otherAddressOfAContainerIsClosedOrNamed() throws Exception {
        Namespace.inside(() -> {
            Process container = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
            try (AccessControl access = started(Statuses.history());
                    Outside neighbour = new Outside("lan0");
                    LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(container.getInputStream().read()).isEqualTo('\n');
                feed("ip -batch -", """
                        link add mybr0 type bridge
                        link add br-shop up type bridge
                        address add 172.18.0.1/16 dev br-shop
                        link add veth1 master mybr0 type veth peer name eth0 netns %1$s
                        link add veth2 master br-shop type veth peer name eth1 netns %1$s
                        """.formatted(container.pid()));
                feed("nsenter -n -t " + container.pid() + " ip -batch -", """
                        address add 10.42.1.2/24 dev eth0
                        address add 172.18.0.2/16 dev eth1
                        link add direct type veth peer name switch
                        address add 192.0.2.99/24 dev direct
                        """);

                access.watchContainers(kernel.dump(), () -> {});
                pass(access.protection(List::of), plan(PEERS));
                report(access, true);

                assertThat(neighbour.passes("192.0.2.4 172.18.0.2 tcp/80")).isFalse();
                assertThat(neighbour.passes("192.0.2.4 172.18.0.3 tcp/80"))
                        .as("a container outside the mesh")
                        .isTrue();
                assertThat(problems(access)).contains("bypass the access rules: 192.0.2.99");
            } finally {
                container.destroy();
            }
        });
    }

    @Test
    void tenMostFrequentDenialsAreExported() throws Exception {
        Namespace.inside(() -> {
            try (AccessControl access = started(Statuses.history());
                    Outside outside = new Outside("mesh0")) {
                pass(access.protection(List::of), plan(PEERS));
                report(access, true);
                for (int port = 9000; port < 9014; port++) {
                    assertThat(outside.passes("10.42.5.2 10.42.1.2 udp/" + Math.min(port, 9011)))
                            .isFalse();
                }

                assertThat(Scrapes.lines(access))
                        .filteredOn(line -> line.startsWith("onlink_access_denials"))
                        .hasSize(10)
                        .anyMatch(line -> line.matches(".*guest:udp/9011.* 3.0"));
            }
        });
    }
}
