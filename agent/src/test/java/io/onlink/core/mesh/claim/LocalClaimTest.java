package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.DrivenAgent;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocalClaimTest {
    private static final Advertisement SELF = Claims.one("a 172.16.165.33 10.42.1.0/24 @0");
    private static final ClaimPolicy RULES = ClaimPolicies.of(List.of(), 8, Optional.empty());

    private final LocalClaim claim = new LocalClaim(SELF, RULES);

    /** An advertisement of a former run of this node. */
    private static Advertisement formerRun(long generation, long seniority) {
        return Advertisements.of(
                SELF.name(),
                7,
                generation,
                SELF.nodeIp(),
                5114,
                SELF.subnets(),
                seniority,
                SELF.run().version());
    }

    private void receive(Advertisement member) {
        claim.others(new MembershipSnapshot(List.of(member), Set.of(), List.of(), true), List.of());
    }

    @Test
    void newNodeRanksAfterAllOthers() {
        assertThat(claim.reconsider(Claims.of("b 172.16.165.244 10.42.2.0/24 @41"), true))
                .isTrue();
        assertThat(claim.now().seniority()).isEqualTo(42);
    }

    @ParameterizedTest
    @ValueSource(longs = {ClaimPolicy.MAX_COUNT - 1, ClaimPolicy.MAX_COUNT})
    void highestSeniorityDoesNotOverflow(long highest) {
        claim.reconsider(Claims.of("b 172.16.165.244 10.42.2.0/24 @" + highest), true);
        assertThat(claim.now().seniority()).isEqualTo(ClaimPolicy.MAX_COUNT);
        assertThat(RULES.refuse(claim.now())).isEmpty();
    }

    @Test
    void generationExceedsThatOfFormerRuns() {
        receive(formerRun(6, 3));
        claim.reconsider(List.of(), true);
        assertThat(claim.now()).isEqualTo(SELF.ranked(7, 3).claiming(SELF.subnets(), true));
    }

    @ParameterizedTest
    @ValueSource(longs = {ClaimPolicy.MAX_COUNT - 1, ClaimPolicy.MAX_COUNT})
    void forgedGenerationNearTheMaximumIsNotFollowed(long highest) {
        receive(formerRun(highest, ClaimPolicy.MAX_COUNT));
        claim.reconsider(List.of(), true);
        assertThat(claim.now()).isEqualTo(SELF.ranked(1, ClaimPolicy.MAX_COUNT).claiming(SELF.subnets(), true));
        assertThat(RULES.refuse(claim.now())).isEmpty();
        assertThat(claim.reconsider(List.of(), true)).isFalse();
    }

    @Test
    void claimsWithoutGrantDoNotInfluenceThisNode() throws InterruptedException {
        Grants ours = Grants.of("ours");
        Advertisement self = new Advertisement(
                SELF.name(),
                new Run(SELF.boot(), 1, 5114, "test", Optional.empty()),
                new Claim(
                        SELF.nodeIp(),
                        SELF.subnets(),
                        0,
                        ours.token("a 172.16.165.33 10.42.1.0/24"),
                        false,
                        Reservations.NONE),
                new Capabilities(Set.of(), Attachment.NONE));
        DrivenAgent agent = new DrivenAgent(0, false, self, Optional.of(ours.authority()));
        Advertisement senior = Claims.one("x 172.16.165.9 10.42.9.0/24 @" + ClaimPolicy.MAX_COUNT);
        agent.events.gossip(new MembershipSnapshot(
                List.of(formerRun(ClaimPolicy.MAX_COUNT, ClaimPolicy.MAX_COUNT), senior), Set.of(), List.of(), true));
        agent.step(0);
        assertThat(agent.advertised).containsExactly(self.ranked(1, 1).claiming(self.subnets(), true));
    }

    @Test
    void invalidClaimsDoNotInfluenceThisNode() throws InterruptedException {
        DrivenAgent agent = new DrivenAgent(0);
        Advertisement beyond = Claims.one("x 172.16.165.9 10.42.9.0/24 @" + (ClaimPolicy.MAX_COUNT + 1));
        Advertisement senior = Claims.one("y 172.16.165.10 10.42.10.0/24 @" + ClaimPolicy.MAX_COUNT);
        agent.events.gossip(new MembershipSnapshot(
                List.of(
                        formerRun(ClaimPolicy.MAX_COUNT, ClaimPolicy.MAX_COUNT + 1),
                        formerRun(ClaimPolicy.MAX_COUNT + 1, 1),
                        beyond,
                        senior),
                Set.of(),
                List.of(),
                true));
        agent.step(0);
        assertThat(agent.advertised)
                .hasSize(1)
                .allMatch(claim -> RULES.refuse(claim).isEmpty());
        assertThat(agent.advertised.get(0).seniority()).isEqualTo(ClaimPolicy.MAX_COUNT);
    }

    /** Gossip may still have the former run after a restart. Its host always answers, because it is this one. */
    @Test
    void formerRunOfThisNodeIsNoMember() throws InterruptedException {
        DrivenAgent agent = new DrivenAgent(0);
        List<Advertisement> others = Claims.of("""
                b 172.16.165.244 10.42.2.0/24
                c 172.16.168.113 10.42.3.0/24
                d 172.16.168.114 10.42.4.0/24
                """);
        List<Advertisement> alive = new ArrayList<>(others);
        alive.add(formerRun(6, 3));
        agent.events.gossip(new MembershipSnapshot(alive, Set.of(), List.of(), true));
        agent.step(0);
        assertThat(agent.reports.get(0).members()).isEqualTo(new PassReport.Members(3, 0, 0, 0));
        String routes = agent.kernel.toString();
        assertThat(routes.lines()).hasSize(3);

        agent.events.gossip(Claims.alive(""));
        agent.step(8);
        agent.events.answered(SELF.name(), 7, Reachability.TUNNEL);
        others.forEach(peer -> agent.events.answered(peer.name(), peer.boot(), Reachability.NO_ANSWER_ALONE));
        agent.step(2);
        assertThat(agent.probed).contains("b", "c", "d").doesNotContain("a");
        assertThat(agent.kernel).hasToString(routes);
        assertThat(agent.status().guarded()).isEqualTo(3);
    }

    private static Advertisement namesake(String nodeIp, long seniority, boolean established) {
        Advertisement claim = Claims.one("a " + nodeIp + " 10.42.9.0/24 @" + seniority);
        return claim.claiming(claim.subnets(), established);
    }

    /** A claim after the first complete view, in which these hosts use its name. */
    private static LocalClaim joined(Advertisement... namesakes) {
        LocalClaim claim = new LocalClaim(SELF, RULES);
        claim.others(new MembershipSnapshot(List.of(namesakes), Set.of(), List.of(), true), List.of());
        claim.reconsider(Claims.of("b 172.16.165.244 10.42.2.0/24 @4"), true);
        return claim;
    }

    @Test
    void newHostYieldsNameToRunningHost() {
        LocalClaim claim = joined(namesake("172.16.165.9", 7, true));
        assertThat(claim.now().subnets()).isEmpty();
        assertThat(claim.nameUsedBy()).hasValue(HostAddress.of(Ipv4.parse("172.16.165.9")));
        claim.others(Claims.alive(""), List.of());
        assertThat(claim.reconsider(List.of(), true)).isTrue();
        assertThat(claim.now().subnets()).isEqualTo(SELF.subnets());
        assertThat(claim.nameUsedBy()).isEmpty();
    }

    /** It may be this node's former run at another address, which gossip still reports. */
    @Test
    void newHostWaitsBeforeYieldingToRecentHost() {
        LocalClaim claim = new LocalClaim(SELF.ranked(1, 5), RULES);
        Advertisement other = namesake("172.16.165.9", 5, true);
        claim.others(new MembershipSnapshot(List.of(other), Set.of(), List.of(), true), List.of(other));
        claim.reconsider(List.of(), true);
        assertThat(claim.now().subnets()).isEqualTo(SELF.subnets());
        assertThat(claim.now().established()).isFalse();
        assertThat(claim.nameUsedBy()).hasValue(HostAddress.of(Ipv4.parse("172.16.165.9")));
    }

    @Test
    void runningHostKeepsItsName() {
        LocalClaim claim = joined();
        Advertisement late = namesake("172.16.165.9", 1, false).ranked(50, 1);
        claim.others(new MembershipSnapshot(List.of(late), Set.of(), List.of(), true), List.of());
        claim.reconsider(List.of(), true);
        assertThat(claim.now().subnets()).isEqualTo(SELF.subnets());
    }

    /** A network fault has ended, and both halves had a host of this name. */
    @ParameterizedTest
    @CsvSource({
        "172.16.165.9, 4, false",
        "172.16.165.9, 6, true",
        "172.16.165.9, 5, false",
        "172.16.165.99, 5, true",
    })
    void olderClaimThenLowerAddressKeepsTheName(String other, long seniority, boolean keeps) {
        LocalClaim claim = joined();
        claim.others(
                new MembershipSnapshot(List.of(namesake(other, seniority, true)), Set.of(), List.of(), true),
                List.of());
        claim.reconsider(List.of(), true);
        assertThat(claim.now().subnets().isEmpty()).isEqualTo(!keeps);
    }
}
