package io.onlink.core.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReconcilerTest {
    private static final String B_AND_C = "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24";
    private static final String PLAIN = """
            10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink
            10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
            """;
    private static final TunnelSettings AT_A = new TunnelSettings(
            "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "mybr0", true);

    private static FakeKernel kernel(boolean nexthops) {
        return new FakeKernel("172.16.165.33/24", nexthops);
    }

    /** With nexthop objects if the kernel has them, as in a large mesh. */
    private static ReconcileResult pass(FakeKernel kernel, String claims) throws KernelException {
        PeerView view = PeerView.of(Claims.atA(), Claims.of(claims));
        return new Reconciler(kernel, AT_A, 0, List.of()).reconcile(dump -> view, dst -> true);
    }

    @Test
    void newHostGetsLinksAndRoutes() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        assertThat(kernel.written())
                .containsExactly(
                        "sysctl -w net.ipv4.ip_forward=2",
                        "ip link add mybr0 type bridge",
                        "ip address add 10.42.1.1/24 dev mybr0",
                        "ip link set mybr0 up",
                        "ip link add tunl0 type ipip",
                        "ip link set tunl0 mtu 1480",
                        "ip address add 10.42.1.0/32 dev tunl0",
                        "ip link set tunl0 up",
                        "ip route add 10.42.2.0/24 via 172.16.165.244",
                        "ip route add 10.42.3.0/24 via 172.16.168.113");
        assertThat(kernel).hasToString(PLAIN);
        assertThat(pass(kernel, B_AND_C).settled()).isTrue();
        assertThat(kernel.written()).isEmpty();
    }

    @Test
    void bridgeGetsNoAddressBeforeItIsProtected() {
        FakeKernel kernel = kernel(false);
        Protection rules = new Protection() {
            @Override
            public void ensure(Plan installed) throws KernelException {
                throw new KernelException("the rules are refused", "ENOENT");
            }
        };
        Reconciler reconciler = new Reconciler(kernel, AT_A, 1000, List.of(rules));
        assertThatThrownBy(() -> reconciler.reconcile(dump -> PeerView.EMPTY, dst -> true))
                .hasMessageContaining("the rules are refused");
        assertThat(kernel.written()).isEmpty();
    }

    @Test
    void failedPassStillReadsTunnelState() throws KernelException {
        FakeKernel kernel = kernel(false);
        boolean[] refuses = {false};
        Protection filter = new Protection() {
            @Override
            public void ensure(Plan installed) throws KernelException {
                if (refuses[0]) {
                    throw new KernelException("the guard is refused", "EINVAL");
                }
            }
        };
        Reconciler reconciler = new Reconciler(kernel, AT_A, 1000, List.of(filter));
        reconciler.reconcile(dump -> PeerView.EMPTY, dst -> true);
        refuses[0] = true;
        assertThatThrownBy(() -> reconciler.reconcile(dump -> PeerView.EMPTY, dst -> true))
                .hasMessageContaining("the guard is refused");
        assertThat(reconciler.tunnelUp()).isTrue();
        kernel.hand("ip link del tunl0");
        assertThatThrownBy(() -> reconciler.reconcile(dump -> PeerView.EMPTY, dst -> true))
                .hasMessageContaining("the guard is refused");
        assertThat(reconciler.tunnelUp()).isFalse();
    }

    @Test
    void routesOfPeerShareNexthopObject() throws KernelException {
        FakeKernel kernel = kernel(true);
        kernel.foreignNexthop(114000001);
        pass(kernel, B_AND_C);
        assertThat(kernel).hasToString("""
                        10.42.2.0/24 nhid 114000002 via 172.16.165.244 dev tunl0 proto onlink onlink
                        10.42.3.0/24 nhid 114000003 via 172.16.168.113 dev tunl0 proto onlink onlink
                        """);
        pass(kernel, B_AND_C);
        kernel.written();
        pass(kernel, "b 172.16.165.7 10.42.2.0/24 10.42.22.0/24\nc 172.16.168.113 10.42.3.0/24");
        assertThat(kernel.written())
                .containsExactly(
                        "ip nexthop replace id 114000002 via 172.16.165.7",
                        "ip route add 10.42.22.0/24 nhid 114000002 via 172.16.165.7");
        pass(kernel, "");
        assertThat(kernel.written())
                .endsWith(
                        "ip nexthop del id 114000002 via 172.16.165.7",
                        "ip nexthop del id 114000003 via 172.16.168.113");
        assertThat(kernel).hasToString("");
    }

    @Test
    void newNodeIpReplacesRoute() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        kernel.written();
        pass(kernel, "b 172.16.165.7 10.42.2.0/24");
        assertThat(kernel.written())
                .containsExactly(
                        "ip route replace 10.42.2.0/24 via 172.16.165.7",
                        "ip route del 10.42.3.0/24 via 172.16.168.113");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip route del 10.42.2.0/24",
                "ip route replace 10.42.2.0/24 via 172.16.165.9 dev tunl0 onlink proto 114",
                "ip route replace 10.42.3.0/24 via 172.16.168.113 dev eth0 onlink proto 114",
                "ip route add 10.42.9.0/24 via 172.16.165.9 dev tunl0 onlink proto 114",
                "ip link set tunl0 down",
                "ip link set tunl0 mtu 1400",
                "ip link del tunl0",
                "ip address flush dev tunl0"
            })
    void manualChangesAreRepaired(String command) throws KernelException {
        for (boolean nexthops : new boolean[] {false, true}) {
            FakeKernel kernel = kernel(nexthops);
            pass(kernel, B_AND_C);
            String routes = kernel.toString();
            assertThat(kernel.hand(command)).isEmpty();
            pass(kernel, B_AND_C);
            assertThat(kernel).hasToString(routes);
            assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 [10.42.1.0/32]");
        }
    }

    @Test
    void foreignRouteStays() throws KernelException {
        FakeKernel kernel = kernel(false);
        kernel.hand("ip route add 10.42.2.0/24 via 172.16.165.1 dev eth0 proto static");
        ReconcileResult result = pass(kernel, B_AND_C);
        assertThat(kernel).hasToString("""
                        10.42.2.0/24 via 172.16.165.1 dev eth0 proto static
                        10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
                        """);
        assertThat(result.failures()).extracting(Failure::foreign).containsExactly(true);
        assertThat(result.installed()).isEqualTo(1);
        kernel.hand("ip route del 10.42.2.0/24");
        pass(kernel, B_AND_C);
        assertThat(kernel).hasToString(PLAIN);
    }

    @Test
    void prependedForeignRouteStays() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        kernel.hand("ip route prepend 10.42.2.0/24 via 172.16.165.1 dev eth0 proto static");
        pass(kernel, "b 172.16.165.7 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24");
        assertThat(kernel).hasToString("""
                        10.42.2.0/24 via 172.16.165.1 dev eth0 proto static
                        10.42.2.0/24 via 172.16.165.7 dev tunl0 proto onlink onlink
                        10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
                        """);
    }

    @Test
    void nexthopOfForeignRouteStays() throws KernelException {
        FakeKernel kernel = kernel(true);
        pass(kernel, B_AND_C);
        kernel.hand("ip route add 192.0.2.0/24 nhid 114000001 proto static");
        ReconcileResult result = pass(kernel, "");
        assertThat(kernel)
                .hasToString("192.0.2.0/24 nhid 114000001 via 172.16.165.244 dev tunl0 proto static onlink\n");
        assertThat(result.failures())
                .extracting(failure -> failure.change() + " " + failure.errno())
                .containsExactly("ip nexthop del id 114000001 via 172.16.165.244 EBUSY");
        kernel.hand("ip route del 192.0.2.0/24");
        assertThat(pass(kernel, "").settled()).isTrue();
        assertThat(kernel.nexthops()).isEmpty();
    }

    @Test
    void nexthopOfForeignGroupStays() throws KernelException {
        FakeKernel kernel = kernel(true);
        pass(kernel, B_AND_C);
        kernel.hand("ip nexthop add id 77 group 114000001 proto static");
        kernel.hand("ip route add 10.77.0.0/16 nhid 77 proto static");
        assertThat(pass(kernel, "").failures())
                .extracting(failure -> failure.change() + " " + failure.errno())
                .containsExactly("ip nexthop del id 114000001 via 172.16.165.244 EBUSY");
        assertThat(kernel).hasToString("10.77.0.0/16 nhid 77 via 172.16.165.244 dev tunl0 proto static onlink\n");
        kernel.hand("ip nexthop del id 77");
        assertThat(pass(kernel, "").settled()).isTrue();
        assertThat(kernel.nexthops()).isEmpty();
    }

    @Test
    void nexthopWithOtherSubnetsKeepsItsGateway() throws KernelException {
        FakeKernel kernel = kernel(true);
        pass(kernel, "b 172.16.165.244 10.42.2.0/24 10.42.22.0/24");
        PeerView partial = PeerView.of(Claims.atA(), Claims.of("x 172.16.165.9 10.42.2.0/24"));
        new Reconciler(kernel, AT_A, 0, List.of()).reconcile(dump -> partial, dst -> false);
        assertThat(kernel).hasToString("""
                        10.42.2.0/24 nhid 114000002 via 172.16.165.9 dev tunl0 proto onlink onlink
                        10.42.22.0/24 nhid 114000001 via 172.16.165.244 dev tunl0 proto onlink onlink
                        """);
    }

    @Test
    void refusedRouteDoesNotStopOthers() throws KernelException {
        FakeKernel kernel = kernel(false);
        kernel.refuse("10.42.2.0/24");
        ReconcileResult result = pass(kernel, B_AND_C);
        assertThat(kernel).hasToString("10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink\n");
        assertThat(result.settled()).isFalse();
    }

    @Test
    void interruptedDumpChangesNothing() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        kernel.written();
        kernel.breakDumps(1);
        assertThatThrownBy(() -> pass(kernel, "")).isInstanceOf(KernelException.class);
        assertThat(kernel.written()).isEmpty();
        assertThat(kernel).hasToString(PLAIN);
    }

    @Test
    void tunnelMtuFollowsUnderlay() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        kernel.hand("ip link set eth0 mtu 9000");
        pass(kernel, B_AND_C);
        assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 8980 [10.42.1.0/32]");
    }

    @Test
    void newSubnetReplacesOurAddressesOnly() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        kernel.hand("ip address add 192.0.2.9/32 dev tunl0");
        TunnelSettings moved =
                new TunnelSettings("tunl0", List.of(Prefix.parse("10.42.9.0/24")), AT_A.nodeIp(), 0, "mybr0", true);
        new Reconciler(kernel, moved, Reconciler.MAX_PLAIN_PEERS, List.of())
                .reconcile(dump -> PeerView.EMPTY, dst -> false);
        assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 [192.0.2.9/32, 10.42.9.0/32]");
        assertThat(kernel.link("mybr0")).isEqualTo("mybr0 UP mtu 1480 [10.42.9.1/24]");
        assertThat(kernel).hasToString(PLAIN);
    }

    @Test
    void oldAddressStaysWhileForeignOneNeedsIt() throws KernelException {
        FakeKernel kernel = kernel(false);
        pass(kernel, B_AND_C);
        kernel.hand("ip address add 10.42.1.7/24 dev mybr0");
        TunnelSettings moved =
                new TunnelSettings("tunl0", List.of(Prefix.parse("10.42.9.0/24")), AT_A.nodeIp(), 0, "mybr0", true);
        Reconciler agent = new Reconciler(kernel, moved, Reconciler.MAX_PLAIN_PEERS, List.of());
        assertThat(agent.reconcile(dump -> PeerView.EMPTY, dst -> false).failures())
                .extracting(Failure::toString)
                .containsExactly("ip address del 10.42.1.1/24 dev mybr0: EBUSY, refused");
        assertThat(kernel.link("mybr0")).isEqualTo("mybr0 UP mtu 1480 [10.42.1.1/24, 10.42.9.1/24, 10.42.1.7/24]");
        kernel.hand("ip address del 10.42.1.7/24 dev mybr0");
        agent.reconcile(dump -> PeerView.EMPTY, dst -> false);
        assertThat(kernel.link("mybr0")).isEqualTo("mybr0 UP mtu 1480 [10.42.9.1/24]");
    }

    @Test
    void refusedMtuDoesNotBlockRoutes() throws KernelException {
        FakeKernel kernel = kernel(false);
        TunnelSettings wide = new TunnelSettings("tunl0", List.of(AT_A.subnet()), AT_A.nodeIp(), 65_535, "mybr0", true);
        PeerView view = PeerView.of(Claims.atA(), Claims.of(B_AND_C));
        ReconcileResult result = new Reconciler(kernel, wide, Reconciler.MAX_PLAIN_PEERS, List.of())
                .reconcile(dump -> view, dst -> true);
        assertThat(result.failures())
                .extracting(Failure::toString)
                .containsExactly("ip link set tunl0 mtu 65535: EINVAL, refused");
        assertThat(result.settled()).isFalse();
        assertThat(kernel).hasToString(PLAIN);
    }

    @Test
    void leavingRemovesOnlyOurRoutes() throws KernelException {
        FakeKernel kernel = kernel(true);
        pass(kernel, B_AND_C);
        kernel.hand("ip route add 10.99.0.0/24 dev eth0 proto static");
        assertThat(new Reconciler(kernel, AT_A, Reconciler.MAX_PLAIN_PEERS, List.of()).withdraw())
                .isEmpty();
        assertThat(kernel).hasToString("10.99.0.0/24 dev eth0 proto static scope link\n");
        assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 []");
    }

    @Test
    void leavingKeepsAddressThatForeignRouteNeeds() throws KernelException {
        FakeKernel kernel = kernel(true);
        pass(kernel, B_AND_C);
        kernel.hand("ip route add 10.99.0.0/24 via 172.16.165.250 dev tunl0 proto static onlink");
        assertThat(new Reconciler(kernel, AT_A, Reconciler.MAX_PLAIN_PEERS, List.of()).withdraw())
                .extracting(Failure::toString)
                .containsExactly("ip address del 10.42.1.0/32 dev tunl0: EBUSY, refused");
        assertThat(kernel).hasToString("10.99.0.0/24 via 172.16.165.250 dev tunl0 proto static onlink\n");
        assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 [10.42.1.0/32]");
        kernel.hand("ip route del 10.99.0.0/24");
        assertThat(new Reconciler(kernel, AT_A, Reconciler.MAX_PLAIN_PEERS, List.of()).withdraw())
                .isEmpty();
        assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 []");
    }

    @Test
    void leavingKeepsForeignAddress() throws KernelException {
        FakeKernel kernel = kernel(false);
        kernel.apply(List.of(
                new Change.CreateLink("tunl0", "ipip", Ipv4.ANY),
                new Change.AddAddress("tunl0", FakeKernel.address("10.42.1.0/32"))));
        pass(kernel, B_AND_C);
        assertThat(new Reconciler(kernel, AT_A, Reconciler.MAX_PLAIN_PEERS, List.of()).withdraw())
                .isEmpty();
        assertThat(kernel).hasToString("");
        assertThat(kernel.link("tunl0")).isEqualTo("tunl0 UP mtu 1480 [10.42.1.0/32]");
    }
}
