package io.onlink.cli.query;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.HttpServer;
import io.onlink.base.http.Response;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("netns")
class DoctorTest {
    private static final String NOTHING = "0: nothing on this host blocks the mesh\n";

    @TempDir
    private Path directory;

    /** A host at 172.16.165.33 with a tunnel, without an agent. */
    private void onAHost(Namespace.Body body) throws Exception {
        Namespace.inside(() -> {
            run("ip address add 172.16.165.33/24 dev far");
            run("ip route add default via 172.16.165.1");
            if (!run("ip link show").contains(" tunl0")) {
                run("ip link add tunl0 type veth peer name other");
            }
            ProcFiles.write("ip_forward", 0);
            body.run();
        });
    }

    /** The exit status and the findings. */
    private String doctor(boolean fix, boolean json, String... flags) throws Exception {
        return output(fix, json, flags).replaceAll("(?m)^(checked|not judged): .*\n", "");
    }

    private String output(boolean fix, boolean json, String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of(
                "--node-name=a", "--subnet=10.42.1.0/24", "--run-dir=" + directory, "--state-dir=" + directory));
        // The test machine's kernel may lack WireGuard, which would add a note.
        Config config = FreshHost.reader()
                .read(all, Map.of("ONLINK_CONFIG", "/dev/null", "ONLINK_WIREGUARD", "never", "ONLINK_RELAY", "off"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = Doctor.run(
                config, fix, inTheWay -> false, List.of(), json, new PrintStream(out, true, StandardCharsets.UTF_8));
        return status + ": " + out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aPlainHostHasNoProblems() throws Exception {
        onAHost(() -> {
            assertThat(doctor(false, false)).isEqualTo(NOTHING);
            assertThat(doctor(false, true)).isEqualTo("0: []\n");
            assertThat(ProcFiles.read("ip_forward")).hasValue(0);
        });
    }

    @Test
    void saysWhatItHasCheckedAndWhatNot() throws Exception {
        onAHost(() -> {
            String set = IntStream.range(0, 5000)
                    .mapToObj(i -> "198.18." + i / 250 + "." + i % 250)
                    .collect(Collectors.joining(","));
            Namespace.feed(
                    "nft -f -",
                    "add table ip f; add set ip f bad { type ipv4_addr; elements = {" + set + "}; };"
                            + " add chain ip f i { type filter hook input priority 0; }; add rule ip f i ip saddr @bad drop");
            assertThat(output(false, false)).isEqualTo(NOTHING + """
        not judged: the firewall set ip f bad has more than 4,096 elements, so rules that use it were not judged
        not judged: other hosts and the paths to them, because no agent of this version is running here
        checked: kernel modules, network managers, packet guard, settings, MTU, forwarding, firewall, \
        connection tracking, routes to 0 peers, workloads, networks in use, gossip port
        """);
            assertThat(output(false, true)).isEqualTo("0: []\n");
        });
    }

    @Test
    void everyPeerIsChecked() throws Exception {
        onAHost(() -> {
            run("ip link set tunl0 up");
            Namespace.feed(
                    "ip -batch -",
                    IntStream.range(2, 100)
                            .mapToObj(i -> "route add 10.42." + i + ".0/24 via 172.16.165." + (100 + i)
                                    + " dev tunl0 onlink proto 114\n")
                            .collect(Collectors.joining()));
            run("ip route add 10.42.99.0/25 dev far");
            assertThat(doctor(false, false)).startsWith("1: shadowed: packets to the peer's subnet 10.42.99.0/24");
        });
    }

    @Test
    void problemsOfTheAgentAreIncluded() throws Exception {
        Problem elsewhere = Code.NO_TUNNEL.error("b: no tunnel packet arrives").about("b");
        Problem here = Code.NAME_IN_USE.error("the name a is in use");
        onAHost(() -> {
            assertThat(withAgent(Code.KEY_FILE.note("no key"))).isEqualTo(NOTHING);
            assertThat(withAgent(elsewhere))
                    .isEqualTo("0: note: b: no tunnel packet arrives\nnothing on this host blocks the mesh\n");
            assertThat(withAgent(elsewhere, here)).isEqualTo("1: name_in_use: the name a is in use\n");
            run("iptables -A INPUT -p 4 -j DROP");
            assertThat(withAgent(elsewhere)).startsWith("1: firewall_input: ").hasLineCount(1);
        });
    }

    @Test
    void fixNeverRunsTheAdviceOfTheAgent() throws Exception {
        Path mark = directory.resolve("mark");
        onAHost(() -> assertThat(withAgent(true, Code.NETWORKD.error("managed").run("run", "touch " + mark)))
                .contains("touch " + mark));
        assertThat(mark).doesNotExist();
    }

    private String withAgent(Problem... problems) throws Exception {
        return withAgent(false, problems);
    }

    private String withAgent(boolean fix, Problem... problems) throws Exception {
        String page = Stream.of(problems).map(Problem::encode).collect(Collectors.joining());
        try (HttpServer agent =
                new HttpServer(List.of(new Endpoint("GET", "/v1/problems", false, () -> Response.lines(200, page))))) {
            agent.bindUnix(directory.resolve("onlink.sock"));
            return doctor(fix, false);
        }
    }

    @Test
    void fixSaysThatItHasDoneNothing() throws Exception {
        onAHost(() -> assertThat(doctor(true, false, "--mtu=1500"))
                .endsWith("\n--fix has no safe repair for this; it has changed nothing\n"));
    }

    @Test
    void ipv6ForwardingIsChecked() throws Exception {
        onAHost(() -> {
            String[] flags = {"--subnet=fd42:1::/64", "--overlay-cidr=10.42.0.0/16,fd42::/16", "--ip-forward=false"};
            assertThat(doctor(false, false, flags)).contains("forwarding: net.ipv6.conf.all.forwarding is 0");
            run("sysctl -w net.ipv6.conf.all.forwarding=1");
            assertThat(doctor(false, false, flags)).doesNotContain("net.ipv6");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ip link show               | --mtu=1500           | mtu: the setting mtu is 1500, but the underlay carries 1480
            ip address add 10.42.1.1/24 dev tunl1 | --bridge=mybr0 | workload: tunl1 has the network 10.42.1.0/24 too
            ip link show               | --bridge=far         | settings: bridge: far is of kind veth, not a bridge
            ip link show               | --node-ip=172.16.1.1 | settings: node-ip: 172.16.1.1 is not an address of this host
            ip address flush dev far   | --mtu=1400           | node-ip: this host has no IPv4 route to other hosts
            iptables -P FORWARD DROP   | --mtu=1400           | firewall_forward: the policy of the firewall chain ip filter FORWARD
            iptables -A INPUT -p 4 -j DROP | --mtu=1400       | firewall_input: a rule of the firewall chain ip filter INPUT
            iptables -A OUTPUT -p udp --dport 5114 -j DROP | --mtu=1400 | firewall_input: a rule of the firewall chain ip filter OUTPUT
            ip link property add dev far altname lan0 | --bridge=lan0 | settings: bridge: lan0 is an alternative name of the link far
            """)
    void aProblemIsOneLine(String command, String flag, String line) throws Exception {
        onAHost(() -> {
            run(command);
            assertThat(doctor(false, false, flag)).startsWith("1: " + line).hasLineCount(1);
        });
    }

    /** Routes of the mesh exist, but another setting of the host keeps packets from them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ip rule add to 10.42.2.0/24 table 77; ip route add default dev far table 77 | shadowed: packets to the peer's subnet 10.42.2.0/24 leave through far
            ip route add 172.16.165.244 dev far src 172.16.165.99 | source: packets from tunl0 to the peer 172.16.165.244 have the source 172.16.165.99
            ip route add 172.16.165.244 dev tunl1 src 172.16.165.33; sysctl -w net.ipv4.conf.far.rp_filter=1 | rp_filter: rp_filter is strict on far
            """)
    void aProblemWithAPeerIsOneLine(String commands, String line) throws Exception {
        onAHost(() -> {
            run("ip address add 172.16.165.99/32 dev far");
            run("ip link set tunl0 up");
            run("ip route add 10.42.2.0/24 via 172.16.165.244 dev tunl0 onlink proto 114");
            for (String command : commands.split("; ", -1)) {
                run(command);
            }
            assertThat(doctor(false, false)).startsWith("1: " + line).hasLineCount(1);
        });
    }

    /** A firewall that accepts replies lets gossip and probes pass, once this host has contacted the peer. */
    @Test
    void notesDoNotCount() throws Exception {
        onAHost(() -> {
            run("iptables -P INPUT DROP");
            run("iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT");
            assertThat(doctor(false, false))
                    .startsWith("0: note: new hosts cannot join through this one: port 5114 is open only for ")
                    .contains(
                            "\nnote: the policy of the firewall chain ip filter INPUT accepts IP protocol 4 (IPIP) from a peer only ")
                    .endsWith("\nnothing on this host blocks the mesh\n")
                    .contains("closes ports that the settings use: 5117/udp for a fallback, 5115/tcp for the"
                            + " metrics, 5116/udp inside the mesh;")
                    .hasLineCount(4);
        });
    }

    /** The command creates an empty table. */
    @Test
    void listingLegacyRulesChangesNothing() throws Exception {
        onAHost(() -> {
            run("iptables-legacy -S");
            assertThat(doctor(false, false)).isEqualTo(NOTHING);
        });
    }

    @Test
    void aPortInUseIsFound() throws Exception {
        onAHost(() -> {
            try (ServerSocket other = new ServerSocket(5114, 1, InetAddress.getByName("172.16.165.33"))) {
                assertThat(doctor(false, false)).startsWith("1: port: ").contains("TCP port " + other.getLocalPort());
            }
            assertThat(doctor(false, false)).isEqualTo(NOTHING);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.0/8     | true  | 1: hides_route: the unreachable route for 10.42.0.0/16 hides 10.42.200.5 (TCP
            10.0.0.0/8     | false | 0: note: overlay-cidr 10.42.0.0/16 contains 10.42.200.5/32, which this host uses
            10.42.200.0/24 | true  | 0: note: overlay-cidr 10.42.0.0/16 contains 10.42.200.0/24, which this host uses
            """)
    void serverInTheOverlayIsNamedBeforeTheStart(String route, boolean unreachable, String line) throws Exception {
        onAHost(() -> {
            run("ip address add 10.42.200.5/32 dev lo");
            InetAddress server = InetAddress.getByName("10.42.200.5");
            try (ServerSocket listener = new ServerSocket(0, 1, server);
                    Socket client =
                            new Socket(server, listener.getLocalPort(), InetAddress.getByName("172.16.165.33"), 0)) {
                client.setSoLinger(true, 0);
                run("ip address delete 10.42.200.5/32 dev lo");
                run("ip route add " + route + " via 172.16.165.1");
                assertThat(doctor(false, false, "--overlay-cidr=10.42.0.0/16", "--overlay-unreachable=" + unreachable))
                        .startsWith(line);
            }
        });
    }

    @Test
    void missingLanIsNamedWithoutAnAgent() throws Exception {
        onAHost(() -> assertThat(doctor(false, false, "--overlay-cidr=10.42.0.0/16", "--lan=192.168.75.0/24"))
                .startsWith("0: note: lan: no link of this host has an address in 192.168.75.0/24"));
    }

    @ParameterizedTest
    @CsvSource({
        "--http=node-ip:5115 --node-ip=192.0.2.1, 192.0.2.1:5115",
        "--http=192.0.2.1:80, 192.0.2.1:80",
        "--http=0.0.0.0:5115, 192.0.2.1:5115",
        "--http=node-ip:5115 --node-ip=172.16.165.33 --public-ip=192.0.2.77, 192.0.2.77:5115",
        "--http=node-ip:5115 --node-ip=172.16.165.33,",
        "--node-ip=192.0.2.1 --public-ip=192.0.2.77,",
        "--http=off --node-ip=192.0.2.1,"
    })
    void metricsOnAPublicAddressGetANote(String flags, String place) throws Exception {
        onAHost(() -> {
            run("ip address add 169.254.114.53/32 dev lo");
            run("ip address add 192.0.2.1/24 dev far");
            assertThat(doctor(false, false, flags.split(" ", -1)))
                    .startsWith(place == null ? NOTHING : "0: note: anyone who reaches " + place + " can read ");
        });
    }

    @Test
    void forwardingIsEnabledOnRequest() throws Exception {
        onAHost(() -> {
            String problem = "net.ipv4.ip_forward is 0, so packets between the mesh and this node's subnet are dropped;"
                    + " run: sysctl -w net.ipv4.ip_forward=2";
            assertThat(doctor(false, false, "--ip-forward=false")).isEqualTo("1: forwarding: " + problem + "\n");
            assertThat(doctor(true, true, "--ip-forward=false"))
                    .isEqualTo("0: [{\"check\":\"forwarding\",\"text\":\"" + problem + "\",\"fixed\":true,"
                            + "\"code\":\"forwarding\",\"command\":\"sysctl -w net.ipv4.ip_forward=2\"}]\n");
            assertThat(doctor(true, false, "--ip-forward=false")).isEqualTo(NOTHING);
        });
    }
}
