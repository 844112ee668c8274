package io.onlink.linux;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.nft.OldKernel;
import io.onlink.feature.guard.rules.OwnSources;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.nft.DropLog;
import io.onlink.linux.nft.TableNames;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host forwards packets that arrive on its uplink, from its workloads and from its LAN. TUN devices replace all links. */
@Tag("netns")
class SourceMatrixTest {
    private static final OwnSources SOURCES = new OwnSources(
            Stream.of("10.42.1.0/24", "fd42:1::/64", "192.168.75.0/24")
                    .map(Prefix::parse)
                    .toList(),
            List.of(new OwnSources.Card("wlan0", Prefix.parse("192.168.75.0/24"))),
            List.of(Prefix.parse("10.42.0.0/16")),
            List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("fd42:1::/64")),
            new ContainerBridges(List.of("br-1a"), List.of("podman0")));

    private static final String NETWORK = """
            address add 192.0.2.1/24 dev eth0
            address add 10.42.1.1/24 dev mybr0
            address add fd42:1::1/64 dev mybr0 nodad
            address add 192.168.75.2/24 dev eth1
            address add 192.168.75.3/24 dev wlan0 metric 600
            route add default via 192.0.2.254
            route add ::/0 dev eth0
            route add 10.42.1.77 dev tap0
            route add 10.43.2.0/24 dev mesh0
            route add fd42:2::/64 dev ol-link
            route add 10.42.3.0/24 via 192.0.2.3
            """;

    /** The link on which a packet arrives, its source, its destination, and whether the host forwards it. The agent has not seen br-ex, so not even a reply passes. */
    private static final String PACKETS = """
            eth0  10.42.1.9     10.43.2.2    drops
            eth0  fd42:1::9     fd42:2::2    drops
            eth0  192.168.75.20 10.43.2.2    drops
            eth1  10.42.1.9     10.43.2.2    drops
            wlan0 10.42.1.9     10.43.2.2    drops
            eth1  10.42.1.9     10.42.3.2    drops
            eth0  10.42.1.9     192.0.2.1    drops
            br-ex 10.42.1.8     10.43.2.2    drops
            mybr0 10.42.1.77    10.43.2.2    drops
            mesh0 10.43.2.2     10.42.1.8    forwards
            br-ex 10.42.1.8     10.43.2.2    drops
            br-1a 10.42.1.8     10.43.2.2    forwards
            docker0 192.168.75.20 10.43.2.2    drops
            docker0 10.42.1.7   10.43.2.2    forwards
            docker0 fd42:1::7   fd42:2::2    forwards
            mybr0 10.42.1.9     10.43.2.2    forwards
            mybr0 fd42:1::9     fd42:2::2    forwards
            mybr0 10.42.1.9     10.42.3.2    forwards
            tap0  10.42.1.77    10.43.2.2    forwards
            eth1  192.168.75.20 10.43.2.2    forwards
            wlan0 192.168.75.20 10.43.2.2    forwards
            eth0  203.0.113.5   192.0.2.1    forwards
            eth0  192.168.75.20 10.42.1.2    forwards
            tap0  10.42.1.9     203.0.113.5  forwards
            """;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ownSourcesEnterOnlyFromTheirLinks(boolean oldKernel) throws Exception {
        Namespace.inside(() -> {
            run("ip link del tunl1");
            run("sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0 net.ipv4.ip_forward=1"
                    + " net.ipv6.conf.all.forwarding=1");
            try (NftGuard guard = NftGuard.open("mesh0");
                    Tun eth0 = new Tun("eth0");
                    Tun eth1 = new Tun("eth1");
                    Tun wlan0 = new Tun("wlan0");
                    Tun mybr0 = new Tun("mybr0");
                    Tun tap0 = new Tun("tap0");
                    Tun project = new Tun("br-1a");
                    Tun lan = new Tun("br-ex");
                    Tun docker = new Tun("docker0");
                    Tun mesh0 = new Tun("mesh0");
                    Tun link = new Tun("ol-link")) {
                Map<String, Tun> links = Map.of(
                        "eth0", eth0, "eth1", eth1, "wlan0", wlan0, "mybr0", mybr0, "tap0", tap0, "mesh0", mesh0,
                        "ol-link", link, "br-1a", project, "br-ex", lan, "docker0", docker);
                Namespace.feed("ip -batch -", NETWORK);
                // The host forwards all ports of its node IP to a peer's workload.
                Namespace.feed("nft -f -", """
                        table inet behind {
                          counter passed { }
                          chain ports { type nat hook prerouting priority -100; ip daddr 192.0.2.1 dnat ip to 10.43.2.2; }
                          chain last { type filter hook forward priority 400; counter name passed; iifname != "mesh0" drop; }
                        }
                        """);
                if (oldKernel) {
                    OldKernel.checkSources("mesh0", SOURCES);
                } else {
                    guard.checkSources(SOURCES);
                }
                for (String line : PACKETS.lines().toList()) {
                    String[] words = line.split(" +", -1);
                    links.get(words[0]).inject(udp(words[1], words[2]));
                    boolean passed = run("nft reset counter inet behind passed").contains("packets 1 ");
                    assertThat(passed ? "forwards" : "drops").as(line).isEqualTo(words[3]);
                }
                assertThat(guard.counts(false).dropped()).containsEntry(DropReason.SPOOFED, 11L);
                assertThat(DropLog.read(TableNames.SOURCES))
                        .hasToString("[10.42.1.8, 10.42.1.9, 10.42.1.77, 192.168.75.20, fd42:1::9]");
            }
        });
    }

    private static byte[] udp(String from, String to) {
        byte[] header = HexFormat.of().parseHex("0001000100080000");
        return from.contains(":")
                ? ByteBuffer.allocate(48)
                        .put(HexFormat.of().parseHex("6000000000081140"))
                        .put(Ip.parse(from).bytes())
                        .put(Ip.parse(to).bytes())
                        .put(header)
                        .array()
                : Packets.packet(from, to, Packets.UDP, header);
    }

    @Test
    void tableIsRestoredAndGoesWithTheGuard() throws Exception {
        Namespace.inside(() -> {
            try (NftGuard guard = NftGuard.open("mesh0")) {
                assertThat(guard.checkSources(SOURCES)).isTrue();
                assertThat(guard.checkSources(SOURCES)).isFalse();
                String saved = run("nft list ruleset");
                assertThat(saved).contains("== 0xa2a0100 meta nfproto ipv4 fib saddr . iif oif 0 goto wrong-link");
                run("nft flush ruleset");
                Namespace.feed("nft -f -", saved + "\n");
                assertThat(run("nft list ruleset")).isEqualTo(saved);

                run("nft flush chain inet onlink-sources wrong-link");
                assertThat(guard.checkSources(SOURCES)).isTrue();
                assertThat(run("nft list ruleset")).isEqualTo(saved);
                guard.remove();
                assertThat(run("nft list ruleset")).isEmpty();
            }
        });
    }
}
