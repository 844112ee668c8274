package io.onlink.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.DrivenAgent;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Times are nanoseconds of the agent's clock, which starts at 0. */
class ConvergenceTimerTest {
    private static final String B_AND_C = "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24";
    private static final Prefix OF_B = Prefix.parse("10.42.2.0/24");
    private static final Prefix OF_C = Prefix.parse("10.42.3.0/24");
    private static final long SECOND = 1_000_000_000;

    private final DrivenAgent driven = new DrivenAgent(0);
    private final List<String> seen = new ArrayList<>();
    private final ConvergenceTimer convergence = new ConvergenceTimer((kind, nanos) -> seen.add(kind + " " + nanos));

    private boolean bridgeRefused;

    private void step(double seconds) throws InterruptedException {
        int before = driven.reports.size();
        driven.step(seconds);
        driven.reports.subList(before, driven.reports.size()).stream()
                .map(report -> bridgeRefused ? withoutBridge(report) : report)
                .forEach(convergence::record);
    }

    private static PassReport withoutBridge(PassReport report) {
        ReconcileResult result = Objects.requireNonNull(report.result());
        Failure refused = new Failure(new Change.SetUp("br0"), "EBUSY", "refused");
        return new PassReport(
                report.trigger(),
                report.nanos(),
                new ReconcileResult(
                        result.view(),
                        result.plan(),
                        result.dump(),
                        result.desired(),
                        result.applied(),
                        List.of(refused),
                        result.tunnelUp(),
                        result.hops(),
                        result.workloadMtu()),
                report.status(),
                report.members(),
                report.overrun(),
                report.repairs(),
                report.newMtu(),
                report.news(),
                PeerIndex.NONE,
                report.paths());
    }

    private void peersAreThere() throws InterruptedException {
        peersAreThere(Claims.of(B_AND_C));
    }

    private void peersAreThere(List<Advertisement> peers) throws InterruptedException {
        step(0);
        driven.events.gossip(Claims.afterLeaves(List.of(), peers), 0, 0);
        step(1);
        convergence.notified(OF_B, true, SECOND);
        convergence.notified(OF_C, true, SECOND);
        seen.clear();
    }

    @Test
    void joinsAreMeasuredToTheKernelsNotification() throws InterruptedException {
        step(0);
        driven.events.gossip(Claims.alive(B_AND_C), SECOND, SECOND + 5);
        step(1.2);
        convergence.notified(OF_B, true, SECOND + 7);
        assertThat(seen).containsExactly("join 7");
        convergence.notified(OF_B, true, SECOND + 9);
        assertThat(seen).hasSize(1);
    }

    @Test
    void theNotificationMayComeBeforeTheReport() throws InterruptedException {
        step(0);
        driven.events.gossip(Claims.alive(B_AND_C), SECOND, SECOND);
        convergence.notified(OF_B, true, SECOND + 3);
        step(1.2);
        assertThat(seen).containsExactly("join 3");
    }

    @Test
    void leavesAreMeasuredFromTheirAnnouncement() throws InterruptedException {
        Advertisement b = Claims.keyed("b 172.16.165.244 10.42.2.0/24");
        Advertisement c = Claims.one("c 172.16.168.113 10.42.3.0/24");
        peersAreThere(List.of(b, c));
        driven.events.gossip(Claims.afterLeaves(List.of(b), List.of(c)), 2 * SECOND, 2 * SECOND);
        step(1);
        convergence.notified(OF_B, false, 2 * SECOND + 4);
        assertThat(seen).containsExactly("leave 4");
    }

    @Test
    void deathsAreMeasuredFromTheAgentsSilence() throws InterruptedException {
        peersAreThere();
        driven.events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"), 2 * SECOND, 2 * SECOND);
        step(1);
        driven.events.answered(
                new NodeName("c"), Claims.one("c 172.16.168.113 10.42.3.0/24").boot(), Reachability.TUNNEL);
        driven.events.answered(
                new NodeName("b"), Claims.one("b 172.16.165.244 10.42.2.0/24").boot(), Reachability.NO_ANSWER);
        step(1);
        convergence.notified(OF_B, false, 4 * SECOND);
        assertThat(seen).containsExactly("leave " + 2 * SECOND);
    }

    @Test
    void laterHostDeathIsMeasuredFromItsProbe() throws InterruptedException {
        peersAreThere();
        long boot = Claims.one("b 172.16.165.244 10.42.2.0/24").boot();
        driven.events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"), 2 * SECOND, 2 * SECOND);
        step(1);
        driven.events.answered(new NodeName("b"), boot, Reachability.TUNNEL);
        step(20);
        int asked = driven.probed.size();
        driven.events.answered(new NodeName("b"), boot, Reachability.TUNNEL);
        step(2.1);
        assertThat(driven.probed).hasSizeGreaterThan(asked);
        driven.events.answered(new NodeName("b"), boot, Reachability.NO_ANSWER);
        step(0);
        convergence.notified(OF_B, false, 25 * SECOND);
        assertThat(seen).hasSize(1);
        assertThat(Long.parseLong(seen.get(0).substring("leave ".length()))).isBetween(0L, 3 * SECOND);
    }

    @Test
    void repairsAreNotMeasured() throws InterruptedException {
        peersAreThere();
        driven.kernel.hand("ip route del 10.42.2.0/24");
        driven.events.kernelChanged();
        step(1);
        convergence.notified(OF_B, true, 3 * SECOND);
        assertThat(seen).isEmpty();
    }

    @Test
    void lostNotificationsAreNotMeasured() throws InterruptedException {
        step(0);
        driven.events.gossip(Claims.alive(B_AND_C), SECOND, SECOND);
        step(1.2);
        convergence.overrun();
        convergence.notified(OF_B, true, 90 * SECOND);
        assertThat(seen).isEmpty();
    }

    @Test
    void aRefusedRouteDelaysOnlyItsOwnMeasurement() throws InterruptedException {
        step(0);
        driven.kernel.refuse("10.42.2.0/24");
        driven.events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24"), SECOND, SECOND);
        step(1);
        step(10_000);
        driven.events.gossip(Claims.alive(B_AND_C), 10_001 * SECOND, 10_001 * SECOND);
        step(1);
        convergence.notified(OF_C, true, 10_001 * SECOND + 50);
        assertThat(seen).containsExactly("join 50");
        driven.kernel.refuseNone();
        step(1);
        convergence.notified(OF_B, true, 10_003 * SECOND);
        assertThat(seen).containsExactly("join 50", "join " + 10_002 * SECOND);
    }

    @Test
    void aRefusedRepairIsNotMeasured() throws InterruptedException {
        peersAreThere();
        driven.kernel.refuse("10.42.2.0/24");
        driven.kernel.hand("ip route del 10.42.2.0/24");
        step(1);
        driven.kernel.refuseNone();
        driven.events.gossip(Claims.alive(B_AND_C + "\nd 172.16.168.114 10.42.4.0/24"), 2 * SECOND, 2 * SECOND);
        step(1);
        convergence.notified(OF_B, true, 4 * SECOND);
        convergence.notified(Prefix.parse("10.42.4.0/24"), true, 4 * SECOND);
        assertThat(seen).containsExactly("join " + 2 * SECOND);
    }

    @Test
    void aRefusedLinkChangeDelaysNoMeasurement() throws InterruptedException {
        bridgeRefused = true;
        driven.events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24"), 0, 0);
        step(0);
        convergence.notified(OF_B, true, 3);
        driven.events.gossip(Claims.alive(B_AND_C), 5_000 * SECOND, 5_000 * SECOND);
        step(5_000);
        convergence.notified(OF_C, true, 5_000 * SECOND + 50);
        assertThat(seen).containsExactly("join 3", "join 50");
    }

    @Test
    void anUnreadableKernelCountsAsDelay() throws InterruptedException {
        step(0);
        driven.kernel.breakDumps(1);
        driven.events.gossip(Claims.alive(B_AND_C), SECOND, SECOND);
        step(1);
        step(1);
        convergence.notified(OF_B, true, 3 * SECOND);
        assertThat(seen).containsExactly("join " + 2 * SECOND);
    }

    /** The route to the tunnel address of a lost host only serves the probes that notice its return. */
    @Test
    void probeRouteOfALostHostIsNoJoinAndNoLeave() throws InterruptedException {
        Prefix probeRoute = Prefix.parse("10.42.2.0/32");
        long boot = Claims.one("b 172.16.165.244 10.42.2.0/24").boot();
        peersAreThere();
        driven.events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"), 2 * SECOND, 2 * SECOND);
        step(1);
        driven.events.answered(new NodeName("b"), boot, Reachability.TUNNEL);
        step(5);
        driven.events.answered(new NodeName("b"), boot, Reachability.NO_ANSWER);
        step(1);
        assertThat(driven.kernel.toString()).contains(probeRoute + " via");
        convergence.notified(probeRoute, true, 8 * SECOND);
        assertThat(seen).isEmpty();

        driven.events.gossip(Claims.alive(B_AND_C), 9 * SECOND, 9 * SECOND);
        step(1);
        convergence.notified(probeRoute, false, 9 * SECOND + 1);
        convergence.notified(OF_B, true, 9 * SECOND + 2);
        assertThat(seen).containsExactly("join 2");
    }
}
