package io.onlink.feature.workload.nft;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Prefix;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.ContainerBridges;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class NatTableTest {
    private static final List<Prefix> SUBNETS = List.of(Prefix.parse("10.42.1.0/25"), Prefix.parse("fd42:1::/64"));
    private static final List<Prefix> OVERLAY = List.of(Prefix.parse("10.42.0.0/15"), Prefix.parse("fd42::/16"));

    private static NatScope scope(List<Prefix> subnets, List<Prefix> overlay) {
        return new NatScope(
                subnets,
                overlay,
                List.of(Prefix.parse("192.168.75.0/24")),
                List.of(Prefix.parse("192.168.0.0/16")),
                List.of("tunl1", "ol-+"),
                "mybr0",
                new ContainerBridges(List.of("docker0"), List.of()),
                new NatScope.Entrances(List.of("tunl1", "ol-+", "mybr0"), List.of()));
    }

    /** Another program translates all packets to 192.0.2.99 or 2001:db8::99, and has a service at 10.96.0.1. */
    private static final String OTHER_RULES = """
            table inet other {
              chain service { type nat hook output priority -100; ip daddr 10.96.0.1 dnat ip to 10.42.2.2; }
              chain source { type nat hook postrouting priority 100; snat ip to 192.0.2.99; snat ip6 to 2001:db8::99; }
              chain seen { type filter hook postrouting priority 200; %s saddr %s udp dport 9 counter; }
            }
            """;

    @ParameterizedTest
    @CsvSource({
        "10.42.1.2,   10.43.2.2,      10.42.1.2",
        "10.42.1.2,   10.44.0.1,      192.0.2.1",
        "10.42.1.2,   10.96.0.1,      192.0.2.99",
        "10.42.1.2,   10.42.1.3,      192.0.2.99",
        "10.42.1.200, 10.44.0.1,      192.0.2.99",
        "fd42:1::2,   fd42:2::2,      fd42:1::2",
        "fd42:1::2,   2001:db8:1::1,  2001:db8::1",
        // From this host's own address: into the mesh, and to a part of the overlay that the default route leads to.
        "192.0.2.7,   10.42.5.2,      10.42.1.0",
        "2001:db8::7, fd42:5::2,      fd42:1::1",
        "192.0.2.7,   10.43.2.2,      192.0.2.99",
        // LANs: through a gateway, without one, and this node's own.
        "10.42.1.2,   192.168.5.2,    10.42.1.2",
        "10.42.1.2,   192.168.6.2,    192.0.2.1",
        "10.42.2.2,   192.168.75.20,  192.0.2.1",
    })
    void destinationDecidesTheSource(String from, String to, String expected) throws Exception {
        Namespace.inside(() -> {
            feed("ip -batch -", """
                    address add 192.0.2.1/24 dev far
                    address add 2001:db8::1/64 dev far nodad
                    address add %s dev lo nodad
                    route add 0.0.0.0/0 dev far
                    route add ::/0 dev far
                    route add 10.42.5.0/24 dev tunl1
                    route add 192.168.5.0/24 dev tunl1
                    route add fd42:5::/64 dev tunl1
                    """.formatted(from));
            feed("nft -f -", OTHER_RULES.formatted(from.contains(":") ? "ip6" : "ip", expected));
            try (NatTable table = new NatTable(scope(SUBNETS, OVERLAY));
                    DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName(from))) {
                table.ensure();
                socket.send(new DatagramPacket(new byte[1], 1, InetAddress.getByName(to), 9));
            }
            assertThat(run("nft list chain inet other seen")).contains("packets 1 ");
        });
    }

    @Test
    void flowToANewHostInALanGetsItsOwnSourceBack() throws Exception {
        Namespace.inside(() -> {
            feed("ip -batch -", """
                    address add 192.0.2.1/24 dev far
                    route add 0.0.0.0/0 dev far
                    route add 192.168.5.0/24 dev tunl1
                    """);
            feed(
                    "nft -f -",
                    "table inet other { chain seen { type filter hook postrouting priority 200; ip saddr 10.42.1.0 udp dport 9 counter; }; }\n");
            try (NatTable table = new NatTable(scope(SUBNETS, OVERLAY));
                    DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("192.0.2.1"))) {
                table.ensure();
                DatagramPacket packet = new DatagramPacket(new byte[1], 1, InetAddress.getByName("192.168.5.2"), 9);
                socket.send(packet);
                run("ip route delete 192.168.5.0/24");
                // The kernel drops the packet at which it ends the translation.
                assertThatThrownBy(() -> socket.send(packet)).hasMessageContaining("not permitted");
                socket.send(packet);
            }
            assertThat(run("nft list chain inet other seen")).contains("packets 1 ");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flush ruleset",
                "insert rule inet onlink-nat postrouting accept",
                "flush chain inet onlink-nat to_overlay",
                "add chain inet onlink-nat more",
                "add chain inet onlink-nat postrouting { policy drop; }",
                "add table inet onlink-nat { flags dormant; }"
            })
    void changesOfOtherProgramsAreRepaired(String change) throws Exception {
        Namespace.inside(() -> {
            try (NatTable table = new NatTable(scope(SUBNETS, OVERLAY))) {
                table.ensure();
                String intact = run("nft list table inet onlink-nat");
                run("nft add table inet other");
                assertThat(table.ensure()).isFalse();
                run("nft " + change);
                assertThat(table.ensure()).isTrue();
                assertThat(run("nft list table inet onlink-nat")).isEqualTo(intact);
            }
        });
    }

    @Test
    void restartRewritesOnlyATableThatDiffers() throws Exception {
        Namespace.inside(() -> {
            try (NatTable first = new NatTable(scope(SUBNETS, OVERLAY));
                    NatTable same = new NatTable(scope(SUBNETS, OVERLAY));
                    NatTable other =
                            new NatTable(scope(SUBNETS, List.of(Prefix.parse("10.42.0.0/16"), OVERLAY.get(1))))) {
                assertThat(first.ensure()).isTrue();
                assertThat(same.ensure()).isFalse();
                assertThat(other.ensure()).isTrue();
            }
        });
    }

    @Test
    void largestTableCanBeSavedAndRestored() throws Exception {
        List<Prefix> many = IntStream.range(0, 64)
                .mapToObj(i -> Prefix.parse("fd42:" + i + "::/63"))
                .toList();
        Namespace.inside(() -> {
            try (NatTable table = new NatTable(scope(many, many))) {
                table.probe();
                assertThat(run("nft list tables")).isEmpty();
                table.ensure();
                assertThat(table.ensure()).isFalse();
            }
            String saved = run("nft list ruleset");
            assertThat(NatTable.remove()).isTrue();
            assertThat(NatTable.remove()).isFalse();
            feed("nft -f -", saved + "\n");
            assertThat(run("nft list ruleset")).contains("ip6 saddr fd42:63::/63");
        });
    }
}
