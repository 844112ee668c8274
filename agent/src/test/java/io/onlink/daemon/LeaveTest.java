package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.http.Response;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.KernelException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaveTest {
    private final FakeKernel kernel = new FakeKernel("172.16.165.33/24", true);
    private final Reconciler reconciler = new Reconciler(
            kernel,
            new TunnelSettings(
                    "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", true),
            0,
            List.of());

    @BeforeEach
    void anAgentWithPeers() throws KernelException {
        PeerView view = PeerView.of(
                Claims.atA(),
                Claims.of(
                        "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24\nd 172.16.168.114 10.42.4.0/24"));
        reconciler.reconcile(dump -> view, dst -> true);
    }

    @Test
    void leavingRemovesTheRoutes() {
        assertThat(Leaving.withdraw(reconciler))
                .isEqualTo(Response.text(200, "left the mesh; Onlink's routes are removed from this host"));
    }

    /** Otherwise the kernel's answer to a late probe would follow the default route. */
    @Test
    void overlayIsUnreachableUntilTheTunnelAddressIsGone() throws KernelException {
        assertThat(kernel.apply(List.of(new Change.SetUnreachable(Prefix.parse("10.42.0.0/16"), true))))
                .isEmpty();
        Leaving.withdraw(reconciler);
        assertThat(String.join("\n", kernel.written()))
                .containsSubsequence("ip address del", "ip route del unreachable");
    }

    @Test
    void whatCannotBeRemovedIsNamed() {
        kernel.hand("ip route add 10.99.0.0/24 via 172.16.165.250 dev tunl0 proto static onlink");
        assertThat(Leaving.withdraw(reconciler))
                .isEqualTo(Response.text(
                        202,
                        "left the mesh, but could not remove everything from this host: ip address del 10.42.1.0/32 dev"
                                + " tunl0: EBUSY, refused. Fix that, then run 'onlink cleanup'"));
    }

    @Test
    void atMostThreeFailuresAreNamed() {
        for (int hop = 1; hop <= 3; hop++) {
            kernel.hand("ip route add 10.99." + hop + ".0/24 nhid 11400000" + hop + " proto static");
        }
        kernel.hand("ip route add 10.99.0.0/24 via 172.16.165.250 dev tunl0 proto static onlink");
        assertThat(Leaving.withdraw(reconciler).body()).contains("; and 1 more. Fix that, then run 'onlink cleanup'");
    }

    @Test
    void anUnreadableKernelDoesNotPreventLeaving() {
        kernel.breakDumps(1);
        assertThat(Leaving.withdraw(reconciler))
                .satisfies(answer -> assertThat(answer.status()).isEqualTo(202))
                .satisfies(answer -> assertThat(answer.body()).contains("the dump of routes was interrupted 5 times"));
    }
}
