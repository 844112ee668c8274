package io.onlink.feature.guard.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Protection;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The order in which a pass changes the packet guard, the links and the routes. */
class GuardReconcilerTest {
    private static final String B = "b 172.16.165.244 10.42.2.0/24";
    private static final String C = "c 172.16.168.113 10.42.3.0/24";
    private static final String PAIR_B = "172.16.165.244 . 10.42.2.0/24";
    private static final String PAIR_C = "172.16.168.113 . 10.42.3.0/24";
    private static final TunnelSettings AT_A = new TunnelSettings(
            "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", false);

    private final List<String> log = new ArrayList<>();
    private final List<InstalledGuard.Standing> repairs = new ArrayList<>();
    private final FakeKernel kernel = new FakeKernel("172.16.165.33/24", false);
    private final FakeGuard guard = new FakeGuard(log);
    private GuardReconciler guardReconciler = guardReconciler();
    private Reconciler reconciler = reconciler();

    private GuardReconciler guardReconciler() {
        return new GuardReconciler(guard, List.of(AT_A.subnet()), repairs::add);
    }

    private Reconciler reconciler() {
        return new Reconciler(new LoggingKernel(), AT_A, 1000, List.of(guardReconciler));
    }

    @BeforeEach
    void startMeshOfThree() throws KernelException {
        pass(B + "\n" + C);
    }

    private void pass(String claims) throws KernelException {
        pass(claims, true);
    }

    private void pass(String claims, boolean mayDelete) throws KernelException {
        PeerView view = claims.isEmpty() ? PeerView.EMPTY : PeerView.of(Claims.atA(), Claims.of(claims));
        reconciler.reconcile(dump -> view, dst -> mayDelete);
    }

    /** The changes since the last call. */
    private String changes() {
        String text = String.join("\n", log);
        log.clear();
        return text;
    }

    @Test
    void guardComesBeforeTunnelAndRoutes() {
        assertThat(changes()).isEqualTo("""
                guard = []
                ip link add tunl0 type ipip
                ip link set tunl0 mtu 1480
                ip address add 10.42.1.0/32 dev tunl0
                ip link set tunl0 up
                guard +[%s, %s] -[]
                ip route add 10.42.2.0/24 via 172.16.165.244
                ip route add 10.42.3.0/24 via 172.16.168.113""".formatted(PAIR_B, PAIR_C));
    }

    @Test
    void peerIsBlockedAfterItsRouteIsDeleted() throws KernelException {
        log.clear();
        pass(C);
        assertThat(changes()).isEqualTo("""
                ip route del 10.42.2.0/24 via 172.16.165.244
                guard +[] -[%s]""".formatted(PAIR_B));
        pass(C);
        assertThat(changes()).isEmpty();
        assertThat(repairs).isEmpty();
    }

    @Test
    void movingPeerIsAllowedFromBothAddresses() throws KernelException {
        log.clear();
        pass("b 172.16.165.245 10.42.2.0/24\n" + C);
        assertThat(changes()).isEqualTo("""
                guard +[172.16.165.245 . 10.42.2.0/24] -[]
                ip route replace 10.42.2.0/24 via 172.16.165.245
                guard +[] -[%s]""".formatted(PAIR_B));
    }

    @Test
    void remainingRouteKeepsItsPeerAllowed() throws KernelException {
        guardReconciler = guardReconciler();
        reconciler = reconciler();
        log.clear();
        pass("", false);
        assertThat(changes()).isEmpty();
        guard.flush();
        pass("", false);
        assertThat(changes()).isEqualTo("guard = [" + PAIR_B + ", " + PAIR_C + "]");
    }

    @Test
    void changedGuardIsRepaired() throws KernelException {
        log.clear();
        guard.flush();
        pass(B + "\n" + C);
        assertThat(changes()).isEqualTo("guard = [" + PAIR_B + ", " + PAIR_C + "]");
        assertThat(reconciler.filterRepaired()).isTrue();
        guard.alter();
        pass(B + "\n" + C);
        assertThat(changes()).isEqualTo("guard = [" + PAIR_B + ", " + PAIR_C + "]");
        guard.apply(
                GuardDiff.narrow(guard.read().table(), Tables.table("10.42.1.0/24", PAIR_B, "6.6.6.6 . 0.0.0.0/0")));
        log.clear();
        pass(B + "\n" + C);
        assertThat(changes()).isEqualTo("guard +[" + PAIR_C + "] -[]\nguard +[] -[6.6.6.6 . 0.0.0.0/0]");
        assertThat(repairs)
                .containsExactly(
                        InstalledGuard.Standing.ABSENT,
                        InstalledGuard.Standing.ALTERED,
                        InstalledGuard.Standing.INTACT);
        assertThat(guardReconciler.state()).isEqualTo(new GuardReconciler.State(true, 3));
        pass(B + "\n" + C);
        assertThat(reconciler.filterRepaired()).isFalse();
    }

    @Test
    void refusedGuardLeavesRoutesUnchanged() throws KernelException {
        log.clear();
        guard.flush();
        guard.fail();
        assertThatThrownBy(() -> pass("b 172.16.165.245 10.42.2.0/24")).hasMessageContaining("ENOSPC");
        assertThat(changes()).isEmpty();
        assertThat(guardReconciler.state().installed()).isFalse();
    }

    @Test
    void leavingBlocksAllPeers() throws KernelException {
        log.clear();
        assertThat(reconciler.withdraw()).isEmpty();
        assertThat(changes())
                .endsWith("guard +[] -[" + PAIR_B + ", " + PAIR_C + "]")
                .startsWith("ip route del");
    }

    @Test
    void leavingRestoresFlushedGuard() throws KernelException {
        log.clear();
        guard.flush();
        assertThat(reconciler.withdraw()).isEmpty();
        assertThat(changes()).startsWith("ip route del").endsWith("guard = []");
    }

    @Test
    void refusedUpdateRewritesTheGuard() throws KernelException {
        log.clear();
        guard.refuseUpdates();
        pass(C);
        assertThat(changes()).isEqualTo("""
                ip route del 10.42.2.0/24 via 172.16.165.244
                guard = [%s]""".formatted(PAIR_C));
        assertThat(repairs).containsExactly(InstalledGuard.Standing.ALTERED);
        assertThat(guardReconciler.state()).isEqualTo(new GuardReconciler.State(true, 1));
        pass(C);
        assertThat(changes()).isEmpty();
    }

    @Test
    void newTunnelIsGuardedBeforeItIsUp() throws KernelException {
        FakeKernel bare = new FakeKernel("172.16.165.33/24", false);
        log.clear();
        Protection recording = new Protection() {
            @Override
            public void ensure(Plan installed) throws KernelException {
                log.add("ensure "
                        + bare.dump()
                                .link("tunl0")
                                .map(link -> link.up() ? "up" : "down")
                                .orElse("none"));
            }
        };
        new Reconciler(bare, AT_A, 1000, List.of(recording)).reconcile(dump -> PeerView.EMPTY, dst -> true);
        assertThat(log).containsExactly("ensure none", "ensure down", "ensure up");
    }

    /** Logs each change. */
    private final class LoggingKernel implements Kernel {
        @Override
        public Dump dump() throws KernelException {
            return kernel.dump();
        }

        @Override
        public List<Failure> apply(List<Change> changes) throws KernelException {
            changes.forEach(change -> log.add(change.toString()));
            return kernel.apply(changes);
        }

        @Override
        public void close() {
            kernel.close();
        }
    }
}
