package io.onlink.core.mesh.member;

import static io.onlink.core.mesh.member.Reachability.NOT_ASKED;
import static io.onlink.core.mesh.member.Reachability.NO_ANSWER;
import static io.onlink.core.mesh.member.Reachability.NO_ANSWER_ALONE;
import static io.onlink.core.mesh.member.Reachability.TUNNEL;
import static io.onlink.core.mesh.member.Reachability.UNDERLAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations;
import io.onlink.feature.subnet.NoGossip;
import io.onlink.feature.subnet.SubnetAnswers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** These tests follow the rows of the state transition table in {@link PeerState}. Times are in seconds. */
class MemberTableTest {
    private static final Advertisement B = Claims.one("b 172.16.165.244 10.42.2.0/24");
    private static final Advertisement C = Claims.one("c 172.16.168.113 10.42.3.0/24");
    private static final Advertisement D = Claims.one("d 172.16.168.114 10.42.4.0/24");
    private static final Duration HOLD = Duration.ofSeconds(60);

    private final HostRegister register = HostRegister.inMemory();
    private final SubnetAnswers answers = new SubnetAnswers(register, new NoGossip(), false, 0);
    private MemberTable peers = table(false, true);

    private MemberTable table(boolean holdLimitsTunnel, boolean keepWhenIsolated) {
        return new MemberTable(
                new MemberTable.Policy(HOLD, holdLimitsTunnel, keepWhenIsolated, claim -> true),
                KeyProofs.none(),
                register,
                name -> false);
    }

    private static long at(double seconds) {
        return Math.round(seconds * 1e9);
    }

    private void gossip(double seconds, Advertisement... alive) {
        peers.gossip(new MembershipSnapshot(List.of(alive), Set.of(), List.of(), true), at(seconds));
    }

    private void leaves(double seconds, Advertisement gone, Advertisement... alive) {
        peers.gossip(new MembershipSnapshot(List.of(alive), Set.of(gone.boot()), List.of(), true), at(seconds));
    }

    /**
     * Records {@code answer} for each peer whose liveness probe is due at time {@code seconds}. Returns these peers.
     */
    private List<Advertisement> ask(double seconds, Reachability answer) {
        List<Advertisement> asked = peers.due(at(seconds));
        asked.forEach(peer -> peers.answered(peer.name(), peer.boot(), answer, at(seconds)));
        return asked;
    }

    private static Advertisement run(Advertisement of, long boot, long generation, String nodeIp) {
        return Advertisements.of(
                of.name(),
                boot,
                generation,
                Ipv4.parse(nodeIp),
                5114,
                of.subnets(),
                of.seniority(),
                of.run().version());
    }

    @Test
    void hostReachableThroughTheTunnelStaysForDays() {
        gossip(0, B, C, D);
        gossip(10, C, D);
        for (double t = 10; t < 200_000; t += 500) {
            assertThat(ask(t, TUNNEL)).containsExactly(B);
        }
        assertThat(peers.peers()).contains(B);
        assertThat(peers.silent()).containsEntry(B.name(), Silence.REACHABLE);
    }

    @Test
    void silenceThroughATunnelThatHasNeverWorkedIsLimitedByHold() {
        peers = new MemberTable(
                new MemberTable.Policy(HOLD, false, true, claim -> true),
                KeyProofs.none(),
                HostRegister.inMemory(),
                B.name()::equals);
        gossip(0, B, C, D);
        gossip(10, C, D);
        ask(10, NO_ANSWER);
        ask(69, NO_ANSWER);
        assertThat(peers.silent()).containsEntry(B.name(), Silence.UNTRIED);

        ask(71, NO_ANSWER);
        assertThat(peers.departures()).containsEntry(B.name(), new Departure(Departure.Cause.NO_ANSWER, at(10)));
    }

    @Test
    void lateHostKeepsItsRoutesUntilItsQuestionEnds() {
        gossip(0, B, C, D);
        gossip(10, C, D);
        ask(10, Reachability.LATE);
        assertThat(peers.peers()).contains(B);

        peers.answered(B.name(), B.boot(), NO_ANSWER, at(12));
        assertThat(peers.peers()).doesNotContain(B);
    }

    @Test
    void gatewayGivesUpItsLanBeforeItsRoutes() {
        Attachment lan = new Attachment(List.of(Prefix.parse("192.168.7.0/24")), 0, 0);
        peers = new MemberTable(
                new MemberTable.Policy(HOLD, false, true, claim -> true),
                KeyProofs.none(),
                HostRegister.inMemory(),
                B.name()::equals);
        gossip(0, B.attached(lan), C, D);
        gossip(10, C, D);
        ask(10, Reachability.LATE);
        assertThat(peers.lateLanGateways()).containsExactly(B.name());

        peers.answered(B.name(), B.boot(), TUNNEL, at(12));
        assertThat(peers.lateLanGateways()).isEmpty();

        ask(30, NO_ANSWER);
        assertThat(peers.silent()).containsEntry(B.name(), Silence.UNTRIED);
        assertThat(peers.lateLanGateways()).containsExactly(B.name());
    }

    private static Advertisement wanting(String node, String subnet) {
        return Claims.one(node).reserving(new Reservations(Optional.of(Prefix.parse(subnet)), List.of()));
    }

    private List<Reservations.Held> held(Reservations.Held... told) {
        return answers.held(peers, List.of(new Peer(B.name(), B.nodeIp(), B.subnets())), List.of(), List.of(told));
    }

    @Test
    void choosingNodesHearWhatSilentNodesHave() {
        gossip(0, B, C, D);
        gossip(10, C, D, wanting("e 172.16.168.115", "10.42.5.0/24"));
        assertThat(held()).isEmpty();
        Advertisement e = wanting("e 172.16.168.115", "10.42.2.0/25");
        Reservations.Held held = new Reservations.Held(B.name(), B.subnets().get(0));
        gossip(20, C, D, e);
        assertThat(held()).containsExactly(held);
        // Host e wants a part of the subnet of host B, which is silent in gossip. Host C already announces that the
        // subnet is taken, so the host under test announces this only if it was doing so before (second assertion).
        gossip(30, C.reserving(new Reservations(Optional.empty(), List.of(held))), D, e);
        assertThat(held()).isEmpty();
        assertThat(held(held)).containsExactly(held);
    }

    @Test
    void choosingNodesHearWhatTheyHadBefore() {
        gossip(0, B, C, D);
        gossip(10, C, D);
        ask(10, NO_ANSWER);
        gossip(500, C, D, wanting("b 172.16.165.99", "10.42.7.0/24"));
        assertThat(held())
                .containsExactly(new Reservations.Held(B.name(), B.subnets().get(0)));
        gossip(501, C, D, wanting("b 172.16.165.99", "10.42.2.0/24"));
        assertThat(held()).isEmpty();
    }

    @Test
    void endedSubnetSearchDoesNotReplaceTheClaim() {
        Advertisement search = wanting("b 172.16.165.244", "10.42.2.0/24");
        Advertisement claim = run(B, search.boot() + 1, search.generation() + 1, "172.16.165.244");
        gossip(0, search);
        gossip(5, search, claim);
        gossip(7, search);
        assertThat(peers.peers()).containsExactly(claim);
        gossip(8);
        assertThat(ask(8, TUNNEL)).containsExactly(claim);
    }

    @Test
    void searchHeardTogetherWithTheClaimIsEnded() {
        Advertisement search = wanting("b 172.16.165.244", "10.42.2.0/24");
        Advertisement claim = run(B, search.boot() + 1, search.generation() + 1, "172.16.165.244");
        gossip(0, search, claim);
        gossip(2, search);
        assertThat(peers.peers()).containsExactly(claim);
    }

    @Test
    void hostReachableOnUnderlayOnlyGoesAfterHold() {
        gossip(0, B, C, D);
        gossip(10, C, D);
        ask(10, UNDERLAY);
        ask(69, UNDERLAY);
        assertThat(peers.peers()).contains(B);
        ask(71, UNDERLAY);
        assertThat(peers.peers()).doesNotContain(B);
        assertThat(peers.departures().get(B.name()).cause()).isEqualTo(Departure.Cause.EXPIRED);
    }

    @Test
    void tunnelAnswerEndsTheHold() {
        gossip(0, B, C, D);
        gossip(10, C, D);
        ask(10, UNDERLAY);
        ask(60, TUNNEL);
        ask(80, UNDERLAY);
        ask(139, UNDERLAY);
        assertThat(peers.peers()).contains(B);
    }

    @Test
    void explicitHoldLimitsTunnelAnswersToo() {
        peers = table(true, true);
        gossip(0, B, C, D);
        gossip(10, C, D);
        ask(10, TUNNEL);
        ask(71, TUNNEL);
        assertThat(peers.peers()).doesNotContain(B);
    }

    @Test
    void silentHostGoesWhileOthersAreHeard() {
        gossip(0, B, C, D);
        gossip(10, C, D);
        assertThat(ask(10, NO_ANSWER)).containsExactly(B);
        assertThat(peers.peers()).containsExactlyInAnyOrder(C, D);
        assertThat(peers.departures().get(B.name())).isEqualTo(new Departure(Departure.Cause.NO_ANSWER, at(10)));
    }

    @Test
    void isolatedHostKeepsAllRoutes() {
        gossip(0, B, C, D);
        gossip(10);
        for (double t = 10; t < 100_000; t += 500) {
            ask(t, NO_ANSWER_ALONE);
        }
        assertThat(peers.isolated()).isEqualTo(3);
        assertThat(peers.peers()).hasSize(3);
    }

    @Test
    void whenIsolationEndsOnlySilentHostsGo() {
        gossip(0, B, C, D);
        gossip(10);
        ask(10, NO_ANSWER_ALONE);
        gossip(1000, C);
        assertThat(peers.due(at(1000))).containsExactlyInAnyOrder(B, D);
        peers.answered(B.name(), B.boot(), NO_ANSWER, at(1001));
        peers.answered(D.name(), D.boot(), UNDERLAY, at(1001));
        assertThat(peers.peers()).containsExactlyInAnyOrder(C, D);
        assertThat(peers.isolated()).isZero();
    }

    @Test
    void answerOfAnotherHostRulesOutIsolation() {
        gossip(0, B, C, D);
        gossip(10);
        peers.due(at(10));
        peers.answered(C.name(), C.boot(), TUNNEL, at(10.1));
        peers.answered(B.name(), B.boot(), NO_ANSWER_ALONE, at(11.5));
        assertThat(peers.peers()).containsExactlyInAnyOrder(C, D);
    }

    @Test
    void withFewerThanThreePeersSilenceIsEnough() {
        gossip(0, B, C);
        gossip(10, C);
        ask(10, NO_ANSWER_ALONE);
        assertThat(peers.peers()).containsExactly(C);
    }

    @Test
    void massDepartureShareOf100RemovesThemWhenIsolated() {
        peers = table(false, false);
        gossip(0, B, C, D);
        gossip(10);
        ask(10, NO_ANSWER_ALONE);
        assertThat(peers.peers()).isEmpty();
    }

    @Test
    void hostThatCannotSendKeepsEvenOnePeer() {
        gossip(0, B);
        gossip(10);
        ask(10, NOT_ASKED);
        assertThat(peers.peers()).containsExactly(B);
    }

    @Test
    void busyHostAsksAgainAndReportsNoIsolation() {
        gossip(0, B, C);
        gossip(10, C);
        ask(10, Reachability.UNKNOWN);
        assertThat(peers.peers()).containsExactly(B, C);
        assertThat(peers.isolated()).isZero();
        ask(12, NO_ANSWER);
        assertThat(peers.peers()).containsExactly(C);
    }

    @Test
    void failedQuestionIsNoAnswerOfACachedPeer() {
        peers.restore(List.of(B), Duration.ofMinutes(1), 0);
        ask(1, Reachability.UNKNOWN);
        assertThat(peers.cached()).isOne();
    }

    @Test
    void peerThatLeavesGoesAtOnce() {
        gossip(0, B, C);
        leaves(10, B, C);
        assertThat(peers.peers()).containsExactly(C);
        assertThat(peers.left()).isOne();
    }

    /**
     * Host b's agent is killed, restarted and told to leave before gossip declares the killed process dead. The leave
     * must also apply to the killed process, so that b does not remain a peer.
     */
    @Test
    void leaveCountsForTheRunBeforeIt() {
        Advertisement second = run(B, 99, 2, "172.16.165.244");
        gossip(0, B, C);
        gossip(1, B, second, C);
        leaves(2, second, B, C);
        leaves(4, second, C);
        assertThat(peers.peers()).containsExactly(C);
        assertThat(peers.silent()).isEmpty();
    }

    @Test
    void peerGoesWhenLiveNodeHasItsAddress() {
        gossip(0, B, C);
        gossip(10, C);
        ask(10, UNDERLAY);
        Advertisement successor = run(D, 7, 1, "172.16.165.244");
        gossip(20, C, successor);
        assertThat(peers.peers()).containsExactlyInAnyOrder(C, successor);
        assertThat(peers.departures().get(B.name()).cause()).isEqualTo(Departure.Cause.REPLACED);
    }

    @Test
    void claimOfLostPeerRanksLastAfterHold() {
        gossip(0, B, C);
        gossip(10, C);
        ask(10, TUNNEL);
        assertThat(peers.claims(at(69))).contains(B);
        assertThat(peers.claims(at(70))).contains(B.ranked(B.generation(), 0));
    }

    @ParameterizedTest
    @EnumSource(Reachability.class)
    void answersAboutALivePeerAreIgnored(Reachability answer) {
        gossip(0, B);
        gossip(10);
        peers.due(at(10));
        gossip(11, B);
        peers.answered(B.name(), B.boot(), answer, at(12));
        assertThat(peers.alive()).isOne();
    }

    @Test
    void cachedPeersStayUntilTheyAreAsked() {
        peers.restore(List.of(B, C, D), Duration.ofHours(24), at(0));
        assertThat(peers.peers()).hasSize(3);
        assertThat(peers.due(at(4.9))).isEmpty();
        gossip(1, C, D);
        assertThat(peers.cached()).isOne();
        assertThat(ask(5, TUNNEL)).containsExactly(B);
        assertThat(peers.cached()).isZero();
        assertThat(peers.peers()).hasSize(3);
    }

    @Test
    void cachedPeersExpireIfNobodyAnswers() {
        peers.restore(List.of(B, C, D), Duration.ofHours(24), at(0));
        ask(5, NO_ANSWER_ALONE);
        peers.expire(at(24 * 3600 - 1));
        assertThat(peers.peers()).hasSize(3);
        peers.expire(at(24 * 3600));
        assertThat(peers.peers()).isEmpty();
    }

    @Test
    void restartedAgentKeepsItsRank() {
        gossip(0, B);
        gossip(1, run(B, 99, 2, "172.16.165.244").ranked(2, 0));
        assertThat(peers.peers()).extracting(Advertisement::seniority).containsExactly(B.seniority());
    }

    private static Advertisement[] many() {
        return IntStream.range(0, 600)
                .mapToObj(i -> Claims.one("n" + i + " 172.20." + i / 250 + "." + (i % 250 + 1) + " 10.43." + i / 250
                        + "." + i % 250 + "/32"))
                .toArray(Advertisement[]::new);
    }

    private List<Advertisement> askInRounds(int first, int last, Reachability answer) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(round -> ask(10 + round * QuestionQueue.ROUND.toMillis() / 1e3, answer))
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void manyLostHostsAreAskedInTurns() {
        gossip(0, many());
        gossip(10);

        assertThat(ask(10, TUNNEL)).hasSize(QuestionQueue.MAX_ASKED);
        assertThat(peers.due(at(10.1))).isEmpty();
        assertThat(peers.untilDue(at(10))).hasValue(QuestionQueue.ROUND.toNanos());
        assertThat(askInRounds(1, 6, TUNNEL)).containsExactlyInAnyOrder(many());
    }

    @Test
    void isolatedHostAsksFewUntilOneAnswers() {
        gossip(0, many());
        gossip(10);
        askInRounds(0, 5, Reachability.NO_ANSWER_ALONE);

        assertThat(askInRounds(6, 15, Reachability.NO_ANSWER_ALONE)).hasSize(10 * QuestionQueue.MAX_ASKED_ALONE);
        assertThat(peers.isolated()).isEqualTo(600);
        assertThat(askInRounds(16, 17, TUNNEL)).hasSize(QuestionQueue.MAX_ASKED_ALONE + QuestionQueue.MAX_ASKED);
    }

    @Test
    void endOfAllEphemeralPeersIsNoIsolation() {
        gossip(0, Claims.ephemeral("x 172.16.0.1"), Claims.ephemeral("y 172.16.0.2"), Claims.ephemeral("z 172.16.0.3"));
        gossip(10);
        ask(10, Reachability.NO_ANSWER_ALONE);
        assertThat(peers.peers()).isEmpty();
    }

    @Test
    void silentLastingPeerStillMeansIsolation() {
        gossip(0, B, Claims.ephemeral("y 172.16.0.2"), Claims.ephemeral("z 172.16.0.3"));
        gossip(10);
        ask(10, Reachability.NO_ANSWER_ALONE);
        assertThat(peers.isolated()).isEqualTo(3);
    }
}
