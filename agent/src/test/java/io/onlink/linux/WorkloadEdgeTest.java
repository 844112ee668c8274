package io.onlink.linux;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.boot.EarlyWorkloads;
import io.onlink.feature.services.command.containers.ContainersDaemon;
import io.onlink.feature.workload.nft.NatScope;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Table;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which packets of workloads leave the host, with an agent and after a boot without one. TUN devices replace all links. */
@Tag("netns")
class WorkloadEdgeTest {
    private static final List<Prefix> SUBNETS = List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("fd42:0:0:1::/64"));

    @TempDir
    Path state;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent | SYN | 10.42.1.2 | 203.0.113.5  | 192.0.2.1
            agent | FIN | 10.42.1.2 | 203.0.113.5  |
            agent | FIN | 10.42.1.2 | 10.42.2.2    | 10.42.1.2
            agent | FIN | 10.42.1.2 | 192.168.5.2  | 10.42.1.2
            agent | FIN | 10.42.1.2 | 192.168.6.2  |
            agent | FIN | 10.42.2.2 | 192.168.75.2 |
            agent | FIN | 10.42.2.2 | 10.42.1.2    | 10.42.2.2
            agent | FIN | 10.9.9.9  | 203.0.113.5  | 10.9.9.9
            agent | SYN | 10.9.9.9  | 10.42.3.2    | 10.42.1.0
            boot  | SYN | 10.42.1.2 | 203.0.113.5  | 192.0.2.1
            boot  | FIN | 10.42.1.2 | 203.0.113.5  |
            boot  | SYN | 10.42.1.2 | 10.42.3.2    |
            """)
    void packetLeavesWithThisSourceOrNotAtAll(String writer, String flag, String from, String to, String source)
            throws Exception {
        Namespace.inside(() -> {
            run("ip link del tunl1");
            run(
                    "sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0 net.ipv4.ip_forward=1 net.netfilter.nf_conntrack_checksum=0");
            Tun uplink = new Tun("eth0");
            try (uplink;
                    Tun bridge = new Tun("mybr0");
                    Tun project = new Tun("br-1a");
                    Tun mesh = new Tun("mesh0")) {
                feed("ip -batch -", """
                        address add 192.0.2.1/24 dev eth0
                        route add default dev eth0
                        route add 10.42.2.0/24 dev mesh0
                        route add 192.168.5.0/24 dev mesh0
                        """);
                feed("nft -f -", """
                        table ip seen {
                          set sources { type ipv4_addr; flags dynamic; }
                          chain last { type filter hook postrouting priority 400; add @sources { ip saddr }; }
                        }
                        """);
                if (writer.equals("boot")) {
                    store();
                    EarlyWorkloads.read(state).orElseThrow().restore();
                    assertThat(run("ip address show mybr0")).contains("10.42.1.1/24");
                } else {
                    writeAsAgent();
                }
                byte[] tcp = HexFormat.of()
                        .parseHex("04000050000000010000000050" + (flag.equals("SYN") ? "02" : "11") + "ffff00000000");
                Map.of("10.42.1.2", bridge, "10.42.2.2", mesh, "10.9.9.9", project)
                        .get(from)
                        .inject(Packets.packet(from, to, 6, tcp));
                assertThat(run("nft list set ip seen sources")
                                .lines()
                                .map(String::strip)
                                .filter(line -> line.startsWith("elements")))
                        .isEqualTo(source == null ? List.of() : List.of("elements = { " + source + " }"));
            }
        });
    }

    private static void writeAsAgent() throws KernelException {
        try (NatTable table = new NatTable(new NatScope(
                SUBNETS,
                List.of(Prefix.parse("10.42.0.0/16")),
                List.of(Prefix.parse("192.168.75.0/24")),
                List.of(Prefix.parse("192.168.0.0/16")),
                List.of("mesh0", "ol-+", "eth0"),
                "mybr0",
                new ContainerBridges(List.of("br-1a"), List.of()),
                new NatScope.Entrances(List.of("mesh0", "mybr0"), List.of())))) {
            table.ensure();
        }
    }

    private static Config config() throws Exception {
        return FreshHost.reader()
                .read(
                        List.of(
                                "--config=/dev/null --node-name=a --subnet=auto --overlay-cidr=10.42.0.0/16,fd42::/48 --bridge=mybr0 --masquerade --dns"
                                        .split(" ", -1)),
                        Map.of());
    }

    private void store(String... earlier) throws Exception {
        try (LinuxKernel kernel = LinuxKernel.open("mesh0")) {
            ListFile.workloads(StateDirectory.of(state))
                    .keepNow(EarlyWorkloads.lines(config(), SUBNETS, kernel.dump(), Set.of(), List.of(earlier)));
        }
    }

    @Test
    void bootAfterASubnetConflictRestoresOnlyTheUnreachableRoute() throws Exception {
        Namespace.inside(() -> {
            run("ip address add 10.42.1.7/24 dev far");
            // A pass reads the kernel before it repairs the unreachable route, so only its plan has that route.
            Plan plan =
                    new Plan(List.of(), Map.of(), Plan.EMPTY.kept(), Set.of(Prefix.parse("10.42.0.0/16")), Set.of());
            try (LinuxKernel kernel = LinuxKernel.open("mesh0")) {
                ReconcileResult result = new ReconcileResult(
                        PeerView.EMPTY, plan, kernel.dump(), Table.EMPTY, List.of(), List.of(), true, List.of(), 1440);
                Status status = new Status(true, true, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());
                EarlyWorkloads.keeper(config(), SUBNETS, StateDirectory.of(state))
                        .afterPass(Reports.of(
                                "event", 0, result, status, new PassReport.Members(0, 0, 0, 0), false, List.of()));
            }
        });
        Namespace.inside(() -> {
            run("sysctl -w net.ipv4.ip_forward=0");
            run("ip link add mybr0 type bridge");

            EarlyWorkloads.read(state).orElseThrow().restore();

            assertThat(run("ip route show proto 114")).contains("unreachable 10.42.0.0/16");
            assertThat(run("ip address show mybr0")).doesNotContain("10.42.1.1");
            assertThat(run("nft list ruleset")).isEmpty();
            assertThat(run("sysctl -n net.ipv4.ip_forward")).isEqualTo("0");
        });
    }

    @Test
    void version1NamesTheBridgesThatLeadToOtherMachines() throws Exception {
        Namespace.inside(() -> {
            feed("ip -batch -", """
                    link del tunl1
                    link add docker0 type bridge
                    link add veth1234567 master docker0 type veth
                    link add shop type bridge
                    link add br-lan type bridge
                    link add br-dmz type bridge
                    tuntap add card mode tap
                    link set card master br-dmz
                    link add podman0 up type bridge
                    address add 192.0.2.1/24 dev podman0
                    route add default via 192.0.2.254
                    """);
            store("containers shop", "containers br-dmz");
        });
        assertThat(state.resolve("workloads"))
                .content(StandardCharsets.ISO_8859_1)
                .startsWith("""
                onlink workloads 1
                --tunnel=tunl0
                --bridge=mybr0
                --masquerade=true
                --forward-rules=auto
                --ip-forward=true
                --dns=true
                --subnet=10.42.1.0/24
                --subnet=fd42:0:0:1::/64
                --overlay-cidr=10.42.0.0/16
                --overlay-cidr=fd42::/48
                containers docker0
                containers shop
                machines podman0
                """);
    }

    @ParameterizedTest
    @CsvSource({"shop, 1", "podman0, 1", "br-100, 0", "br-ex, 0", "office, 0"})
    void afterABootOnlyContainersReachTheNameServer(String name, int queries) throws Exception {
        Namespace.inside(() -> {
            feed(
                    "ip -batch -",
                    "link del tunl1\nlink add docker0 type bridge\nlink add shop type bridge\nlink add office type bridge\n");
            store("containers shop", "containers office");
            feed(
                    "ip -batch -",
                    "link del shop\nlink del office\nlink set lo up\naddress add 169.254.114.53/32 dev lo\n");
            run("sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0");
            feed(
                    "nft -f -",
                    "table ip seen { chain last { type filter hook input priority 400; udp dport 53 counter; }; }\n");
            try (Tun uplink = new Tun("br-ex");
                    Tun office = new Tun("office")) {
                EarlyWorkloads.read(state).orElseThrow().restore();
                try (Tun shop = new Tun("shop");
                        Tun project = new Tun("podman0");
                        Tun lan = new Tun("br-100")) {
                    Map.of("br-ex", uplink, "office", office, "shop", shop, "podman0", project, "br-100", lan)
                            .get(name)
                            .inject(Packets.packet(
                                    "172.18.0.2",
                                    "169.254.114.53",
                                    Packets.UDP,
                                    HexFormat.of().parseHex("0400003500080000")));
                }
            }
            assertThat(run("nft list table ip seen")).contains("packets " + queries + " ");
        });
    }

    @Test
    void newNetworkIsTrustedWithoutAnAgent() throws Exception {
        Namespace.inside(() -> {
            feed("ip -batch -", """
                    link del tunl1
                    link add shop type bridge
                    link add podman1 type bridge
                    tuntap add card mode tap
                    link set card master podman1
                    """);
            store("containers shop");
            run("ip link del shop");
            EarlyWorkloads.read(state).orElseThrow().restore();
            feed("ip -batch -", """
                    link add br-e123456789ab type bridge
                    link add br-ex type bridge
                    link add br-0123456789ab type bridge
                    link set card master br-0123456789ab
                    link del podman1
                    """);
            // The table of the last release has no chain for containers.
            run("nft add table inet onlink-sources");
            ContainersDaemon.trustBridges();
            ContainersDaemon.trustBridges();
            assertThat(run("nft list chain inet onlink-dns containers"))
                    .containsOnlyOnce("br-e123456789ab")
                    .contains("shop", "podman2")
                    .doesNotContain("br-ex", "br-0123456789ab", "podman1");
        });
    }
}
