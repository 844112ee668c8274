package io.onlink.host.preflight;

import static io.onlink.host.preflight.UsedNetworksTest.write;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.metrics.Scrapes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Host a has the address 172.16.165.33, a route for 10.0.0.0/8, and the subnet 10.42.1.0/24. */
@Tag("netns")
class HiddenServersTest {
    private static final String OVERLAY = "--overlay-cidr=10.42.0.0/16";
    private static final String UNREACHABLE = "unreachable 10.42.0.0/16 metric 4294967295 proto 114";
    private static final String HERE = "172.16.165.33";
    private static final List<Peer> B =
            List.of(new Peer(new NodeName("b"), Ipv4.parse("172.16.165.244"), List.of(Prefix.parse("10.42.2.0/24"))));

    @TempDir
    Path root;

    private LinuxKernel kernel;

    private void onAHost(Namespace.Body body) throws Exception {
        Namespace.inside(() -> {
            run("ip address add " + HERE + "/24 dev far");
            run("ip route add 10.0.0.0/8 via 172.16.165.1");
            try (LinuxKernel opened = LinuxKernel.open("tunl1")) {
                kernel = opened;
                body.run();
            }
        });
    }

    private Config config(String flags) throws Exception {
        String all = "--config=/dev/null --tunnel=tunl1 --subnet=10.42.1.0/24 --state-dir=" + root + " " + flags;
        return FreshHost.reader().read(List.of(all.strip().split(" ", -1)), Map.of());
    }

    private HiddenServers start(String flags) throws Exception {
        return new HiddenServers(config(flags), kernel, root, Statuses.history());
    }

    private void connect(String from, String to) throws Exception {
        int local = Integer.reverseBytes(Ipv4.parse(from).bits());
        int remote = Integer.reverseBytes(Ipv4.parse(to).bits());
        write(root, "proc/thread-self/net/tcp", "0: %08X:D431 %08X:0016 01 0\n".formatted(local, remote));
    }

    private String problems(HiddenServers agent, List<Peer> peers) throws Exception {
        agent.judge(kernel.dump(), peers);
        return problems(agent);
    }

    private static String problems(HiddenServers agent) {
        return Statuses.of(agent).problems().stream()
                .map(problem -> (problem.isNote() ? "note: " : "") + problem.text())
                .collect(Collectors.joining("\n"));
    }

    @Test
    void hiddenServerIsReportedUntilItsRouteGoesOrTheAgentRestarts() throws Exception {
        String hidden = "the unreachable route for 10.42.0.0/16 hides 10.42.200.5 (TCP connection)";
        onAHost(() -> {
            connect(HERE, "10.42.200.5");
            run("ip route add " + UNREACHABLE);
            HiddenServers agent = start(OVERLAY);
            assertThat(problems(agent)).as("before the first pass").isEqualTo(hidden);
            assertThat(Scrapes.lines(agent)).contains("onlink_host_obstacles{kind=\"hides_route\"} 1.0");
            assertThat(problems(start(OVERLAY))).as("after a restart").isEqualTo(hidden);

            write(root, "proc/thread-self/net/tcp", "");
            assertThat(problems(agent, B)).as("after the connection").isEqualTo(hidden);
            assertThat(problems(start(OVERLAY), B)).isEmpty();
            run("ip route delete " + UNREACHABLE);
            assertThat(problems(agent, B)).isEmpty();
        });
    }

    @Test
    void hiddenNameServerIsAnErrorAndAfterARestartANote() throws Exception {
        onAHost(() -> {
            write(root, "etc/resolv.conf", "nameserver 10.42.2.53\n");
            HiddenServers agent = start("");
            assertThat(problems(agent)).isEmpty();
            assertThat(problems(agent, B)).isEqualTo("the subnet 10.42.2.0/24 of b hides 10.42.2.53 (name server)");

            // After a boot, the agent first restores the unreachable routes of the subnets that it knows.
            run("ip route add unreachable 10.42.2.0/24 metric 4294967295 proto 114");
            assertThat(problems(start(""), B))
                    .isEqualTo("note: the subnet 10.42.2.0/24 of b contains 10.42.2.53 (name server)");

            write(root, "etc/resolv.conf", "nameserver 172.16.165.1\n");
            assertThat(problems(agent, B)).isEmpty();
        });
    }

    @Test
    void ownSubnetHidesAServerOnlyWithABridge() throws Exception {
        onAHost(() -> {
            connect(HERE, "10.42.1.9");
            assertThat(problems(start(""))).isEmpty();
            assertThat(problems(start("--bridge=mybr0")))
                    .isEqualTo("the subnet 10.42.1.0/24 of this host hides 10.42.1.9 (TCP connection)");
        });
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a peer's workload  | 172.16.165.33 | 10.42.2.9   | 10.42.2.0/24 via 172.16.165.244 dev tunl1 onlink proto 114
        a hand-made mesh   | 172.16.165.33 | 10.42.2.9   | 10.42.2.0/24 via 172.16.165.244 dev tunl1 onlink
        a dead peer        | 10.42.1.0     | 10.42.3.9   | 10.9.0.0/16 dev far
        a local pod        | 172.16.165.33 | 10.42.1.9   | 10.42.1.9 dev far
        a LAN of a peer    | 172.16.165.33 | 192.168.7.9 | 192.168.7.0/24 via 172.16.165.244 dev tunl1 onlink proto 114
        outside of overlay | 172.16.165.33 | 10.43.0.9   | 10.9.0.0/16 dev far
        """)
    void connectionOfTheMeshIsNoOverlap(String name, String from, String to, String route) throws Exception {
        onAHost(() -> {
            connect(from, to);
            run("ip route add " + UNREACHABLE);
            run("ip route add " + route);
            assertThat(problems(start(OVERLAY), B)).isEmpty();
            assertThat(new Overlaps(config(OVERLAY), kernel, root, true).all()).isEmpty();
        });
    }

    @Test
    void serverWithItsOwnRouteOverlapsButIsNotHidden() throws Exception {
        onAHost(() -> {
            connect(HERE, "10.42.200.5");
            write(root, "etc/resolv.conf", "nameserver 10.42.200.53\nnameserver 10.42.201.53\n");
            run("ip route add 10.42.200.0/24 via 172.16.165.1");
            assertThat(new Overlaps(config(OVERLAY), kernel, root, true).all())
                    .extracting(overlap -> overlap.used().toString())
                    .containsExactly("10.42.200.0/24", "10.42.201.53/32");
            write(root, "etc/resolv.conf", "");
            run("ip route add " + UNREACHABLE);
            assertThat(problems(start(OVERLAY), B)).isEmpty();
        });
    }
}
