package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.FakeKernel;
import io.onlink.linux.model.Route;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** After a reboot, an agent uses the peers of its previous run until another host responds. */
class PreviousPeersTest {
    private static final List<Advertisement> B_AND_C =
            Claims.of("b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24");
    private static final String BOTH = """
            10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink
            10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
            """;

    private final FakeKernel kernel = new FakeKernel("172.16.165.33/24", false);

    private DrivenAgent started(String remembered) throws InterruptedException {
        DrivenAgent driven = new DrivenAgent(kernel, Claims.of(remembered));
        driven.step(0);
        return driven;
    }

    private DrivenAgent started() throws InterruptedException {
        DrivenAgent driven = new DrivenAgent(kernel, B_AND_C);
        driven.step(0);
        return driven;
    }

    private static MembershipSnapshot incomplete(String alive) {
        return new MembershipSnapshot(Claims.of(alive), Set.of(), List.of(), false);
    }

    @Test
    void previousPeersGetRoutesAtOnce() throws InterruptedException {
        DrivenAgent driven = started();
        assertThat(kernel.toString()).isEqualTo(BOTH);
        assertThat(driven.status().ready()).isFalse();
        assertThat(driven.status().cachedPeers()).isEqualTo(2);
        assertThat(Statuses.text(driven.status()))
                .contains("cached    2 of the peers are from the previous run and not confirmed yet\n");
    }

    @Test
    void unreadableKernelKeepsPreviousPeers() throws InterruptedException {
        DrivenAgent driven = started();
        kernel.breakDumps(1);
        driven.step(30);
        assertThat(driven.status().problems().get(0).text()).isEqualTo("the dump of routes was interrupted 5 times");
        assertThat(driven.status().cachedPeers()).isEqualTo(2);
    }

    @Test
    void aLiveClaimReplacesThePreviousOne() throws InterruptedException {
        DrivenAgent driven = started();
        driven.events.gossip(incomplete("b 172.16.165.244 10.42.2.0/24 10.42.22.0/24"));
        driven.step(1);
        assertThat(driven.status().cachedPeers()).isOne();
        assertThat(kernel.toString())
                .isEqualTo(BOTH + "10.42.22.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink\n");
    }

    @Test
    void missingPeersAreAskedBeforeTheirRoutesGo() throws InterruptedException {
        DrivenAgent driven = started();
        driven.events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24"));
        driven.step(1);
        assertThat(kernel.toString())
                .as("a seed that has just started may show too few peers")
                .isEqualTo(BOTH);
        driven.step(5);
        assertThat(driven.probed).containsExactly("c");
        Advertisement c = B_AND_C.get(1);
        driven.events.answered(c.name(), c.boot(), Reachability.NO_ANSWER);
        driven.step(0);
        assertThat(driven.status().cachedPeers()).isZero();
        assertThat(kernel.toString()).isEqualTo("10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink\n");
    }

    @Test
    void aMovedPeerGetsANewGateway() throws InterruptedException {
        DrivenAgent driven = started();
        driven.events.gossip(incomplete("b 172.16.165.7 10.42.2.0/24"));
        driven.step(1);
        driven.events.gossip(Claims.alive("b 172.16.165.7 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24"));
        driven.step(1);
        assertThat(kernel.toString()).isEqualTo(BOTH.replace(".244", ".7"));
    }

    @Test
    void unconfirmedPeersExpire() throws InterruptedException {
        DrivenAgent driven = started();
        driven.step(24 * 3600 - 1);
        assertThat(kernel.toString()).isEqualTo(BOTH);
        assertThat(driven.idleSeconds()).isLessThanOrEqualTo(1.0);
        driven.step(1);
        assertThat(kernel.toString()).isEmpty();
        assertThat(driven.status().cachedPeers()).isZero();
    }

    @Test
    void unknownRoutesOfThePreviousRunStay() throws InterruptedException {
        kernel.routeByHand(Route.plain(Prefix.parse("10.42.9.0/24"), Ipv4.parse("172.16.165.9")));
        DrivenAgent driven = started();
        driven.step(24 * 3600);
        assertThat(kernel.toString()).isEqualTo("10.42.9.0/24 via 172.16.165.9 dev tunl0 proto onlink onlink\n");
    }

    @Test
    void previousPeersMustFollowTheRules() throws InterruptedException {
        DrivenAgent driven = started("""
                a 172.16.165.9 10.42.9.0/24
                b 172.16.165.244 10.99.2.0/24
                c 172.16.165.33 10.42.3.0/24
                d 172.16.168.114 10.42.4.0/24
                """);
        assertThat(kernel.toString()).isEqualTo("10.42.4.0/24 via 172.16.168.114 dev tunl0 proto onlink onlink\n");
        assertThat(Statuses.text(driven.status()))
                .contains("refused   b: 10.99.2.0/24 is not inside [10.42.0.0/16]")
                .doesNotContain("refused   a", "refused   c");
    }

    @Test
    void onlyACompleteViewIsStored() throws InterruptedException {
        DrivenAgent driven = started();
        assertThat(driven.storedPeers).isEmpty();
        driven.events.gossip(incomplete("c 172.16.168.113 10.42.3.0/24"));
        driven.step(1);
        assertThat(driven.storedPeers).isEmpty();
        driven.events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24\nb 172.16.165.244 10.42.2.0/24"));
        driven.step(1);
        driven.step(30);
        driven.step(30);
        assertThat(driven.storedPeers).containsExactly(B_AND_C);
    }

    @Test
    void lostPeersStayStoredAndLeaversDoNot() throws InterruptedException {
        DrivenAgent driven = started("");
        Advertisement b = B_AND_C.get(0);
        driven.events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24"));
        driven.step(1);
        driven.events.gossip(Claims.alive(""));
        driven.step(1);
        driven.events.answered(b.name(), b.boot(), Reachability.NO_ANSWER);
        driven.step(1);
        assertThat(kernel.toString()).isEmpty();
        assertThat(driven.storedPeers).hasSize(1);
        Advertisement leaver = Claims.keyed("b 172.16.165.244 10.42.2.0/24");
        driven.events.gossip(new MembershipSnapshot(List.of(leaver), Set.of(), List.of(), true));
        driven.step(1);
        driven.events.gossip(Claims.afterLeaves(List.of(leaver), List.of()));
        driven.step(1);
        assertThat(driven.storedPeers).endsWith(List.of());
    }
}
