package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.ViewHash;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.route.FakeKernel;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The loop with a fake kernel, a fake membership and a clock that the test moves. */
@ParameterizedClass(name = "nexthop objects: {0}")
@ValueSource(booleans = {false, true})
class AgentTest {
    private static final String B_AND_C = "b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24";
    private static final String BOTH = """
            10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink
            10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink
            """;
    private static final String ONLY_C = "10.42.3.0/24 via 172.16.168.113 dev tunl0 proto onlink onlink\n";

    private final DrivenAgent driven;
    private final FakeKernel kernel;
    private final EventQueue events;
    private final List<PassReport> reports;

    AgentTest(boolean nexthopObjects) {
        driven = new DrivenAgent(0, nexthopObjects);
        kernel = driven.kernel;
        events = driven.events;
        reports = driven.reports;
    }

    /** The routes, without nexthop IDs. */
    private String routes() {
        return kernel.toString().replaceAll(" nhid [0-9]+", "");
    }

    private void step(double seconds) throws InterruptedException {
        driven.step(seconds);
    }

    private Status status() {
        return driven.status();
    }

    @Test
    void peersGetRoutesAndTheNodeIsReady() throws InterruptedException {
        step(0);
        assertThat(status().ready()).isFalse();
        events.gossip(Claims.alive(B_AND_C));
        step(0.1);
        assertThat(routes()).isEqualTo(BOTH);
        assertThat(status().ready()).isTrue();
        assertThat(status().routesInstalled()).isEqualTo(2);
    }

    @Test
    void lostPeerOfALargeMeshCostsNoPassAtOnce() throws InterruptedException {
        List<String> all = IntStream.rangeClosed(0, Agent.LARGE_MESH)
                .mapToObj(i -> "n%d 172.20.%d.%d 10.42.%2$d.%3$d/32".formatted(i, i / 250 + 2, i % 250 + 1))
                .toList();
        events.gossip(Claims.alive(String.join("\n", all)));
        step(0);
        int passes = reports.size();

        events.gossip(Claims.alive(String.join("\n", all.subList(1, all.size()))));
        step(1);
        assertThat(reports).hasSize(passes);

        step(5);
        assertThat(status().silent()).containsOnlyKeys(new NodeName("n0"));
    }

    @Test
    void previousRoutesStayForTheHoldAfterJoining() throws InterruptedException {
        kernel.routeByHand(Route.plain(Prefix.parse("10.42.2.0/24"), Ipv4.parse("172.16.165.244")));
        step(0);
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink\n");
        events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        step(600);
        assertThat(routes()).isEqualTo(BOTH);
        step(59.9);
        assertThat(routes()).isEqualTo(BOTH);
        step(0.2);
        assertThat(routes()).isEqualTo(ONLY_C);
    }

    @Test
    void previousRoutesToTheOwnSubnetGoAtOnce() throws InterruptedException {
        for (String dst : List.of("10.42.1.0/24", "10.42.1.128/25", "10.42.0.0/23")) {
            kernel.routeByHand(Route.plain(Prefix.parse(dst), Ipv4.parse("172.16.165.244")));
        }
        kernel.routeByHand(Route.plain(Prefix.parse("10.42.3.0/24"), Ipv4.parse("172.16.168.113")));
        step(0);
        assertThat(routes()).isEqualTo(ONLY_C);
    }

    @Test
    void anAlteredPreviousRouteStaysToo() throws InterruptedException {
        kernel.routeByHand(
                new Route(Prefix.parse("10.42.2.0/24"), Ipv4.parse("172.16.165.244"), 0, 0, false, Via.TUNNEL, false));
        step(0);
        assertThat(routes()).startsWith("10.42.2.0/24 via 172.16.165.244");
    }

    @Test
    void previousRoutesAreSafeBeforeJoining() throws InterruptedException {
        kernel.routeByHand(Route.plain(Prefix.parse("10.42.2.0/24"), Ipv4.parse("172.16.165.244")));
        MembershipSnapshot whole = Claims.alive("x 172.16.165.9 10.42.2.0/24 @9\nc 172.16.168.113 10.42.3.0/24");
        events.gossip(new MembershipSnapshot(whole.alive(), Set.of(), List.of(), false));
        step(0);
        assertThat(routes()).isEqualTo(BOTH);
        events.gossip(Claims.alive(B_AND_C + "\nx 172.16.165.9 10.42.2.0/24 @9"));
        step(1);
        assertThat(routes()).isEqualTo(BOTH);
        events.gossip(Claims.alive("x 172.16.165.9 10.42.2.0/24 @9\nc 172.16.168.113 10.42.3.0/24"));
        step(1);
        Advertisement b = Claims.one("b 172.16.165.244 10.42.2.0/24");
        events.answered(b.name(), b.boot(), Reachability.NO_ANSWER);
        Advertisement c = Claims.one("c 172.16.168.113 10.42.3.0/24");
        events.answered(c.name(), c.boot(), Reachability.TUNNEL);
        step(1);
        assertThat(routes()).startsWith("10.42.2.0/24 via 172.16.165.9 dev tunl0");
    }

    @Test
    void peersMayMoveBeforeTheViewIsComplete() throws InterruptedException {
        for (String gateway : List.of("172.16.165.244", "172.16.165.7")) {
            MembershipSnapshot whole = Claims.alive("b " + gateway + " 10.42.2.0/24");
            events.gossip(new MembershipSnapshot(whole.alive(), Set.of(), List.of(), false));
            step(1);
            assertThat(routes()).isEqualTo("10.42.2.0/24 via " + gateway + " dev tunl0 proto onlink onlink\n");
        }
    }

    @Test
    void aLeavingPeerLosesItsRouteAtOnce() throws InterruptedException {
        Advertisement b = Claims.keyed("b 172.16.165.244 10.42.2.0/24");
        Advertisement c = Claims.one("c 172.16.168.113 10.42.3.0/24");
        events.gossip(new MembershipSnapshot(List.of(b, c), Set.of(), List.of(), true));
        step(0);
        events.gossip(Claims.afterLeaves(List.of(b), List.of(c)));
        step(0.1);
        assertThat(routes()).isEqualTo(ONLY_C);
        assertThat(driven.probed).isEmpty();
    }

    @Test
    void silentAgentKeepsItsRouteWhileHostAnswers() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        Advertisement b = Claims.one("b 172.16.165.244 10.42.2.0/24");
        events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        step(3);
        events.answered(b.name(), b.boot(), Reachability.TUNNEL);
        step(0.1);
        assertThat(routes()).isEqualTo(BOTH);
        assertThat(driven.lastReport().members()).isEqualTo(new PassReport.Members(1, 1, 0, 0));
        assertThat(Statuses.text(status()))
                .contains(
                        "b  172.16.165.244  10.42.2.0/24  (its agent is silent; its host answers through the tunnel)");
        step(2);
        events.answered(b.name(), b.boot(), Reachability.NO_ANSWER);
        step(1);
        assertThat(routes()).isEqualTo("10.42.2.0/32 via 172.16.165.244 dev tunl0 proto onlink onlink\n" + ONLY_C);
        assertThat(driven.probed).containsExactly("b", "b", "b");
    }

    @Test
    void deletedRoutesAreRestored() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        kernel.deleteRoute("10.42.2.0/24");
        events.kernelChanged();
        step(0.001);
        assertThat(routes()).isEqualTo(BOTH);
        assertThat(driven.lastReport().trigger()).isEqualTo(Trigger.NETLINK);
        kernel.flushAddresses("tunl0");
        step(30);
        assertThat(routes()).isEqualTo(BOTH);
    }

    @Test
    void anUnreadableKernelIsReported() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        kernel.breakDumps(1);
        events.gossip(Claims.alive(""));
        step(1);
        assertThat(routes()).isEqualTo(BOTH);
        assertThat(status().ready()).isFalse();
        assertThat(status().problems().get(0).text()).isEqualTo("the dump of routes was interrupted 5 times");
    }

    @Test
    void aRestartKeepsTheRankOfTheClaim() throws InterruptedException {
        Advertisement former = Claims.one("a 172.16.165.33 10.42.1.0/24 @3");
        Advertisement old = Advertisements.of(
                former.name(),
                1234,
                8,
                former.nodeIp(),
                5114,
                former.subnets(),
                3,
                former.run().version());
        List<Advertisement> alive = new ArrayList<>(Claims.of("b 172.16.165.244 10.42.2.0/24 @6"));
        alive.add(old);
        events.gossip(new MembershipSnapshot(alive, Set.of(), List.of(), true));
        step(0);
        Advertisement sent = driven.advertised.get(0);
        assertThat(sent.generation()).isEqualTo(9);
        assertThat(sent.seniority()).as("a restart keeps the rank").isEqualTo(3);
        assertThat(driven.storedClaims).containsExactly(sent);
        assertThat(status().view().rejections()).isEmpty();
    }

    @Test
    void aNewNodeIsRankedLast() throws InterruptedException {
        events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24 @6"));
        step(0);
        assertThat(driven.advertised.get(0).seniority()).isEqualTo(7);
    }

    @Test
    void changesByOtherProgramsAreRepaired() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        assertThat(driven.lastReport().repairs()).isEmpty();
        kernel.deleteRoute("10.42.2.0/24");
        events.kernelChanged();
        step(0.1);
        assertThat(routes()).isEqualTo(BOTH);
        assertThat(driven.lastReport().repairs()).isNotEmpty();
    }

    @Test
    void nodesThatAgreeShowTheSameHash() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        Advertisement b = Claims.one("b 172.16.165.244 10.42.2.0/24");
        LocalConstraints atB = new LocalConstraints(
                b,
                ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty()),
                Set.of(),
                Set.of(),
                Set.of());
        PeerView there = PeerView.of(atB, Claims.of("a 172.16.165.33 10.42.1.0/24\nc 172.16.168.113 10.42.3.0/24"));
        assertThat(status().viewHash().getAsLong()).isEqualTo(ViewHash.of(b, there, Set.of()));
    }

    @Test
    void hostWithTakenSubnetIsToldToChange() throws InterruptedException {
        events.gossip(Claims.alive("b 172.16.165.244 10.42.1.0/24 @1"));
        step(0);
        assertThat(Statuses.text(status()))
                .containsPattern(
                        "refused   a: 10.42.1.0/24 overlaps .*; no host routes to this one, choose another --subnet");
    }

    @Test
    void aSecondHostWithOurNameIsReported() throws InterruptedException {
        events.gossip(Claims.alive("a 172.16.165.99 10.42.9.0/24"));
        step(0);
        step(10);
        assertThat(routes()).isEqualTo("");
        assertThat(Statuses.text(status())).contains("refused   a: the host at 172.16.165.99 has this host's name");
    }

    @Test
    void anIsolatedHostKeepsAllRoutes() throws InterruptedException {
        String three = B_AND_C + "\nd 172.16.168.114 10.42.4.0/24";
        events.gossip(Claims.alive(three));
        step(0);
        String routes = routes();
        assertThat(routes.lines()).hasSize(3);
        events.gossip(Claims.alive(""));
        step(3);
        answer(three, Reachability.NO_ANSWER_ALONE);
        step(7200);
        answer(three, Reachability.NO_ANSWER_ALONE);
        step(2);
        assertThat(routes()).isEqualTo(routes);
        assertThat(Statuses.text(status())).contains("isolated  no other node is heard; keeping the routes of 3 peers");
        assertThat(driven.lastReport().members()).isEqualTo(new PassReport.Members(0, 3, 3, 0));

        events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24"));
        answer(three, Reachability.NO_ANSWER);
        step(1.5);
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.244 dev tunl0 proto onlink onlink\n");
        assertThat(Statuses.text(status())).doesNotContain("isolated");
    }

    private void answer(String claims, Reachability answer) {
        Claims.of(claims).forEach(peer -> events.answered(peer.name(), peer.boot(), answer));
    }

    @Test
    void aMalformedClaimDoesNotAffectOthers() throws InterruptedException {
        MembershipSnapshot c = Claims.alive("c 172.16.168.113 10.42.3.0/24");
        events.gossip(new MembershipSnapshot(
                c.alive(), Set.of(), List.of(new MembershipSnapshot.Malformed("x~1", "truncated message")), true));
        step(0);
        assertThat(routes()).isEqualTo(ONLY_C);
        assertThat(Statuses.text(status())).contains("refused   x~1: truncated message");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -20_000_000_000L, Long.MIN_VALUE, Long.MAX_VALUE - 1000})
    void theLoopSleepsUntilTheResync(long start) throws InterruptedException {
        DrivenAgent there = new DrivenAgent(start);
        there.events.gossip(Claims.alive(B_AND_C));
        there.step(0);
        assertThat(there.idleSeconds()).isBetween(22.0, 30.0);
        there.step(60.5);
        assertThat(there.idleSeconds()).isBetween(22.0, 30.0);
    }

    @Test
    void theLoopWakesForEachDeadline() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        step(1);
        assertThat(driven.idleSeconds()).isEqualTo(8.0);
        Advertisement b = Claims.one("b 172.16.165.244 10.42.2.0/24");
        events.answered(b.name(), b.boot(), Reachability.UNDERLAY);
        step(0);
        assertThat(driven.idleSeconds()).isEqualTo(2.0);
        step(59);
        assertThat(driven.idleSeconds()).as("the claim of b ranks last").isEqualTo(1.0);
        step(1);
        events.answered(b.name(), b.boot(), Reachability.UNDERLAY);
        step(0);
        assertThat(routes()).isEqualTo(ONLY_C);
        assertThat(driven.idleSeconds()).isGreaterThan(20.0);
    }

    @Test
    void theLoopEndsOnStopAndOnLeave() throws InterruptedException {
        events.stop();
        assertThat(driven.agent.run()).isFalse();
        assertThat(reports).extracting(PassReport::trigger).containsExactly(Trigger.STARTUP);
        DrivenAgent leaving = new DrivenAgent(0);
        leaving.events.leave();
        assertThat(leaving.agent.run()).isTrue();
    }

    @Test
    void lostNotificationsTriggerAPass() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        kernel.linkDown("tunl0");
        events.overrun();
        step(0.1);
        assertThat(routes()).isEqualTo(BOTH);
        assertThat(driven.lastReport().overrun()).isTrue();
        step(1);
        assertThat(driven.lastReport().overrun()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, (1L << 40) - 1})
    void aRestartSupersedesThePreviousRun(long generation) throws InterruptedException {
        Advertisement a = Claims.one("a 172.16.165.33 10.42.1.0/24 @3");
        Advertisement former = Advertisements.of(
                a.name(),
                1234,
                generation,
                a.nodeIp(),
                5114,
                a.subnets(),
                3,
                a.run().version());
        events.gossip(new MembershipSnapshot(List.of(former), Set.of(), List.of(), true));
        step(0);
        assertThat(driven.advertised.get(0).supersedes(former)).isTrue();
        step(1);
        assertThat(driven.advertised).hasSize(1);
    }

    @Test
    void theRankIsChosenOnce() throws InterruptedException {
        events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24 @6"));
        step(0);
        events.gossip(Claims.alive("b 172.16.165.244 10.42.2.0/24 @6\nc 172.16.168.113 10.42.3.0/24 @9"));
        step(1);
        assertThat(driven.advertised).extracting(Advertisement::seniority).containsExactly(7L);
    }

    @Test
    void anIncompleteViewDeletesNothing() throws InterruptedException {
        kernel.routeByHand(Route.plain(Prefix.parse("10.42.9.0/24"), Ipv4.parse("172.16.165.9")));
        MembershipSnapshot some = Claims.alive(B_AND_C);
        events.gossip(new MembershipSnapshot(some.alive(), Set.of(), List.of(), false));
        step(1);
        step(3600);
        assertThat(driven.advertised).isEmpty();
        assertThat(routes()).contains("10.42.9.0/24").contains("10.42.2.0/24").contains("10.42.3.0/24");
        assertThat(status().ready()).isFalse();
    }

    @Test
    void aPeerCannotTakeAConnectedNetwork() throws InterruptedException {
        events.gossip(Claims.alive(B_AND_C));
        step(0);
        kernel.hand("ip address add 10.42.2.9/30 dev eth0");
        events.kernelChanged();
        step(1);
        assertThat(routes()).isEqualTo(ONLY_C);
        assertThat(Statuses.text(status()))
                .contains("refused   b: 10.42.2.0/24 overlaps 10.42.2.8/30, which this host is connected to");
    }

    @Test
    void deletedNodeLosesItsRoutesOnlyWhileSilent() throws InterruptedException {
        Advertisement b = Claims.of(B_AND_C).get(0);
        events.gossip(Claims.alive(B_AND_C));
        events.deleted(b);
        step(0.1);
        assertThat(routes()).isEqualTo(BOTH);

        events.gossip(Claims.alive("c 172.16.168.113 10.42.3.0/24"));
        step(1);
        events.answered(b.name(), b.boot(), Reachability.TUNNEL);
        step(1);
        assertThat(routes()).isEqualTo(BOTH);

        events.deleted(b);
        step(0.1);
        assertThat(routes()).isEqualTo(ONLY_C);
    }
}
