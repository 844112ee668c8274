package io.onlink.linux;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Prefix;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.workload.nft.NatScope;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.host.preflight.EarlyWorkloads;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which packets of workloads leave the host, with an agent and after a boot without one. TUN devices replace all links. */
@Tag("netns")
class WorkloadEdgeTest {
    private static final List<Prefix> SUBNETS = List.of(Prefix.parse("10.42.1.0/24"));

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
                ContainerBridges.USUAL))) {
            table.ensure();
        }
    }

    private void store() throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of(
                                "--config=/dev/null --node-name=a --subnet=auto --overlay-cidr=10.42.0.0/16 --bridge=mybr0 --masquerade --dns"
                                        .split(" ", -1)),
                        Map.of());
        try (LinuxKernel kernel = LinuxKernel.open("mesh0")) {
            ListFile.workloads(StateDirectory.of(state)).keepNow(EarlyWorkloads.lines(config, SUBNETS, kernel.dump()));
        }
    }

    @Test
    void version1NamesTheBridgesThatLeadToOtherMachines() throws Exception {
        Namespace.inside(() -> {
            feed("ip -batch -", """
                    link del tunl1
                    link add br-1a type bridge
                    link add veth1234567 master br-1a type veth
                    link add br-lan type bridge
                    tuntap add card mode tap
                    link set card master br-lan
                    link add br-wan up type bridge
                    address add 192.0.2.1/24 dev br-wan
                    route add default via 192.0.2.254
                    """);
            store();
        });
        assertThat(state.resolve("workloads"))
                .content(StandardCharsets.ISO_8859_1)
                .startsWith("""
                onlink workloads 1
                --tunnel=tunl0
                --bridge=mybr0
                --masquerade=true
                --forward-rules=false
                --ip-forward=true
                --dns=true
                --subnet=10.42.1.0/24
                --overlay-cidr=10.42.0.0/16
                br-lan
                br-wan
                """);
        assertThat(EarlyWorkloads.read(state).orElseThrow().bridges().except()).containsExactly("br-lan", "br-wan");
    }
}
