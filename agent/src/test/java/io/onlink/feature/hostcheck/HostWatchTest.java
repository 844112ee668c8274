package io.onlink.feature.hostcheck;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Problem;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class HostWatchTest {
    private static final TunnelSettings LINKS = links("10.42.1.0/24", false);
    private static final PeerView B_AND_C =
            PeerView.of(Claims.atA(), Claims.of("b 172.16.165.244 10.42.2.0/24\nc 172.16.165.245 10.42.3.0/24"));

    private static final TunnelSettings WITH_BRIDGE =
            new TunnelSettings(Namespace.TUNNEL, LINKS.subnets(), LINKS.nodeIp(), 0, "mybr0", true);

    private static final String DOCKER = "-N DOCKER-USER; -A FORWARD -j DOCKER-USER; ";

    private LinuxKernel kernel;
    private HostWatch watch;
    private ReconcileResult result;

    private static TunnelSettings links(String subnet, boolean forwarding) {
        return new TunnelSettings(
                Namespace.TUNNEL, List.of(Prefix.parse(subnet)), Ipv4.parse("172.16.165.33"), 0, "", forwarding);
    }

    private void onAHost(Namespace.Body body) throws Exception {
        Namespace.inside(() -> {
            run("ip address add 172.16.165.33/24 dev far");
            run("sysctl -w net.ipv4.ip_forward=1");
            try (LinuxKernel opened = LinuxKernel.open(Namespace.TUNNEL)) {
                kernel = opened;
                body.run();
            }
        });
    }

    private void pass(TunnelSettings links, PeerView view) throws KernelException {
        result = new Reconciler(kernel, links, Integer.MAX_VALUE, List.of()).reconcile(dump -> view, dst -> true);
        watch = new HostWatch(kernel, links, Carriers.PLAIN, config());
    }

    private List<String> check(boolean all) throws KernelException {
        return watch.check(result.dump(), result.hops(), PathFacts.NONE, all).stream()
                .map(Problem::text)
                .toList();
    }

    /** Adds a rule that has priority over the route to a peer. */
    private static void shadow(String subnet) throws Exception {
        run("ip rule add to " + subnet + " table 77");
        run("ip route replace default dev far table 77");
    }

    @ParameterizedTest
    @CsvSource({"PASSES, 0", "FAILS, 1"})
    void portOfTheFallbackCountsWhenAPathFails(Trial probes, int problems) throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet", "10.42.1.0/24"), Map.of());
        Carriers carriers = Selection.of(new LocalHost(config, LINKS, true, Optional.empty(), Neighbours.NONE));
        Peer b = new Peer(
                new NodeName("b"),
                Ipv4.parse("172.16.165.244"),
                List.of(Prefix.parse("10.42.2.0/24")),
                0,
                Set.of(Feature.UDP));
        PathFacts paths = new PathFacts() {
            @Override
            public Trial inUse(NodeName peer, Family family) {
                return probes;
            }
        };
        onAHost(() -> {
            run("iptables -A INPUT -p udp --dport 5117 -j DROP");
            pass(LINKS, new PeerView(List.of(b), List.of()));
            assertThat(new HostWatch(kernel, LINKS, carriers, config())
                            .check(result.dump(), result.hops(), paths, true))
                    .hasSize(problems)
                    .allMatch(problem -> !problem.isNote() && problem.command().contains("--dport 5117"));
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        10.42.0.0/20 dev far            | error: the subnet 10.42.2.0/24 of b hides a part of another route, to 10.42.0.0/20
        10.42.2.0/24 dev far metric 100 | note: the subnet 10.42.2.0/24 of b hides another route, to 10.42.2.0/24
        192.168.64.0/18 dev far         | note: the LAN 192.168.75.0/24 of b hides a part of another route, to 192.168.64.0/18
        10.0.0.0/8 dev far              | ""
        10.42.0.0/16 dev far            | ""
        128.0.0.0/1 dev far             | ""
        10.42.16.0/20 dev far           | ""
        192.168.8.0/21 dev far          | note: the LAN 192.168.9.0/24 has no gateway now, and hides a part of another route, to 192.168.8.0/21
        blackhole 10.42.0.0/20          | ""
        """)
    void routeThatTheMeshHidesIsNamed(String route, String expected) throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of("--subnet=10.42.1.0/24", "--overlay-cidr=10.42.0.0/16", "--accept-lans=192.168.0.0/16"),
                        Map.of());
        Peer b = B_AND_C.peers().get(0).withLanRoutes(List.of(Prefix.parse("192.168.75.0/24")));
        onAHost(() -> {
            pass(LINKS, new PeerView(List.of(b), List.of()));
            watch = new HostWatch(kernel, LINKS, Carriers.PLAIN, config);
            run("ip route add unreachable 192.168.9.0/24 metric 4294967295 proto 114");
            assertThat(check(true)).isEmpty();
            run("ip route add " + route);
            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(
                                    watch.check(kernel.dump(), result.hops(), PathFacts.NONE, true).stream()
                                            .map(problem -> (problem.isNote() ? "note: " : "error: ") + problem.text())
                                            .collect(Collectors.joining("\n")))
                            .isEqualTo(expected));
        });
    }

    @Test
    void routeThatTheOwnSubnetHidesIsNamed() throws Exception {
        Config config = FreshHost.reader()
                .read(List.of("--subnet=10.42.1.0/24", "--overlay-cidr=10.42.0.0/16", "--bridge=mybr0"), Map.of());
        onAHost(() -> {
            run("ip route add 10.42.0.0/20 dev far");
            assertThat(new HiddenRoutes(kernel, config, config.subnets()).find(kernel.dump(), List.of()))
                    .extracting(Problem::text)
                    .containsExactly(
                            "the subnet 10.42.1.0/24 of this host hides a part of another route, to 10.42.0.0/20");
        });
    }

    @Test
    void routeAroundAMeshWithoutOverlayIsNoProblem() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet=10.42.1.0/24"), Map.of());
        onAHost(() -> {
            run("ip route add 10.32.0.0/11 dev far");
            pass(LINKS, B_AND_C);
            watch = new HostWatch(kernel, LINKS, Carriers.PLAIN, config);
            assertThat(check(true)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void secondCardIsNoProblemThroughSharedNat(boolean behindNat, int problems) throws Exception {
        Peer b = new Peer(
                new NodeName("b"),
                Ipv4.parse("172.16.165.244"),
                List.of(Prefix.parse("10.42.2.0/24")),
                0,
                Set.of(),
                0,
                List.of(),
                new SharedNat(behindNat, Optional.empty(), false, false),
                false,
                PairMode.PLAIN);
        onAHost(() -> {
            run("ip address add 172.16.166.11/24 dev far");
            run("ip route add 172.16.165.244 dev far src 172.16.166.11");
            pass(LINKS, new PeerView(List.of(b), List.of()));
            assertThat(watch.check(result.dump(), result.hops(), PathFacts.NONE, true))
                    .hasSize(problems)
                    .noneMatch(problem -> problem.advice().contains("node-ip="));
        });
    }

    @Test
    void ruleForTheSeedIsNamedWithoutAnyPeer() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet=10.42.1.0/24", "--seed=172.16.165.244"), Map.of());
        onAHost(() -> {
            run("iptables -A INPUT -s 172.16.0.0/12 -p udp -j DROP");
            run("iptables -A FORWARD -d 169.254.169.254 -j DROP");
            pass(LINKS, new PeerView(List.of(), List.of()));
            watch = new HostWatch(kernel, LINKS, Carriers.PLAIN, config);
            assertThat(check(true)).singleElement().asString().contains("drops gossip (port 5114) from other hosts");
        });
    }

    /** Each host restricts its workloads in some rule, and has a later rule or policy that drops the mesh. */
    @ParameterizedTest
    @CsvSource({
        "-A FORWARD -j NFLOG; -P FORWARD DROP, iptables -A FORWARD -i $link",
        DOCKER + "-P FORWARD DROP, iptables -I DOCKER-USER -i $link",
        DOCKER + "-A DOCKER-USER -d 192.0.2.1 -j DROP; -P FORWARD DROP, iptables -A FORWARD -i $link",
        DOCKER + "-A DOCKER-USER -j DROP, ''",
        "-A FORWARD -d 192.0.2.1 -j DROP; -A FORWARD -i tunl1 -j DROP; -A FORWARD -j DROP,"
                + " iptables -I FORWARD 2 -i $link",
        "-N OWN; -A FORWARD -j OWN; -A OWN -d 192.0.2.1 -j DROP; -A OWN -j DROP, ''"
    })
    void noCommandOverridesARestriction(String rules, String first) throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet=10.42.1.0/24", "--forward-rules=false"), Map.of());
        onAHost(() -> {
            pass(WITH_BRIDGE, B_AND_C);
            for (String rule : rules.split("; ", -1)) {
                run("iptables " + rule);
            }
            List<Problem> found = new HostWatch(kernel, WITH_BRIDGE, Carriers.PLAIN, config)
                    .check(result.dump(), result.hops(), PathFacts.NONE, true);
            assertThat(found).isNotEmpty();
            assertThat(found.stream()
                            .map(problem -> problem.command().replaceFirst(".*?; do (.*?) -j ACCEPT.*", "$1"))
                            .collect(Collectors.joining()))
                    .isEqualTo(first);
        });
    }

    @Test
    void ruleForLoopbackHidesNoDropIfPeersAreOnSeveralNics() throws Exception {
        onAHost(() -> {
            run("ip link add second up type veth peer name other");
            run("ip route add 172.16.165.245 dev second src 172.16.165.33");
            run("iptables -A INPUT -i lo -j ACCEPT");
            run("iptables -A INPUT -p 4 -j DROP");
            pass(LINKS, B_AND_C);
            assertThat(check(true)).singleElement().asString().contains("drops IP protocol 4");
        });
    }

    @Test
    void ruleForOneAddressGetsNoCommand() throws Exception {
        onAHost(() -> {
            pass(WITH_BRIDGE, B_AND_C);
            run("iptables -A FORWARD -d 10.42.1.5 -j DROP");
            assertThat(watch.check(result.dump(), result.hops(), PathFacts.NONE, true))
                    .singleElement()
                    .returns("", Problem::command);
        });
    }

    @Test
    void refusedRouteDoesNotHideOtherProblems() throws Exception {
        onAHost(() -> {
            run("ip route add 10.42.2.0/24 dev far proto static");
            shadow("10.42.3.0/24");
            pass(LINKS, B_AND_C);
            assertThat(result.failures()).singleElement().asString().contains("ip route add 10.42.2.0/24");
            assertThat(check(false))
                    .singleElement()
                    .asString()
                    .contains("to the peer's subnet 10.42.3.0/24 leave through far");
        });
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "from all, this host's subnet 10.42.1.0/24",
                "to 10.42.1.0/24, this host's subnet 10.42.1.0/24",
                "iif " + Namespace.TUNNEL + ", this host's subnet 10.42.1.0/24",
                "iif mybr0, the peer's subnet 10.42.2.0/24",
                "from 10.42.1.0/24, the peer's subnet 10.42.2.0/24"
            })
    void printedCommandExemptsTheMeshFromAVpn(String selector, String subnet) throws Exception {
        onAHost(() -> {
            pass(WITH_BRIDGE, B_AND_C);
            run("ip rule add pref 5270 " + selector + " table 52");
            run("ip route add default dev far table 52");
            List<Problem> found = watch.check(result.dump(), result.hops(), PathFacts.NONE, true);
            assertThat(found).singleElement().asString().startsWith("packets to " + subnet + " leave through far");
            Namespace.feed("sh -e", found.get(0).command());
            assertThat(check(true)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"ip filter, FORWARD", "inet fw, forward"})
    void directRoutesWaitForARule(String table, String chain) throws Exception {
        Config config = FreshHost.reader()
                .read(List.of("--subnet=10.42.1.0/24", "--overlay-cidr=10.42.0.0/16", "--direct=auto"), Map.of());
        Carriers carriers =
                Selection.of(new LocalHost(config, WITH_BRIDGE, false, Optional.empty(), nodeIp -> Optional.of("far")));
        Peer b = new Peer(
                new NodeName("b"),
                Ipv4.parse("172.16.165.244"),
                List.of(Prefix.parse("10.42.2.0/24")),
                0,
                Set.of(Feature.DIRECT));
        PathFacts paths = PathFacts.NONE;
        onAHost(() -> {
            Namespace.feed(
                    "nft -f -",
                    "table %s { chain %s { type filter hook forward priority 0; policy drop; iifname != far accept; }; }%n"
                            .formatted(table, chain));
            result = new Reconciler(kernel, WITH_BRIDGE, Integer.MAX_VALUE, List.of())
                    .with(carriers)
                    .reconcile(dump -> new PeerView(List.of(b), List.of()), dst -> true, paths, OptionalLong.empty());
            watch = new HostWatch(kernel, WITH_BRIDGE, carriers, config);
            List<Problem> found = watch.check(result.dump(), result.hops(), paths, true);
            assertThat(found)
                    .singleElement()
                    .matches(Problem::isNote)
                    .asString()
                    .contains("drops packets from far to this node's subnet, so they take another carrier");
            assertThat(watch.forwarding().carriers().values()).containsExactly(false);
            run("nft insert rule " + table + " " + chain + " ip saddr 10.42.0.0/16 ip daddr 10.42.0.0/16 accept");
            assertThat(check(true)).isEmpty();
            assertThat(watch.forwarding().carriers().values()).containsExactly(true);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"to 10.42.0.0/16 prohibit", "iif mybr0 prohibit", "iif mybr0 unreachable"})
    void killSwitchOfAVpnIsNamed(String rule) throws Exception {
        onAHost(() -> {
            pass(WITH_BRIDGE, B_AND_C);
            run("ip rule add " + rule);
            assertThat(check(true)).singleElement().asString().contains("10.42.2.0/24 are refused");
        });
    }

    @ParameterizedTest
    @CsvSource({"-P FORWARD DROP, true", "-A FORWARD -d 10.42.1.5 -j DROP, false"})
    void ruleForOneContainerDoesNotCutOffTheHost(String rule, boolean cutOff) throws Exception {
        onAHost(() -> {
            pass(WITH_BRIDGE, B_AND_C);
            run("iptables-nft " + rule);
            assertThat(check(true)).isNotEmpty();
            assertThat(watch.forwarding().cutOff()).isEqualTo(cutOff);
        });
    }

    @Test
    void routeThatTheLoopHasRemovedIsNotShadowed() throws Exception {
        onAHost(() -> {
            run("ip route add default via 172.16.165.1");
            pass(LINKS, B_AND_C);
            run("ip route del 10.42.2.0/24");
            assertThat(check(false)).isEmpty();
        });
    }

    @Test
    void allPeersAreCheckedInTurn() throws Exception {
        String claims = IntStream.range(2, 2 + 3 * HostWatch.GROUP)
                .mapToObj(i -> "h" + (100 + i) + " 172.16.165." + (100 + i) + " 10.42." + i + ".0/24")
                .collect(Collectors.joining("\n"));
        onAHost(() -> {
            pass(LINKS, PeerView.of(Claims.atA(), Claims.of(claims)));
            shadow("10.42.97.0/24");
            assertThat(List.of(check(false), check(false))).allMatch(List::isEmpty);
            // Once it is found, it stays while the other peers have their turn.
            assertThat(List.of(check(false), check(false), check(false))).allMatch(found -> found.size() == 1);
            run("ip rule del to 10.42.97.0/24 table 77");
            assertThat(check(false)).isEmpty();
            shadow("10.42.50.0/24");
            assertThat(check(true)).singleElement().asString().contains("10.42.50.0/24");
        });
    }

    /** The higher value counts, so loose (2) beats strict (1). */
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 1, 1", "1, 0, 1", "1, 2, 0", "2, 1, 0", "2, 0, 0"})
    void looseFilterOverridesStrictFilter(int all, int own, int problems) throws Exception {
        onAHost(() -> {
            pass(LINKS, B_AND_C);
            run("ip route add 172.16.165.244 dev " + Namespace.TUNNEL + " src 172.16.165.33");
            run("sysctl -w net.ipv4.conf.all.rp_filter=" + all + " net.ipv4.conf.far.rp_filter=" + own);
            assertThat(check(false)).hasSize(problems);
        });
    }

    @Test
    void passEnablesForwardingOnTheTunnel() throws Exception {
        onAHost(() -> {
            run("sysctl -w net.ipv4.conf." + Namespace.TUNNEL + ".forwarding=0");
            pass(LINKS, B_AND_C);
            assertThat(check(false))
                    .singleElement()
                    .asString()
                    .startsWith("net.ipv4.conf." + Namespace.TUNNEL + ".forwarding is 0");
            pass(links("10.42.1.0/24", true), B_AND_C);
            assertThat(result.applied())
                    .map(Change::toString)
                    .containsExactly("sysctl -w net.ipv4.conf." + Namespace.TUNNEL + ".forwarding=1");
            assertThat(check(false)).isEmpty();
        });
    }

    @Test
    void ipv6OnlyNodeNeedsOnlyIpv6Forwarding() throws Exception {
        onAHost(() -> {
            pass(links("fd42:1::/64", false), B_AND_C);
            run("sysctl -w net.ipv4.ip_forward=0 net.ipv6.conf.all.forwarding=0");
            assertThat(check(false)).singleElement().asString().contains("net.ipv6.conf.all.forwarding is 0");
            run("sysctl -w net.ipv6.conf.all.forwarding=1");
            assertThat(check(false)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --dports 53,67       | DNS (port 53) from tunl1; DNS (port 53) from mybr0; DHCP (port 67) from mybr0
            --dports 22,60:70    | DHCP (port 67) from mybr0
            ! --dports 53,5114   | the answers of DNS (port 53) from tunl1; DHCP (port 67) from mybr0
            --dports 52,54:66,68 | ''
            """)
    void firewallThatDropsDnsOrDhcpIsNamed(String ports, String dropped) throws Exception {
        Config config = FreshHost.reader()
                .read(List.of("--subnet=10.42.1.0/24", "--bridge=mybr0", "--dns", "--dhcp"), Map.of());
        onAHost(() -> {
            run("iptables -A INPUT -p udp --sport 67 --dport 68 -j ACCEPT");
            run("iptables -A INPUT -p udp -m multiport " + ports + " -j DROP");
            pass(WITH_BRIDGE, B_AND_C);
            watch = new HostWatch(kernel, WITH_BRIDGE, Carriers.PLAIN, config);

            assertThat(check(true).stream()
                            .map(text -> text.replaceFirst(".* drops ", ""))
                            .collect(Collectors.joining("; ")))
                    .isEqualTo(dropped);
        });
    }

    private static Config config() {
        try {
            return FreshHost.reader()
                    .read(List.of("--config=/dev/null", "--node-name=a", "--subnet=10.42.1.0/24"), Map.of());
        } catch (ConfigException e) {
            throw new AssertionError(e);
        }
    }
}
