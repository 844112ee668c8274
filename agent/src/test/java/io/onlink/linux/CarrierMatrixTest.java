package io.onlink.linux;

import static io.onlink.feature.guard.rules.Tables.table;
import static io.onlink.linux.Packets.IPIP;
import static io.onlink.linux.Packets.UDP;
import static io.onlink.linux.Packets.packet;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.route.plan.GuardRule;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.linux.model.Outer;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends packets through the carriers' rules on host A. B and C are its peers, X is not. TUN devices replace the tunnels;
 * the kernel has handled a packet when the write returns. lab/scenarios/carrier-guard uses real tunnels.
 */
@Tag("netns")
class CarrierMatrixTest {
    private static final String A = "10.99.0.1";
    private static final String B = "10.99.0.2";
    private static final String C = "10.99.0.3";
    private static final String X = "10.99.0.66";
    private static final String PLAIN_GRE = "000086dd";
    private static final GuardRule FOU = new GuardRule.Shared(Outer.FOU, 28, Family.IPV4, "");
    private static final GuardRule GRE = new GuardRule.Shared(Outer.GRE, 24, Family.IPV6, "ol-link");
    private static final GuardRule LINK_OF_B = new GuardRule.PeerLink("ol-link", Ipv4.parse(B));
    private static final GuardTable ADDRESSES = table(
            "10.42.1.0/24,fd42:1::/64",
            B + " . 10.42.2.0/24",
            B + " . fd42:2::/64",
            C + " . 10.42.3.0/24",
            C + " . fd42:3::/64");

    private interface Body {
        void run(Host a) throws Exception;
    }

    private record Host(NftGuard guard, Tun underlay, Tun link, Tun tunnel) {
        /** "passed", the label of the counter that grew, or "uncounted". */
        String result(Tun device, byte[] packet) throws Exception {
            Map<DropReason, Long> before = guard.counts(false).dropped();
            device.inject(packet);
            boolean passed =
                    Namespace.run("nft reset counter inet behind passed").contains("packets 1 ");
            return guard.counts(false).dropped().entrySet().stream()
                    .filter(counter -> !counter.getValue().equals(before.get(counter.getKey())))
                    .map(counter -> counter.getKey().label() + (passed ? " but passed" : ""))
                    .findFirst()
                    .orElse(passed ? "passed" : "uncounted");
        }

        /** Decapsulates as the kernel does: the inner packet keeps the priority of the outer one. */
        String gre(Tun device, String sender, String header, byte[] inner) throws Exception {
            Namespace.run("nft flush set inet behind priorities; flush chain inet behind decapsulated");
            assertThat(result(device, packet(sender, A, Outer.GRE.protocol(), prepend(header, inner))))
                    .as("other GRE tunnels must get their packets")
                    .isEqualTo("passed");
            String priority = Namespace.run("nft list set inet behind priorities")
                    .replaceAll("(?s).*elements = \\{ (\\S+).*", "$1");
            Namespace.run("nft add rule inet behind decapsulated meta priority set " + priority);
            return result(link, inner);
        }
    }

    private static void inside(Set<GuardRule> rules, Body body) throws Exception {
        Namespace.inside(() -> {
            try (NftGuard guard = NftGuard.open("mesh0");
                    Tun underlay = new Tun("eth0");
                    Tun link = new Tun("ol-link");
                    Tun tunnel = new Tun("mesh0")) {
                Namespace.run("sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth0.rp_filter=0"
                        + " net.ipv4.conf.ol-link.rp_filter=0 net.ipv4.conf.mesh0.rp_filter=0");
                Namespace.run("ip address add " + A + "/24 dev eth0");
                Namespace.run("ip -6 route add local fd42::/16 dev lo");
                Namespace.feed("nft -f -", """
                        table inet behind {
                          counter passed { }
                          set priorities { typeof meta priority; flags dynamic; }
                          chain decapsulated { type filter hook prerouting priority -500; }
                          chain input {
                            type filter hook input priority 400;
                            meta l4proto { 4, 17, 47 } add @priorities { meta priority } counter name passed drop
                          }
                        }
                        """);
                guard.replaceCarriers(new CarrierTable(rules, ADDRESSES));
                body.run(new Host(guard, underlay, link, tunnel));
            }
        });
    }

    /** A UDP packet from a peer's subnet to A's. */
    private static byte[] from(String source) {
        return udp(source, source.contains(":") ? "fd42:1::1" : "10.42.1.0");
    }

    private static byte[] udp(String from, String to) {
        if (!from.contains(":")) {
            return packet(from, to, UDP, new byte[8]);
        }
        return prepend(
                "6000000000081140",
                ByteBuffer.allocate(40)
                        .put(Ip.parse(from).bytes())
                        .put(Ip.parse(to).bytes())
                        .array());
    }

    private static byte[] prepend(String header, byte[] payload) {
        return HexFormat.of().parseHex(header + HexFormat.of().formatHex(payload));
    }

    private static byte[] toFouPort(byte[] inner) {
        return prepend("ffff%04x%04x0000".formatted(Outer.FOU.port(), 8 + inner.length), inner);
    }

    private static byte[] fou(String sender, byte[] inner) {
        return packet(sender, A, UDP, toFouPort(inner));
    }

    @Test
    void peerLinkCarriesOnlyThatPeersSubnets() throws Exception {
        inside(Set.of(LINK_OF_B), a -> {
            assertThat(a.result(a.link, from("10.42.2.255"))).isEqualTo("passed");
            assertThat(a.result(a.link, from("fd42:2::5"))).isEqualTo("passed");
            assertThat(a.result(a.link, from("10.42.3.0"))).isEqualTo("spoofed");
            assertThat(a.result(a.link, from("fd42:2:0:1::"))).isEqualTo("spoofed");
            assertThat(a.result(a.link, udp("10.42.2.5", A))).isEqualTo("not_ours");
            assertThat(a.result(a.link, udp("fd42:2::5", "fd42:3::5"))).isEqualTo("not_ours");
            assertThat(a.result(a.link, packet("10.42.2.5", "10.42.1.0", IPIP, from("10.42.3.5"))))
                    .isEqualTo("nested");
            assertThat(a.result(a.link, udp("fe80::2", "ff02::1"))).isEqualTo("uncounted");
            assertThat(a.result(a.underlay, from("10.42.3.5"))).isEqualTo("passed");
        });
    }

    @Test
    void sharedPortChecksBeforeDecapsulation() throws Exception {
        inside(Set.of(FOU, LINK_OF_B), a -> {
            byte[] good = from("10.42.2.5");
            byte[] nested = packet("10.42.2.5", "10.42.1.0", UDP, toFouPort(good));
            assertThat(a.result(a.underlay, fou(B, good))).isEqualTo("passed");
            assertThat(a.result(a.underlay, fou(X, good))).isEqualTo("stranger");
            assertThat(a.result(a.underlay, fou(C, good))).isEqualTo("spoofed");
            assertThat(a.result(a.underlay, fou(B, new byte[0]))).isEqualTo("spoofed");
            assertThat(a.result(a.underlay, fou(B, from("fd42:2::5")))).isEqualTo("malformed");
            assertThat(a.result(a.underlay, packet(B, A, UDP, toFouPort(good), new byte[] {1, 1, 1, 1}, 0)))
                    .isEqualTo("malformed");
            assertThat(a.result(a.link, nested)).isEqualTo("nested");
            assertThat(a.result(a.tunnel, nested)).isEqualTo("nested");
            assertThat(a.result(a.underlay, udp(X, A))).isEqualTo("passed");
        });
    }

    @Test
    void sharedLinkCarriesOnlyCheckedPackets() throws Exception {
        inside(Set.of(GRE), a -> {
            byte[] good = from("fd42:2::5");
            assertThat(a.result(a.link, good)).isEqualTo("malformed");
            assertThat(a.gre(a.underlay, B, PLAIN_GRE, good)).isEqualTo("passed");
            assertThat(a.gre(a.underlay, X, PLAIN_GRE, good)).isEqualTo("stranger");
            assertThat(a.gre(a.underlay, C, PLAIN_GRE, good)).isEqualTo("spoofed");
            assertThat(a.gre(a.underlay, B, PLAIN_GRE, udp("fd42:2::5", "fd42:3::5")))
                    .isEqualTo("not_ours");
            assertThat(a.gre(a.underlay, B, "200086dd60000000", good)).isEqualTo("malformed");
            assertThat(a.gre(a.underlay, B, "00000800", from("10.42.2.5"))).isEqualTo("malformed");
            assertThat(a.gre(a.tunnel, B, PLAIN_GRE, good)).isEqualTo("nested");
        });
    }

    @Test
    void onlyNamedPeersMaySendWithoutTunnel() throws Exception {
        inside(Set.of(LINK_OF_B, new GuardRule.WithoutTunnel(Set.of(Ipv4.parse(C)))), a -> {
            assertThat(a.result(a.underlay, from("10.42.3.5"))).isEqualTo("passed");
            assertThat(a.result(a.underlay, from("fd42:3::5"))).isEqualTo("spoofed");
            assertThat(a.result(a.underlay, from("10.42.2.5"))).isEqualTo("spoofed");
            assertThat(a.result(a.tunnel, from("10.42.2.5"))).isEqualTo("passed");
            assertThat(a.result(a.link, from("10.42.2.5"))).isEqualTo("passed");
            assertThat(a.result(a.underlay, from("10.42.1.5"))).isEqualTo("passed");
            assertThat(a.result(a.underlay, from(X))).isEqualTo("passed");
        });
    }

    @Test
    void stricterRuleWithoutTunnelWins() throws Exception {
        GuardRule onlyC = new GuardRule.WithoutTunnel(Set.of(Ipv4.parse(C)));
        inside(Set.of(onlyC, new GuardRule.WithoutTunnel(Set.of())), a -> {
            assertThat(a.result(a.underlay, from("10.42.3.5"))).isEqualTo("spoofed");
        });
    }

    @Test
    void countersSurviveReplacementAndRemoval() throws Exception {
        inside(Set.of(FOU), a -> {
            a.underlay.inject(fou(B, from("10.42.2.5")));
            a.underlay.inject(fou(X, from("10.42.2.5")));
            try (Packets packets = new Packets("far")) {
                packets.send(packet(A, B, UDP, toFouPort(new byte[100])));
            }
            GuardCounts counts = a.guard.counts(true);
            assertThat(counts.dropped()).containsEntry(DropReason.STRANGER, 1L);
            assertThat(counts.peers()).containsEntry(Ipv4.parse(B), new GuardCounts.Traffic(1, 56, 1, 128));
            for (Set<GuardRule> rules : List.<Set<GuardRule>>of(
                    Set.of(FOU, GRE), Set.of(new GuardRule.WithoutTunnel(Set.of())), Set.of(), Set.of(FOU))) {
                a.guard.replaceCarriers(new CarrierTable(rules, ADDRESSES));
                GuardCounts now = a.guard.counts(true);
                Map<Ipv4, GuardCounts.Traffic> peers = new HashMap<>(now.peers());
                peers.remove(GuardCounts.DIRECT, GuardCounts.Traffic.NONE);
                assertThat(new GuardCounts(now.dropped(), peers))
                        .as("%s", rules)
                        .isEqualTo(counts);
            }
        });
    }
}
