package io.onlink.host.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.OriginalStateTest;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code onlink cleanup} after an agent was killed: the printed text and the state of the host. */
class CleanupTest {
    private static final String OPEN =
            " is up and accepts IPIP packets from any host; if it is not needed, run 'ip link set ";

    @TempDir
    private Path directory;

    private final FakeKernel host = new FakeKernel("172.31.7.1/24", true);
    private boolean guard;
    private String tunnelWithoutGuard = "";

    @BeforeEach
    void loadIpipModule() {
        host.hand("ip link add tunl0 type ipip");
    }

    /** Without forwarding, because the sysctls would be those of the test machine. */
    private static TunnelSettings settings(String tunnel) {
        return new TunnelSettings(
                tunnel, List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.31.7.1"), 0, "mybr0", false);
    }

    /** Runs one pass of an agent that is then killed. */
    private Reconciler agent(String tunnel) throws KernelException {
        RecordingKernel recording = new RecordingKernel(host, host, OriginalState.in(directory));
        Reconciler agent = new Reconciler(recording, settings(tunnel), Reconciler.MAX_PLAIN_PEERS, List.of());
        PeerView view = PeerView.of(Claims.atA(), Claims.of("b 172.31.7.2 10.42.2.0/24"));
        assertThat(agent.reconcile(dump -> view, dst -> true).tunnelUp()).isTrue();
        guard = true;
        return agent;
    }

    /** Returns exit status and output. */
    private String cleanup() throws KernelException {
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            int status = new Cleanup(host, host, OriginalState.in(directory), "tunl0") {
                @Override
                boolean isGuardInstalled() {
                    return guard;
                }

                @Override
                boolean removeEncryption() {
                    return false;
                }

                @Override
                boolean removeGuard() {
                    boolean was = guard;
                    guard = false;
                    tunnelWithoutGuard = host.link("tunl0");
                    return was;
                }
            }.run();
            return status + ": " + printed.toString(StandardCharsets.UTF_8);
        } finally {
            System.setOut(out);
        }
    }

    @Test
    void guardIsRemovedLastWithTheTunnelDown() throws KernelException {
        agent("tunl0");
        assertThat(cleanup()).isEqualTo("""
                0: removed: 1 route, 2 addresses, the packet guard
                removed: mybr0
                set down: tunl0
                """);
        assertThat(host).hasToString("");
        assertThat(host.link("mybr0")).isEqualTo("no mybr0");
        assertThat(tunnelWithoutGuard).isEqualTo("tunl0 DOWN mtu 1480 []");
        assertThat(directory.resolve("before")).doesNotExist();
    }

    @Test
    void secondCleanupChangesNothing() throws KernelException {
        agent("tunl0");
        cleanup();
        host.hand("ip link set tunl0 up");
        assertThat(cleanup()).isEqualTo("0: no routes or addresses to remove\n");
        assertThat(host.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 []");
    }

    @Test
    void olderKernelIsCleanedByNotes() throws KernelException {
        host.withoutOwners();
        agent("tunl0");
        host.hand("ip address add 10.42.77.0/32 dev tunl0");
        assertThat(cleanup()).contains("kept: tunl0, because it has the address 10.42.77.0/32\n");
        assertThat(host.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 [10.42.77.0/32]");
        assertThat(host.link("mybr0")).isEqualTo("no mybr0");
    }

    @Test
    void leaveOnOlderKernelRemovesOnlyNotedAddresses() throws KernelException {
        host.withoutOwners();
        Reconciler agent = agent("tunl0");
        host.hand("ip address add 10.42.77.0/32 dev tunl0");
        assertThat(agent.withdraw()).isEmpty();
        assertThat(host.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 [10.42.77.0/32]");
    }

    @Test
    void notesOfEd694e4AreRead() throws IOException, KernelException {
        host.withoutOwners();
        agent("tunl0");
        String notes = OriginalStateTest.notesOfEd694e4()
                .replace("mybr0 = 5", "mybr0 = " + host.index("mybr0").orElseThrow())
                // Cleanup would set the sysctls of the test machine.
                .replaceAll("(?m)^sysctl.*\n", "");
        Files.writeString(directory.resolve("before"), notes);
        assertThat(cleanup()).isEqualTo("""
                0: removed: 1 route, 2 addresses, the packet guard
                removed: mybr0
                set down: tunl0
                """);
        assertThat(directory.resolve("before")).doesNotExist();
    }

    @Test
    void bridgeThatExistedLosesOnlyOurAddress() throws KernelException {
        host.hand("ip link add mybr0 type bridge");
        host.hand("ip address add 192.168.0.1/24 dev mybr0");
        agent("tunl0");
        cleanup();
        assertThat(host.link("mybr0")).isEqualTo("mybr0 UP mtu 1480 [192.168.0.1/24]");
    }

    @Test
    void linksInUseStay() throws KernelException {
        agent("tunl0");
        host.hand("ip route add 10.200.0.0/16 via 10.42.1.9 dev mybr0 proto static");
        host.hand("ip nexthop add id 5 via 172.31.7.9 dev tunl0 onlink proto static");
        assertThat(cleanup()).isEqualTo("""
                0: removed: 1 route, the packet guard
                kept: mybr0, because the route 10.200.0.0/16 depends on it
                kept: tunl0, because the nexthop object 5 depends on it
                note: tunl0%stunl0 down'
                """.formatted(OPEN));
        assertThat(host).hasToString("10.200.0.0/16 via 10.42.1.9 dev mybr0 proto static\n");
        host.hand("ip route del 10.200.0.0/16");
        host.hand("ip nexthop del id 5");
        assertThat(cleanup()).isEqualTo("""
                0: removed: 2 addresses
                removed: mybr0
                set down: tunl0
                """);
    }

    @Test
    void guardStaysWhileNexthopObjectIsInUse() throws KernelException {
        guard = true;
        host.hand("ip link set tunl0 up");
        host.hand("ip nexthop add id 114000001 via 172.31.7.2 dev tunl0 onlink proto 114");
        host.hand("ip route add 10.200.0.0/16 nhid 114000001 proto static");
        assertThat(cleanup()).startsWith("69: ");
        assertThat(guard).isTrue();
        assertThat(host).hasToString("10.200.0.0/16 nhid 114000001 via 172.31.7.2 dev tunl0 proto static onlink\n");
    }

    @Test
    void tunnelOfEarlierSettingIsDeleted() throws KernelException {
        agent("onl0");
        assertThat(cleanup()).contains("removed: onl0\n");
        assertThat(host.link("onl0")).isEqualTo("no onl0");
    }

    @Test
    void renamedTunnelIsFoundByItsAddress() throws KernelException {
        agent("tunl0");
        host.hand("ip link set tunl0 name foo");
        assertThat(cleanup()).contains("set down: foo\n");
        assertThat(host).hasToString("");
    }

    @Test
    void unguardedTunnelIsNamed() throws KernelException {
        agent("tunl0").withdraw();
        host.hand("ip link set tunl0 name foo");
        assertThat(cleanup()).endsWith("note: foo" + OPEN + "foo down'\n");
        assertThat(host.link("foo")).isEqualTo("foo UP mtu 1480 []");
    }

    @Test
    @Tag("netns")
    void ownWireGuardLinkThatStaysDoesNotKeepRedirectsOff() throws Exception {
        Namespace.inside(() -> {
            OriginalState.in(directory).noteSysctl(RecordingKernel.SEND_REDIRECTS, 1);
            ProcFiles.write(RecordingKernel.SEND_REDIRECTS, 0);
            host.apply(List.of(new Change.WriteDevice(Device.wireGuard("ol-wg"), false), new Change.SetUp("ol-wg")));
            host.refuse(new Change.DeleteLink("ol-wg"));
            cleanup();
            assertThat(host.link("ol-wg")).startsWith("ol-wg UP");
            assertThat(ProcFiles.read(RecordingKernel.SEND_REDIRECTS)).hasValue(1);
        });
    }

    @Test
    void tunnelOfAnotherProgramStaysUp() throws KernelException {
        host.hand("ip link set tunl0 up");
        assertThat(cleanup()).isEqualTo("0: no routes or addresses to remove\n");
        assertThat(host.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 []");
    }
}
