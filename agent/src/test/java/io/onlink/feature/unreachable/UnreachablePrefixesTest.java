package io.onlink.feature.unreachable;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.Registers;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests check the routes of type "unreachable" that the agent of host a installs in a real kernel. */
@Tag("netns")
class UnreachablePrefixesTest {
    private static final Ipv4 NODE_IP = Ipv4.parse("172.16.165.33");
    private static final String B = "b 172.16.165.244 10.42.2.0/24";
    private static final String REQUIRE = "--overlay-cidr=10.42.0.0/16 --encrypt=require";
    private static final String OVERLAY = "--overlay-cidr=10.42.0.0/16,fd42::/48 --overlay-unreachable=true";
    private static final String TO_B = "unreachable 10.42.2.0/24 metric 4294967295";

    @TempDir
    Path state;

    private HostRegister register;
    private Config settings;

    private UnreachablePrefixes prefixes(String flags) throws Exception {
        String all = "--config=/dev/null --node-name=a --tunnel=tunl1 --subnet=10.42.1.0/24 --state-dir=" + state + " "
                + flags;
        Config config = FreshHost.reader().read(List.of(all.split(" ", -1)), Map.of());
        settings = config;
        TunnelSettings own = new TunnelSettings("tunl0", config.subnets(), NODE_IP, 0, "", true);
        register = Registers.in(state, InstantSource.system());
        UnreachablePrefixes prefixes = new UnreachablePrefixes(
                () -> settings,
                own,
                new FactsFile(StateDirectory.of(config.stateDir())),
                register,
                () -> List.of(Ip.parse("10.53.0.53")));
        prefixes.resolvedSeeds(() -> Set.of(Ipv4.parse("10.54.0.1")));
        return prefixes;
    }

    private static Reconciler reconciler(LinuxKernel kernel) {
        return new Reconciler(
                kernel,
                new TunnelSettings("tunl1", List.of(Prefix.parse("10.42.1.0/24")), NODE_IP, 0, "", false),
                Integer.MAX_VALUE,
                List.of());
    }

    /**
     * Starts an agent, and reconciles its routes with each set of peers in turn. Each string in {@code peers} describes
     * one such set. Returns the agent's status lines about routes of type "unreachable".
     */
    private String agent(String flags, String... peers) throws Exception {
        try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                UnreachablePrefixes prefixes = prefixes(flags)) {
            prefixes.install(kernel);
            Reconciler reconciler = reconciler(kernel).with(prefixes);
            for (String claims : peers) {
                PeerView view = PeerView.of(Claims.atA(), Claims.of(claims));
                Registers.hear(register, Claims.of(claims));
                assertThat(reconciler.reconcile(dump -> view, dst -> true).failures())
                        .isEmpty();
                assertThat(reconciler.reconcile(dump -> view, dst -> true).applied())
                        .isEmpty();
            }
            return Statuses.text(prefixes);
        }
    }

    private static String routes() throws Exception {
        return (run("ip route show proto 114") + "\n" + run("ip -6 route show proto 114")).strip();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "prefer", "require"})
    void peerStaysUnreachableWhenTheTunnelGoesDown(String encrypt) throws Exception {
        Namespace.inside(() -> {
            agent("--encrypt=" + encrypt, B);
            assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.244 dev tunl1 onlink\n" + TO_B);
            run("ip link set tunl1 down");
            assertThat(routes()).isEqualTo(TO_B);
        });
    }

    @Test
    void startKeepsTheRouteOfEachPublicPeerBeforeItHearsThatPeer() throws Exception {
        Namespace.inside(() -> {
            meetPublicPeer(OVERLAY, PairMode.REQUIRE);
            agent(OVERLAY);
            assertThat(routes()).contains(TO_B);
        });
    }

    /** The peer has a private address, as in another private network, and the register never hears of it. */
    private void meetPublicPeer(String flags, PairMode mode) throws Exception {
        Peer b = new Peer(
                new NodeName("b"),
                Ipv4.parse("172.16.165.244"),
                List.of(Prefix.parse("10.42.2.0/24")),
                0,
                Set.of(),
                0,
                List.of(),
                SharedNat.NONE,
                true,
                mode);
        try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                UnreachablePrefixes prefixes = prefixes(flags)) {
            reconciler(kernel).with(prefixes).reconcile(dump -> new PeerView(List.of(b), List.of()), dst -> true);
        }
    }

    private void leave(String flags) throws Exception {
        try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                UnreachablePrefixes prefixes = prefixes(flags)) {
            prefixes.install(kernel);
            assertThat(reconciler(kernel).with(prefixes).withdraw()).isEmpty();
            prefixes.leave(true);
        }
    }

    @Test
    void routesForAPublicPeerThatIsOffSinceTheChangeToAutoOutlastLeaves() throws Exception {
        Namespace.inside(() -> {
            String overlay = "--overlay-cidr=10.42.0.0/16";
            agent(overlay + " --encrypt=off", "b 198.51.100.2 10.42.2.0/24");
            leave(overlay);
            Files.delete(state.resolve("nodes"));
            leave(overlay);
            assertThat(routes()).contains(TO_B);
        });
    }

    @ParameterizedTest
    @CsvSource({"auto, 198.51.100.2", "require, 172.16.165.244"})
    void leaveFollowsAChangeOfEncryptWithoutARestart(String encrypt, String peer) throws Exception {
        Namespace.inside(() -> {
            agent("--encrypt=off", "b " + peer + " 10.42.2.0/24");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                    UnreachablePrefixes prefixes = prefixes("--encrypt=off")) {
                prefixes.install(kernel);
                settings = settings.with(Map.of(Setting.ENCRYPT, encrypt), Origin.mesh("a later change"));
                assertThat(reconciler(kernel).with(prefixes).withdraw()).isEmpty();
                prefixes.leave(true);
            }
            assertThat(routes()).contains(TO_B);
        });
    }

    @Test
    void leaveStoresThePeersSubnetsIfNoPassHasSeenTheChangeOfEncrypt() throws Exception {
        Namespace.inside(() -> {
            String overlay = "--overlay-cidr=10.42.0.0/16";
            List<Advertisement> peers = Claims.of("b 198.51.100.2 10.42.2.0/24");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                    UnreachablePrefixes prefixes = prefixes(overlay + " --overlay-unreachable=true --encrypt=off")) {
                prefixes.install(kernel);
                Registers.hear(register, peers);
                prefixes.desired(kernel.dump(), PeerView.of(Claims.atA(), peers));
                settings = settings.with(Map.of(Setting.ENCRYPT, "auto"), Origin.mesh("a later change"));
                prefixes.outlastLeave();
                register.clear();
                prefixes.leave(true);
            }
            run("ip route flush proto 114");
            leave(overlay);
            assertThat(routes()).contains(TO_B);
        });
    }

    /** During an upgrade, a public pair only prefers encryption. */
    @ParameterizedTest
    @EnumSource(names = {"PREFER", "REQUIRE"})
    void routesForAPublicPeerOutlastRestartsAndLeavesUntilTheHostNamesOff(PairMode mode) throws Exception {
        Namespace.inside(() -> {
            meetPublicPeer(OVERLAY, mode);
            leave(OVERLAY);
            leave(OVERLAY);
            assertThat(routes()).contains(TO_B);
            leave(OVERLAY + " --encrypt=off");
            assertThat(routes()).isEmpty();
        });
    }

    @Test
    void privateMeshThatHasTriedRequireKeepsNoRouteAfterALeave() throws Exception {
        Namespace.inside(() -> {
            agent(OVERLAY + " --encrypt=require", B);
            leave(OVERLAY);
            assertThat(routes()).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"off, ''", "require, " + TO_B})
    void leaveKeepsTheRoutesOnlyIfEncryptionWasRequired(String encrypt, String kept) throws Exception {
        Namespace.inside(() -> {
            agent("--encrypt=" + encrypt, B);
            leave("--encrypt=" + encrypt);
            assertThat(routes()).isEqualTo(kept);
            run("ip route flush proto 114");
            agent("--encrypt=" + encrypt);
            assertThat(routes()).isEqualTo(kept);
        });
    }

    @Test
    void gatewayKeepsItsLanOffTheDefaultRouteWhenTheLinkGoes() throws Exception {
        Namespace.inside(() -> {
            String flags = REQUIRE + " --lan=192.168.0.0/16";
            run("ip link add lan0 up type veth peer name lan1");
            run("ip address add 192.168.75.1/24 dev lan0");
            agent(flags, B);
            assertThat(routes()).contains("unreachable 192.168.75.0/24").doesNotContain("192.168.0.0/16");
            assertThat(run("ip route get 192.168.75.9")).contains("dev lan0");
            run("ip link del lan0");
            agent(flags, B);
            assertThat(routes()).contains("unreachable 192.168.75.0/24");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                    UnreachablePrefixes prefixes = prefixes(flags)) {
                reconciler(kernel).with(prefixes).reconcile(dump -> withB("192.168.0.0/16"), dst -> true);
            }
            assertThat(run("ip route get 192.168.75.9")).contains("dev tunl1");
            agent(REQUIRE, B);
            assertThat(routes()).doesNotContain("192.168.");
        });
    }

    @Test
    void lostPeerIsUnreachableAfterAReboot() throws Exception {
        Namespace.inside(() -> agent(REQUIRE, B, ""));
        Namespace.inside(() -> {
            run("ip link del tunl1");
            agent(REQUIRE);
            assertThat(routes()).isEqualTo(TO_B);
        });
    }

    @Test
    void lostPeerIsUnreachableWithoutTheStateFile() throws Exception {
        Namespace.inside(() -> {
            agent(REQUIRE, B, "");
            Files.delete(state.resolve("subnets"));
            agent(REQUIRE, "");
            assertThat(routes()).isEqualTo(TO_B);
        });
    }

    @Test
    void upgradeCoversTheRoutesThatItFinds() throws Exception {
        Namespace.inside(() -> {
            run("ip route add 10.42.2.0/24 via 172.16.165.244 dev tunl1 onlink proto 114");
            agent(REQUIRE, "");
            assertThat(routes()).isEqualTo(TO_B);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "b 172.16.165.244 10.42.9.0/24, 10.42.9.0/24",
        "c 172.16.168.113 10.42.2.0/23, 10.42.2.0/23",
        "'b 172.16.165.244 10.42.2.0/24 10.42.9.0/24 @2\nc 172.16.168.113 10.42.2.0/25', 10.42.2.0/25 10.42.2.0/24 10.42.9.0/24",
        "c 10.42.2.7 10.42.3.0/24,      10.42.3.0/24",
        "c 172.16.168.113 10.42.2.0/25, 10.42.2.0/25 10.42.2.0/24"
    })
    void subnetOfLostPeerHidesNothingInUse(String later, String expected) throws Exception {
        Namespace.inside(() -> {
            agent(REQUIRE, B, "", later);
            assertThat(run("ip route show type unreachable").lines().map(line -> line.split(" ", -1)[1]))
                    .containsExactly(expected.split(" ", -1));
        });
    }

    @Test
    void routesGoWithTheirSettings() throws Exception {
        Namespace.inside(() -> {
            agent(OVERLAY + " --encrypt=require", B, "");
            assertThat(routes()).isEqualTo("""
                    unreachable 10.42.0.0/16 metric 4294967295
                    unreachable 10.42.2.0/24 metric 4294967295
                    unreachable fd42::/48 dev lo metric 4294967295 pref medium""");
            agent("--overlay-cidr=10.0.0.0/8,fd42::/48 --encrypt=require", "");
            assertThat(routes()).isEqualTo(TO_B);
            agent("--encrypt=prefer --overlay-cidr=10.42.1.0/24", "");
            assertThat(routes()).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"1024", "4294967295"})
    void routesOfTheUserOutlastLeave(String metric) throws Exception {
        Namespace.inside(() -> {
            run("ip route add unreachable 10.42.0.0/16 metric " + metric);
            run("ip route add unreachable fd42::/48 metric " + metric);
            String before = run("ip route show table all type unreachable");
            agent(OVERLAY, B);
            assertThat(routes()).contains("unreachable 10.42.0.0/16");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(reconciler(kernel).withdraw()).isEmpty();
            }
            assertThat(run("ip route show table all type unreachable")).isEqualTo(before);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "172.16.165.0/25,   node IP 172.16.165.33",
        "172.16.165.128/25, node IP 172.16.165.244",
        "10.52.0.0/16,      default gateway 10.52.0.1",
        "10.53.0.0/16,      name server 10.53.0.53",
        "10.54.0.0/16,      seed 10.54.0.1",
        "10.55.0.0/16,      seed 10.55.0.1"
    })
    void overlayAroundTheUnderlayIsLeftOut(String prefix, String reason) throws Exception {
        Namespace.inside(() -> {
            run("ip route add default via 10.52.0.1 dev far onlink");
            assertThat(agent(
                            "--seed=10.55.0.1 --overlay-unreachable=true --overlay-cidr=10.42.0.0/16," + prefix, B, ""))
                    .startsWith("overlay   " + prefix + " gets no unreachable route, because it contains the " + reason
                            + ";");
            assertThat(routes()).isEqualTo("unreachable 10.42.0.0/16 metric 4294967295");
        });
    }

    /**
     * Starts an agent and reconciles its routes with each set of peers in {@code views}. Host b then leaves the mesh
     * for the given cause, and a last reconciliation runs without peers.
     */
    private void departs(String flags, Departure.Cause cause, PeerView... views) throws Exception {
        try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                UnreachablePrefixes prefixes = prefixes(flags)) {
            prefixes.install(kernel);
            Reconciler reconciler = reconciler(kernel).with(prefixes);
            for (PeerView view : views) {
                Registers.hear(register, Claims.of(B));
                reconciler.reconcile(dump -> view, dst -> true);
            }
            if (cause == Departure.Cause.FORGOTTEN) {
                register.forget(List.of(new NodeName("b")));
            } else {
                Registers.lose(register, Claims.one(B), cause);
            }
            reconciler.departed(Map.of(new NodeName("b"), new Departure(cause, 0)));
            reconciler.reconcile(dump -> PeerView.EMPTY, dst -> true);
        }
    }

    private static PeerView withB(String... lans) {
        Peer b = new Peer(new NodeName("b"), Ipv4.parse("172.16.165.244"), List.of(Prefix.parse("10.42.2.0/24")));
        return new PeerView(
                List.of(b.withLanRoutes(Stream.of(lans).map(Prefix::parse).toList())), List.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_ANSWER", "EXPIRED", "LEFT", "REMOVED", "DELETED", "FORGOTTEN"})
    void formerPeerStaysUnreachableAlsoAfterAReboot(Departure.Cause cause) throws Exception {
        Namespace.inside(() -> {
            departs("--overlay-cidr=10.42.0.0/16", cause, withB());
            assertThat(routes()).isEqualTo(TO_B);
        });
        Namespace.inside(() -> {
            agent("--overlay-cidr=10.42.0.0/16", "");
            assertThat(routes()).isEqualTo(TO_B);
        });
    }

    @Test
    void livePeerIsUnreachableAfterAReboot() throws Exception {
        Namespace.inside(() -> agent("--encrypt=off", B));
        Namespace.inside(() -> {
            agent("--encrypt=off");
            assertThat(routes()).isEqualTo(TO_B);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "prefer", "require"})
    void lanWithoutGatewayIsUnreachableWhileAccepted(String encrypt) throws Exception {
        String flags = OVERLAY + " --encrypt=" + encrypt;
        String lan = "unreachable 192.168.75.0/24 metric 4294967295";
        Namespace.inside(
                () -> departs(flags + " --accept-lans=192.168.0.0/16", Departure.Cause.LEFT, withB("192.168.75.0/24")));
        Namespace.inside(() -> {
            agent(flags + " --accept-lans=192.168.0.0/16");
            assertThat(routes()).contains(lan).doesNotContain("192.168.0.0/16");
            agent(flags, "");
            assertThat(routes()).doesNotContain(lan);
        });
    }

    @Test
    void socketCanConnectToALanWithoutGateway() throws Exception {
        String flags = OVERLAY + " --accept-lans=192.168.75.0/24";
        Namespace.inside(() -> {
            run("ip route add default via 10.52.0.1 dev far onlink");
            departs(flags, Departure.Cause.NO_ANSWER, withB("192.168.75.0/24"));
            assertThat(run("ip route get 192.168.75.20")).contains("dev tunl1 table default src 10.42.1.0");
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(InetAddress.getByName("192.168.75.20"), 514);
                assertThat(socket.getLocalAddress().getHostAddress()).isEqualTo("10.42.1.0");
            }
            agent(flags, "");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(reconciler(kernel).withdraw()).isEmpty();
            }
            assertThat(run("ip -4 route show table all proto 114")).isEmpty();
        });
    }

    @Test
    void ownSubnetWithoutLinkAvoidsTheDefaultRoute() throws Exception {
        Namespace.inside(() -> {
            try (LinuxKernel kernel = LinuxKernel.open("tunl1");
                    UnreachablePrefixes prefixes = prefixes(REQUIRE)) {
                prefixes.ownSubnets(List.of(Prefix.parse("10.42.1.0/24")));
                prefixes.install(kernel);
                assertThat(routes()).isEqualTo("unreachable 10.42.1.0/24 metric 4294967295");
                run("ip address add 10.42.1.1/24 dev far");
                prefixes.install(kernel);
                assertThat(routes()).isEmpty();
            }
        });
    }
}
