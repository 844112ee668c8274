package io.onlink.feature.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.extension.original.OriginalState;
import io.onlink.feature.carrier.UdpCarriers;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("netns")
class WorkloadsTest {
    private final History history = Statuses.history();
    private boolean masquerade;
    private Workloads workloads;
    private List<Change> applied = List.of();
    private List<Link> links = List.of();
    private List<Peer> peers = List.of();
    private Carriers carriers = Carriers.PLAIN;

    @TempDir
    private Path directory;

    @TempDir
    private Path stateOfPorts;

    private Config config() throws Exception {
        return FreshHost.reader()
                .read(
                        List.of(
                                "--node-name=a",
                                "--subnet=10.42.1.0/24",
                                "--bridge=mybr0",
                                "--overlay-cidr=10.42.0.0/16",
                                "--masquerade=" + masquerade,
                                "--cni=" + directory,
                                "--run-dir=" + directory,
                                "--state-dir=" + directory),
                        Map.of("ONLINK_CONFIG", "/dev/null"));
    }

    private void running(Namespace.Body body) throws Exception {
        Namespace.inside(() -> run(body));
    }

    /** One run of an agent, in the calling thread's network namespace. */
    private void run(Namespace.Body body) throws Exception {
        try (StateDirectory state = StateDirectory.ofAgent(stateOfPorts);
                Workloads started = new Workloads(
                        config(),
                        new TunnelSettings("tunl0", config().subnets(), Ipv4.parse("172.16.0.1"), 0, "mybr0", true),
                        carriers,
                        NftTable.EMPTY,
                        OriginalState.in(directory),
                        ListFile.ports(state),
                        () -> {},
                        history)) {
            workloads = started;
            body.run();
        }
    }

    /** Reports a pass and waits for its effect, which the MTU identifies. */
    private WorkloadPage pass(int mtu, boolean complete, Rejection... rejections) {
        return pass(mtu, mtu, complete, rejections);
    }

    private WorkloadPage pass(int mtu, int expected, boolean complete, Rejection... rejections) {
        PeerView view = new PeerView(peers, List.of(rejections));
        Dump dump = new Dump(links, Table.EMPTY, Set.of(), false, true);
        ReconcileResult result =
                new ReconcileResult(view, Plan.EMPTY, dump, Table.EMPTY, applied, List.of(), true, List.of(), mtu);
        Status status = new Status(true, complete, 0, 0, 0, view, () -> 0, List.of(), 0, true, Map.of());
        workloads.afterPass(
                Reports.of("event", 0, result, status, new PassReport.Members(0, 0, 0, 0), false, List.of()));
        return await().until(
                        workloads::page,
                        page -> page.isPresent() && page.get().network().mtu() == expected)
                .orElseThrow();
    }

    private static Rejection contested(String loser) {
        return new Rejection(loser, Rejection.Reason.CONTESTED, "overlaps", List.of(Prefix.parse("10.42.1.0/24")));
    }

    @Test
    void filesExistFromReadinessUntilLeave() throws Exception {
        running(() -> {
            assertThat(pass(1480, false).ready()).isFalse();
            assertThat(Statuses.text(workloads)).contains("is not written yet");
            assertThat(pass(1380, true).ready()).isTrue();
            workloads.close();
            assertThat(directory.toFile().list()).contains("10-onlink.conflist", "subnet.env");
            workloads.leave(true);
            assertThat(directory).isEmptyDirectory();
        });
    }

    @Test
    void newContainersGetTheMtuOfThoseOnTheBridge() throws Exception {
        running(() -> {
            pass(1440, true);
            Namespace.feed("ip -batch -", """
                    link add mybr0 up type bridge
                    link add old up mtu 1480 master mybr0 type veth peer name inside mtu 1480
                    link add elsewhere up mtu 1450 type veth peer name other
                    """);
            try (LinuxKernel kernel = LinuxKernel.open("tunl0")) {
                links = kernel.dump().links();
            }
            pass(1440, 1480, true);

            assertThat(directory.resolve("subnet.env")).content().contains("MESH_MTU=1480");
            assertThat(workloads.offer(new Attachment(List.of(), 1480, 0)).mtu())
                    .isEqualTo(1480);
        });
    }

    private static void attachTwoPorts() throws Exception {
        Namespace.feed("ip -batch -", """
                link add mybr0 up type bridge
                link add box up master mybr0 type veth peer name inside
                link add spare up master mybr0 type veth peer name other
                """);
    }

    private static void replaceBridge() throws Exception {
        Namespace.feed("ip -batch -", "link del mybr0\nlink add mybr0 up type bridge\n");
    }

    private String problems() {
        return Statuses.of(workloads).problems().toString();
    }

    @Test
    void portsOfADeletedBridgeStayAnErrorAfterARestart() throws Exception {
        Namespace.inside(() -> {
            attachTwoPorts();
            run(() -> {
                pass(1480, true);
                Namespace.run("ip link set spare nomaster");
                assertThat(problems()).doesNotContain("lacks its ports");
                replaceBridge();
                assertThat(problems()).contains("lacks its ports box").doesNotContain("spare");
            });
            run(() -> {
                assertThat(problems()).contains("lacks its ports box");
                Namespace.run("ip link set box master mybr0");
                assertThat(problems()).doesNotContain("lacks its ports");
            });
        });
    }

    @Test
    void bridgeThatIsDeletedWhileNoAgentRunsIsNoticed() throws Exception {
        Namespace.inside(() -> {
            attachTwoPorts();
            run(() -> pass(1480, true));
            assertThat(Files.readString(stateOfPorts.resolve("ports"), StandardCharsets.ISO_8859_1))
                    .startsWith("onlink ports 1\n")
                    .containsPattern("\n\\d+ \\d+ " + Pattern.quote(ProcFiles.here()) + "\n");
            replaceBridge();
            run(() -> assertThat(problems()).contains("lacks its ports box, spare"));
        });
    }

    @Test
    void portsOfAnotherBootAreIgnored() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip link add box index 77 type veth peer name inside");
            try (StateDirectory state = StateDirectory.ofAgent(stateOfPorts)) {
                ListFile.ports(state).keep(List.of("77 5 another-boot net:[1]"));
            }
            run(() -> assertThat(problems()).doesNotContain("lacks its ports"));
        });
    }

    @Test
    void mtuOutlastsABootWhileContainersStart() throws Exception {
        masquerade = true;
        running(() -> pass(1480, true));
        Files.delete(directory.resolve("subnet.env"));

        running(() -> assertThat(workloads.mtu(1440)).isEqualTo(1480));
    }

    @Test
    void peersLearnTheMtuOfANewBridge() throws Exception {
        running(() -> assertThat(
                        workloads.offer(new Attachment(List.of(), 1480, 0)).mtu())
                .isEqualTo(Carriers.PLAIN.workloadMtu(1480) + Attachment.GRE_HEADER));
    }

    @ParameterizedTest
    @CsvSource({"ENCRYPT UDP_ALWAYS, 1480", "ENCRYPT UDP, 1442", "WIREGUARD UDP_ALWAYS, 1442"})
    void bridgeForEspInUdpIsAdvertisedUnlessAllPeersExpectIt(String features, int advertised) throws Exception {
        carriers = UdpCarriers.ALWAYS;
        peers = List.of(new Peer(
                new NodeName("b"),
                Ipv4.parse("203.0.113.2"),
                List.of(Prefix.parse("10.42.2.0/24")),
                0,
                Stream.of(features.split(" ", -1)).map(Feature::valueOf).collect(Collectors.toSet()),
                1480,
                List.of(),
                SharedNat.NONE,
                true,
                PairMode.REQUIRE));
        running(() -> {
            pass(carriers.workloadMtu(1480), true);

            assertThat(workloads.offer(new Attachment(List.of(), 1480, 0)).mtu())
                    .isEqualTo(advertised);
        });
    }

    @Test
    void notReadyWhilePodsUseAnotherNetwork() throws Exception {
        Files.createFile(directory.resolve("10-flannel.conflist"));
        running(() -> assertThat(pass(1480, true).ready()).isFalse());
    }

    @Test
    void onlyTheLoserOfASubnetRefusesContainers() throws Exception {
        running(() -> {
            assertThat(pass(1480, true, contested("b"))
                            .connect(ContainerRuntime.DOCKER)
                            .status())
                    .isEqualTo(200);
            assertThat(pass(1380, true, contested("a"))
                            .connect(ContainerRuntime.DOCKER)
                            .status())
                    .isEqualTo(409);
            assertThat(Statuses.text(workloads)).contains("workload  peers do not route 10.42.1.0/24");
            assertThat(directory.resolve("10-onlink.conflist")).doesNotExist();
        });
    }

    @Test
    void historyExplainsAFlushedRuleset() throws Exception {
        masquerade = true;
        running(() -> {
            pass(1480, true);
            Namespace.run("nft flush ruleset");
            pass(1380, true);
            assertThat(history.entries())
                    .filteredOn(event -> event.what() == HistoryEvent.What.REPAIRED)
                    .singleElement()
                    .extracting(HistoryEvent::text)
                    .asString()
                    .contains("nft flush ruleset", "connections from workloads to the outside may have ended");
        });
    }

    @Test
    void flowThatBeganBeforeItsRouteIsTranslated() throws Exception {
        masquerade = true;
        running(() -> {
            Namespace.feed("ip -batch -", """
                    link add ol-test up type veth
                    address add 192.0.2.1/24 dev far
                    route add 0.0.0.0/0 dev far
                    """);
            Namespace.feed("nft -f -", """
                    table inet other {
                      chain seen { type filter hook postrouting priority 200; ip saddr 10.42.1.0 udp dport 9 counter; }
                    }
                    """);
            pass(1480, true);
            try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("192.0.2.1"))) {
                DatagramPacket packet = new DatagramPacket(new byte[1], 1, InetAddress.getByName("10.42.2.2"), 9);
                socket.send(packet);
                Namespace.run("ip route add 10.42.2.0/24 dev ol-test");
                applied = List.of(
                        new Change.AddRoute(Route.plain(Prefix.parse("10.42.2.0/24"), Ipv4.parse("192.0.2.2"))));
                pass(1380, true);
                socket.send(packet);
            }
            assertThat(Namespace.run("nft list chain inet other seen")).contains("packets 1 ");
        });
    }
}
