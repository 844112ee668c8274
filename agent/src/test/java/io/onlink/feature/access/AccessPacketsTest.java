package io.onlink.feature.access;

import static io.onlink.feature.access.Policies.PEERS;
import static io.onlink.feature.access.Policies.config;
import static io.onlink.feature.access.Policies.flow;
import static io.onlink.feature.access.Policies.policy;
import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.linux.Namespace;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests send real packets through the nftables access rules. The peers are {@link Policies#PEERS}. */
@Tag("netns")
class AccessPacketsTest {
    private static final String RULES = """
            allow=ops:all allow=web-*:tcp/5432@db-* allow=web-*:tcp/80@web-* allow=*:udp/123 allow=web-1:icmp
            allow=web-1:tcp/631@192.168.75.20/32 allow=web-1:tcp/631@fd75::/64 allow=10.42.5.7:tcp/8000-8099
            allow=guest:udp/7@10.42.1.128/25 allow=fd42:5::/64:udp/8 allow=192.168.2.0/24:tcp/25@0.0.0.0/0
            """;

    /**
     * Checks that the kernel and {@code onlink explain} both give the expected verdicts under the access rules in
     * {@code settings}. Each line of {@code lines} holds "pass" or "drop" and a flow that arrives on {@code link}.
     */
    private static void check(String settings, String link, String lines) throws Exception {
        AccessPolicy policy = policy(settings);
        Namespace.inside(() -> {
            Policies.install(policy.config(), PEERS);
            try (Outside outside = new Outside(link)) {
                for (String line : lines.lines().toList()) {
                    Flow flow = flow(line.substring(4));
                    assertThat(outside.passes(line.substring(4))).as(line).isEqualTo(line.startsWith("pass"));
                    assertThat(policy.decide(flow, Senders.of(PEERS).owner(flow.source()))
                                    .passes())
                            .as(line)
                            .isEqualTo(line.startsWith("pass"));
                }
            }
            assertThat(DenialLog.read().flows())
                    .containsExactlyInAnyOrderElementsOf(lines.lines()
                            .filter(line -> line.startsWith("drop"))
                            .map(line -> flow(line.substring(4)))
                            .toList());
        });
    }

    @Test
    void ruleNeedsItsSourcePortAndDestination() throws Exception {
        check(RULES, "mesh0", """
                pass 10.42.2.255  10.42.1.2    tcp/5432
                pass 10.42.3.127  10.42.11.2   tcp/5432
                drop 10.42.3.128  10.42.11.2   tcp/5432
                pass fd42:3::2    fd42:1::2    tcp/5432
                drop fd42:3:0:0:1::2 fd42:1::2 tcp/5432
                drop 10.42.5.2    10.42.1.2    tcp/5432
                drop 192.168.2.9  10.42.1.2    tcp/5432
                drop 10.42.2.2    10.42.1.2    udp/5432
                drop 10.42.2.2    10.42.1.2    tcp/80
                pass 10.42.4.0    10.42.1.1    tcp/22
                pass fd42:4::2    fd42:1::2    icmp
                pass 10.42.5.2    10.42.1.2    udp/123
                drop 10.42.9.2    10.42.1.2    udp/123
                pass 10.42.2.2    10.42.1.2    icmp
                pass fd42:2::2    fd42:1::2    icmp
                drop 10.42.3.2    10.42.1.2    icmp
                drop fd42:3::2    fd42:1::2    icmp
                drop 10.42.5.7    10.42.1.2    tcp/7999
                pass 10.42.5.7    10.42.1.2    tcp/8000
                pass 10.42.5.7    10.42.1.2    tcp/8099
                drop 10.42.5.7    10.42.1.2    tcp/8100
                drop 10.42.5.8    10.42.1.2    tcp/8000
                pass 10.42.5.2    10.42.1.128  udp/7
                drop 10.42.5.2    10.42.1.127  udp/7
                drop fd42:5::2    fd42:1::2    udp/7
                pass fd42:5::2    fd42:1::2    udp/8
                drop 10.42.5.2    10.42.1.2    udp/8
                pass 192.168.2.9  10.42.1.2    tcp/25
                """);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mesh0", "ol-wg"})
    void onlyARuleWithAPrefixOpensALan(String link) throws Exception {
        check(RULES, link, """
                drop 10.42.4.2    192.168.75.20  tcp/22
                drop fd42:4::2    fd75::20       tcp/22
                pass 10.42.2.2    192.168.75.20  tcp/631
                pass fd42:2::2    fd75::20       tcp/631
                drop 10.42.2.2    192.168.75.21  tcp/631
                pass 192.168.2.9  192.168.75.21  tcp/25
                drop 192.168.2.9  192.168.75.21  tcp/26
                """);
    }

    @Test
    void ownTrafficNeedsNoRule() throws Exception {
        check("dns=true gossip-port=7000 http=node-ip:5115", "mesh0", """
                pass 10.42.5.0  10.42.1.0  udp/5116
                pass fd42:5::1  fd42:1::1  udp/5116
                pass 10.42.5.0  10.42.1.0  udp/5119
                pass 10.42.5.0  10.42.1.0  udp/9
                pass 10.42.5.0  10.42.1.0  tcp/7000
                pass 10.42.5.0  10.42.1.0  tcp/5115
                pass 10.42.5.0  10.42.1.0  udp/53
                pass 10.42.5.0  10.42.1.0  tcp/53
                pass 10.42.5.0  10.42.1.0  icmp
                pass 10.42.5.0  10.42.1.1  icmp
                pass fd42:5::1  fd42:1::1  icmp
                drop 10.42.5.0  10.42.1.0  tcp/5114
                drop 10.42.5.0  10.42.1.2  udp/53
                """);
        check("bridge=none http=127.0.0.1:5115", "mesh0", """
                drop 10.42.5.0  10.42.1.0  udp/53
                drop 10.42.5.0  10.42.1.0  tcp/5115
                drop 10.42.5.0  10.42.1.1  icmp
                """);
    }

    @Test
    void neighbourIsFilteredOnlyForTheSubnets() throws Exception {
        check(RULES, "eth0", """
                drop 192.0.2.9     10.42.1.2     tcp/5432
                pass 192.0.2.9     192.0.2.1     tcp/22
                pass 10.42.5.2     192.0.2.1     tcp/22
                pass 192.0.2.9     192.168.75.1  tcp/22
                pass 192.168.75.9  192.168.75.1  tcp/22
                """);
    }

    /** When the host's mesh subnet changes or is taken away, Docker keeps its containers in the former subnet. */
    @Test
    void containersInAFormerSubnetStayProtected() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config(RULES + " bridge=far"), PEERS);
            feed("ip -batch -", """
                    route add 10.42.7.0/24 dev far
                    route add fd42:7::/64 dev far
                    route add 172.20.0.0/24 dev far
                    route add 10.42.8.0/24 dev tunl1
                    """);
            try (Outside neighbour = new Outside("eth0")) {
                assertThat(neighbour.passes("192.0.2.9 10.42.7.2 tcp/22")).isFalse();
                assertThat(neighbour.passes("2001:db8::9 fd42:7::2 tcp/22")).isFalse();
                assertThat(neighbour.passes("192.0.2.9 172.20.0.2 tcp/22")).isTrue();
                assertThat(neighbour.passes("192.0.2.9 10.42.8.2 tcp/22")).isTrue();
            }
        });
    }

    @Test
    void ownSourceCountsOnlyOnItsLink() throws Exception {
        check(RULES, "mybr0", "pass 10.42.1.3 10.42.1.2 tcp/22");
        Namespace.inside(() -> {
            Policies.install(config(RULES), PEERS);
            try (Outside pod = new Outside("veth7")) {
                run("ip route add 10.42.1.3 dev veth7");
                assertThat(pod.passes("10.42.1.3 10.42.1.2 tcp/22")).isTrue();
                assertThat(pod.passes("10.42.1.4 10.42.1.2 tcp/22")).isFalse();
            }
        });
    }

    @Test
    void countDropsNothing() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("access=count"), PEERS);
            try (Outside outside = new Outside("mesh0")) {
                assertThat(outside.passes("10.42.5.2 10.42.1.2 tcp/22")).isTrue();
            }
            Policies.install(config("access=enforce"), PEERS);
            assertThat(DenialLog.read()).isEqualTo(new DenialLog(List.of(flow("10.42.5.2 10.42.1.2 tcp/22")), false));
            assertThat(AccessTable.denied()).isOne();
            assertThat(run("nft list set inet onlink-access denied-other4")).doesNotContain("elements");
        });
    }

    /** Returns a remote machine with the address 10.42.2.2, which is in the subnet of the peer web-1. */
    static Outside web() throws Exception {
        Outside web = new Outside("mesh0");
        run("ip route add 10.42.2.0/24 dev mesh0 src 10.42.1.0");
        web.there(() -> run("ip address add 10.42.2.2 dev out"));
        return web;
    }

    private static void awaitDenied(long packets) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> AccessTable.denied() >= packets);
    }

    @Test
    void removedRuleEndsItsConnectionButRepliesPass() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config(RULES), PEERS);
            try (Outside web = web();
                    ServerSocket here = new ServerSocket(5432);
                    ServerSocket there = web.there(() -> new ServerSocket(80));
                    Socket client = web.there(() -> new Socket("10.42.1.0", 5432));
                    Socket served = here.accept();
                    Socket outgoing = new Socket("10.42.2.2", 80);
                    Socket answering = there.accept();
                    Socket local = new Socket("10.42.1.0", 5432)) {
                assertThat(local.isConnected()).isTrue();
                assertThat(OpenConnections.read()).containsExactly(flow("10.42.2.2 10.42.1.0 tcp/5432"));
                Policies.install(config("allow=none"), PEERS);
                client.getOutputStream().write(1);
                answering.getOutputStream().write(2);
                outgoing.setSoTimeout(Patience.MILLIS);
                assertThat(outgoing.getInputStream().read()).isEqualTo(2);
                awaitDenied(1);
                assertThat(served.getInputStream().available()).isZero();
            }
        });
    }

    @Test
    void closedConnectionIsNotOpen() throws Exception {
        Namespace.inside(() -> {
            try (Outside web = web();
                    ServerSocket here = new ServerSocket(22);
                    Socket client = web.there(() -> new Socket("10.42.1.0", 22))) {
                here.accept().close();
                assertThat(client.getInputStream().read()).isNegative();
                assertThat(OpenConnections.read()).isEmpty();
            }
        });
    }

    @Test
    void portThatNoRuleCanNameIsNotListed() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("allow=none"), PEERS);
            run("nft add element inet onlink-access denied-ports4 { 10.42.4.0 . 10.42.1.1 . tcp . 0 }");
            assertThat(DenialLog.read().flows()).isEmpty();
        });
    }

    /** Docker deletes the tracked connections of a container that stops, while the server still sends. */
    @Test
    void lateSegmentFromAServerAsksForNoRule() throws Exception {
        Namespace.inside(() -> {
            try (Outside web = web();
                    ServerSocket there = web.there(() -> new ServerSocket(80));
                    Socket outgoing = new Socket("10.42.2.2", 80);
                    Socket answering = there.accept()) {
                Policies.install(config("allow=none"), PEERS);
                answering.getOutputStream().write(1);
                awaitDenied(1);
                assertThat(outgoing.getInputStream().available()).isZero();
                assertThat(DenialLog.read().flows()).isEmpty();
            }
        });
    }

    @Test
    void pathMtuDiscoveryNeedsNoRule() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("allow=none"), PEERS);
            try (Outside router = web()) {
                router.there(() ->
                        feed("sh", "sysctl -w net.ipv4.ip_forward=1; ip route add 10.42.2.9 dev tunl1 mtu lock 1300"));
                assertThat(feed("sh", "ping -c 1 -W 5 -M do -s 1400 10.42.2.9 || true"))
                        .contains("mtu = 1300");
            }
        });
    }

    /**
     * A client may send an ICMP error about a server's answer, such as "fragmentation needed" for a large answer. This
     * error must reach the server although no access rule allows ICMP.
     */
    @Test
    void errorAboutAnAnswerNeedsNoRule() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("allow=web-1:udp/7"), PEERS);
            try (Outside web = web();
                    DatagramSocket server = new DatagramSocket(7)) {
                DatagramPacket packet = new DatagramPacket(new byte[1], 1, new InetSocketAddress("10.42.1.0", 7));
                try (DatagramSocket client = web.there(DatagramSocket::new)) {
                    client.send(packet);
                }
                server.setSoTimeout(Patience.MILLIS);
                server.receive(packet);
                server.connect(packet.getSocketAddress());
                server.send(packet);
                assertThatThrownBy(() -> server.receive(packet)).isInstanceOf(PortUnreachableException.class);
            }
        });
    }

    @Test
    void neighbourDiscoveryNeedsNoRule() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("allow=none"), PEERS);
            try (Outside neighbour = new Outside("eth0")) {
                feed("ip -batch -", "link set eth0 arp on\naddress add fd42:1::1/16 dev eth0 nodad\n");
                neighbour.there(
                        () -> feed("ip -batch -", "link set out arp on\naddress add fd42:9::1/16 dev out nodad\n"));
                assertThat(run("ping -c 1 -W 10 fd42:9::1")).contains("1 received");
            }
        });
    }

    @Test
    void fullLogStillDropsAndASavedFirewallLoads() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config(RULES), PEERS);
            try (Outside web = web();
                    DatagramSocket scanner = web.there(DatagramSocket::new)) {
                for (int port = 10_000; port < 11_100; port++) {
                    scanner.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress("10.42.1.0", port)));
                }
                awaitDenied(1100);
                assertThat(DenialLog.read().full()).isTrue();
                assertThat(web.passes("fd42:5::2 fd42:1::2 icmp")).isFalse();
                String saved = run("nft list ruleset") + "\n";
                feed("nft -f -", saved);
                feed("nft -f -", "flush ruleset\n" + saved);
                assertThat(web.passes("10.42.3.127 10.42.1.2 tcp/5432")).isTrue();
                assertThat(web.passes("fd42:3::2 fd42:1::2 tcp/5432")).isTrue();
                assertThat(web.passes("10.42.3.128 10.42.1.2 tcp/5432")).isFalse();
            }
        });
    }

    @Test
    void relayedAndInvalidPacketsAreDroppedButNeedNoRule() throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("allow=none"), PEERS);
            try (Outside web = web();
                    DatagramSocket relayed = web.there(() -> new DatagramSocket(5119))) {
                relayed.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress("10.42.1.0", 40_000)));
                awaitDenied(1);
                web.there(
                        () -> feed(
                                "nft -f -",
                                "table ip late { chain out { type filter hook output priority 0; icmp type set echo-reply; }; }\n"));
                assertThat(web.passes("10.42.5.2 10.42.1.0 icmp")).isFalse();
                assertThat(DenialLog.read().flows()).isEmpty();
            }
        });
    }
}
