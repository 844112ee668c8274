package io.onlink.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.ViewHash;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Hops;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.feature.path.probe.Target;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Scrapes;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Metrics of passes over a fake kernel. */
class PassMetricsTest {
    private static final String B_AND_C = "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24";

    private final FakeKernel kernel = new FakeKernel("172.16.165.33/24", true);
    private final AgentMetrics metrics = new AgentMetrics("0", "0", 128);
    private long nanos = -7;
    private final PassMetrics passMetrics = new PassMetrics(
            metrics, "tunl0", InstantSource.fixed(Instant.parse("2026-01-02T03:04:05.250Z")), () -> nanos);
    private PeerView before = PeerView.EMPTY;

    PassMetricsTest() {
        metrics.add(passMetrics);
    }

    private void pass(String trigger, String claims) throws KernelException {
        TunnelSettings links = new TunnelSettings(
                "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", true);
        PeerView view = PeerView.of(Claims.atA(), Claims.of(claims));
        ReconcileResult result = new Reconciler(kernel, links, Reconciler.MAX_PLAIN_PEERS, List.of())
                .reconcile(dump -> view, dst -> true);
        passMetrics.count(report(trigger, view, result, view.equals(before)));
        before = view;
    }

    private static PassReport report(
            String trigger, PeerView view, @Nullable ReconcileResult result, boolean unexplained) {
        int desired = result == null ? 0 : result.desired().routes().size();
        int installed = result == null ? 0 : result.installed();
        Status status =
                new Status(result != null, true, desired, installed, 0, view, () -> 0, List.of(), 0, true, Map.of());
        List<Change> repairs = result != null && unexplained ? result.applied() : List.of();
        return Reports.of(trigger, 1000, result, status, new PassReport.Members(2, 0, 0, 0), false, repairs);
    }

    private List<String> shown(String series) {
        return metrics.scrape("text/plain;version=0.0.4")
                .lines()
                .filter(line -> line.startsWith(series) && !line.endsWith(" 0.0"))
                .map(line -> line.substring(series.length()))
                .sorted()
                .toList();
    }

    @Test
    void passesAreCountedWithTheirDuration() throws KernelException {
        pass("startup", B_AND_C);
        assertThat(shown("onlink_reconciles_total")).containsExactly("{result=\"ok\"} 1.0");
        assertThat(shown("onlink_reconcile_last_success_timestamp_seconds")).containsExactly(" 1.76732304525E9");
        passMetrics.count(Reports.of(
                "event", 20_000_000, null, Status.STARTING, new PassReport.Members(0, 0, 0, 0), true, List.of()));
        assertThat(Scrapes.lines(metrics))
                .contains(
                        "onlink_netlink_resyncs_total 1.0",
                        "onlink_reconcile_duration_seconds_bucket{trigger=\"event\",le=\"0.005\"} 0",
                        "onlink_reconcile_duration_seconds_bucket{trigger=\"event\",le=\"0.025\"} 1",
                        "onlink_reconcile_duration_seconds_sum{trigger=\"event\"} 0.02");
    }

    @Test
    void agesDoNotDependOnTheWallClock() throws KernelException {
        nanos += 2_000_000_000L;
        assertThat(shown("onlink_reconcile_last_success_age_seconds")).containsExactly(" 2.0");
        pass("startup", B_AND_C);
        nanos += 3_000_000_000L;
        passMetrics.count(report("timer", PeerView.EMPTY, null, false));
        assertThat(shown("onlink_reconcile_last_success_age_seconds")).containsExactly(" 3.0");
        assertThat(shown("onlink_uptime_seconds")).containsExactly(" 5.0");
    }

    @Test
    void refusedChangesAreCountedByError() throws KernelException {
        Failure up = new Failure(new Change.SetUp("tunl0"), "EPERM", "the agent lacks CAP_NET_ADMIN");
        Failure mtu = new Failure(new Change.SetMtu("tunl0", 1480), "E2BIG", "strange");
        ReconcileResult result = Hops.result(PeerView.EMPTY, List.of(), List.of(up, mtu), true);
        passMetrics.count(report("timer", PeerView.EMPTY, result, false));
        assertThat(shown("onlink_reconciles_total")).containsExactly("{result=\"error\"} 1.0");
        assertThat(shown("onlink_route_errors_total"))
                .containsExactly("{errno=\"EPERM\"} 1.0", "{errno=\"other\"} 1.0");
        assertThat(shown("onlink_reconcile_last_success_timestamp_seconds")).isEmpty();
    }

    @Test
    void gaugesAreReplacedTogether() {
        assertThat(shown("onlink_membership_view_info")).containsExactly("{hash=\"0000000000000000\"} 1");
        PeerView view = PeerView.of(Claims.atA(), Claims.of("b 172.16.165.244 10.42.1.0/25"));
        Status status = new Status(true, true, 5, 4, 0, view, () -> 0xbeefL, List.of(), 0, true, Map.of());
        passMetrics.count(Reports.of("event", 1, null, status, new PassReport.Members(4, 1, 3, 2), false, List.of()));
        assertThat(Scrapes.lines(metrics))
                .contains(
                        "onlink_members{state=\"alive\"} 4.0",
                        "onlink_members{state=\"held\"} 1.0",
                        "onlink_members{state=\"left\"} 2.0",
                        "onlink_members_guarded 3.0",
                        "onlink_routes_desired 5.0",
                        "onlink_routes_installed 4.0",
                        "onlink_tunnel_up 1.0",
                        "onlink_claims_rejected{reason=\"own_subnet\"} 1.0",
                        "onlink_membership_view_info{hash=\"000000000000beef\"} 1");
        passMetrics.count(report("timer", PeerView.EMPTY, null, false));
        assertThat(Scrapes.lines(metrics))
                .contains("onlink_claims_rejected{reason=\"own_subnet\"} 0.0", "onlink_tunnel_up 0.0")
                .noneMatch(line -> line.contains("beef"));
    }

    @Test
    void routeChangesAreCounted() throws KernelException {
        pass("event", B_AND_C);
        assertThat(shown("onlink_route_operations_total")).containsExactly("{op=\"add\",result=\"ok\"} 2.0");
        pass("event", "b 172.16.165.7 10.42.2.0/24");
        assertThat(shown("onlink_route_operations_total"))
                .containsExactly(
                        "{op=\"add\",result=\"ok\"} 2.0",
                        "{op=\"delete\",result=\"ok\"} 1.0",
                        "{op=\"replace\",result=\"ok\"} 1.0");
        assertThat(shown("onlink_route_drift_repairs_total")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"netlink", "timer"})
    void repairsCountAsDrift(String trigger) throws KernelException {
        pass("event", B_AND_C);
        kernel.hand("ip route del 10.42.2.0/24");
        kernel.hand("ip route add 10.42.9.0/24 via 172.16.165.9 dev tunl0 onlink proto 114");
        kernel.hand("ip nexthop replace id 114000002 via 172.16.165.9 dev tunl0 onlink proto 114");
        pass(trigger, B_AND_C);
        assertThat(shown("onlink_route_drift_repairs_total"))
                .contains("{kind=\"extra\"} 1.0", "{kind=\"missing\"} 1.0");
        assertThat(kernel.toString()).doesNotContain("172.16.165.9");
    }

    @Test
    void aFlushedTunnelCountsOnlyItsRoutes() throws KernelException {
        pass("event", B_AND_C);
        kernel.linkDown("tunl0");
        pass("netlink", B_AND_C);
        assertThat(shown("onlink_route_drift_repairs_total")).containsExactly("{kind=\"missing\"} 2.0");
    }

    /** The hold of a peer ends in a pass that a timer triggered. */
    @Test
    void anExpiredPeerIsNoDrift() throws KernelException {
        pass("event", B_AND_C);
        pass("timer", "b 172.16.165.244 10.42.2.0/24");
        assertThat(shown("onlink_route_drift_repairs_total")).isEmpty();
        kernel.hand("ip route del 10.42.2.0/24");
        pass("timer", "b 172.16.165.244 10.42.2.0/24");
        assertThat(shown("onlink_route_drift_repairs_total")).containsExactly("{kind=\"missing\"} 1.0");
    }

    @Test
    void routeConflictsAreCounted() throws KernelException {
        kernel.foreignRoute("10.42.2.0/24", "via 172.16.165.1 dev eth0 proto static");
        pass("event", B_AND_C);
        assertThat(shown("onlink_route_conflicts")).containsExactly("{reason=\"foreign_proto\"} 1.0");
        assertThat(shown("onlink_routes_installed")).containsExactly(" 1.0");
        assertThat(shown("onlink_reconciles_total")).containsExactly("{result=\"ok\"} 1.0");
        kernel.foreignRouteGone("10.42.2.0/24");
        pass("timer", B_AND_C);
        assertThat(shown("onlink_route_conflicts")).isEmpty();
        assertThat(shown("onlink_routes_installed")).containsExactly(" 2.0");
    }

    @Test
    void aPeerWithoutItsRouteIsShown() throws KernelException {
        kernel.foreignRoute("10.42.2.0/24", "via 172.16.165.1 dev eth0 proto static");
        pass("event", B_AND_C);
        assertThat(metrics.scrape("").lines().filter(line -> line.startsWith("onlink_peer_route")))
                .containsExactly(
                        "onlink_peer_route_installed{peer=\"b\"} 0.0", "onlink_peer_route_installed{peer=\"c\"} 1.0");
        pass("event", "c 172.16.168.113 10.42.3.0/24");
        assertThat(shown("onlink_peer_route_installed")).containsExactly("{peer=\"c\"} 1.0");
    }

    /** Metrics and probes must agree on whether a peer has its routes. */
    @Test
    void aRefusedReplacementCountsAsAMissingRoute() throws KernelException {
        pass("event", "b 172.16.165.244 10.42.2.0/24");
        PeerView view = PeerView.of(Claims.atA(), Claims.of("b 172.16.165.7 10.42.2.0/24"));
        Prefix dst = Prefix.parse("10.42.2.0/24");

        Change replace = new Change.ReplaceRoute(
                Route.plain(dst, Ipv4.parse("172.16.165.244")), Route.plain(dst, Ipv4.parse("172.16.165.7")));
        ReconcileResult refused =
                Hops.result(view, List.of(), List.of(new Failure(replace, "EINVAL", "refused")), true);
        PassReport report = report("event", view, refused, false);
        passMetrics.count(report);
        assertThat(shown("onlink_peer_route_installed")).isEmpty();
        assertThat(Target.after(refused, PeerIndex.NONE, PathFacts.NONE, Family.IPV4))
                .extracting(Target::routed)
                .containsExactly(false);
    }

    @Test
    void anUnreadableKernelCountsAsAnError() throws KernelException {
        pass("event", B_AND_C);
        passMetrics.count(report("timer", PeerView.EMPTY, null, false));
        assertThat(shown("onlink_reconciles_total")).containsExactly("{result=\"error\"} 1.0", "{result=\"ok\"} 1.0");
        kernel.hand("ip route del 10.42.2.0/24");
        pass("netlink", B_AND_C);
        assertThat(shown("onlink_route_drift_repairs_total")).containsExactly("{kind=\"missing\"} 1.0");
    }

    @Test
    void refusedClaimsAreCountedByReason() throws KernelException {
        pass("event", "b 172.16.165.244 10.42.1.0/25\nc 127.0.0.1 10.42.3.0/24\nd 224.0.0.1 10.42.4.0/24");
        assertThat(shown("onlink_claims_rejected"))
                .containsExactly("{reason=\"node_ip\"} 2.0", "{reason=\"own_subnet\"} 1.0");
    }

    @Test
    void allNodesShowTheSameHash() {
        List<Advertisement> mesh = Claims.of("a 172.16.165.33 10.42.1.0/24\n" + B_AND_C);
        Set<Long> hashes = mesh.stream().map(self -> hashAt(self, mesh)).collect(Collectors.toSet());
        assertThat(hashes).hasSize(1);
        List<Advertisement> two = mesh.subList(0, 2);
        assertThat(hashes).doesNotContain(hashAt(two.get(0), two));
        assertThat(hashAt(two.get(0), two)).isEqualTo(hashAt(two.get(1), two));
    }

    private static long hashAt(Advertisement self, List<Advertisement> mesh) {
        List<Advertisement> others =
                mesh.stream().filter(claim -> !claim.equals(self)).toList();
        LocalConstraints here = new LocalConstraints(
                self,
                ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty()),
                Set.of(),
                Set.of(),
                Set.of());
        return ViewHash.of(self, PeerView.of(here, others), Set.of());
    }
}
