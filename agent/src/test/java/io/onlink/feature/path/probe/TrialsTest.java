package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.LivenessTiming;
import io.onlink.core.route.plan.Trial;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrialsTest {
    private static final long PACE = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Map<Integer, String> BOTH = Map.of(1, "tunl0", 2, "eth0");
    private static final Target A = target(1, BOTH);
    private static final Target B = target(2, BOTH);

    private final HostQuestions questions = new HostQuestions(5116);
    private final Trials atA = new Trials(new Random(1), questions::isAsking, 0);
    private final Trials atB = new Trials(new Random(2), any -> false, 0);
    private long now;

    private static Target target(int n, Map<Integer, String> links) {
        return Targets.through(
                Targets.of(
                        new NodeName("n" + n),
                        List.of(Ip.parse("10.42." + n + ".0")),
                        true,
                        true,
                        Ipv4.parse("172.16.0." + n),
                        0),
                links);
    }

    @BeforeEach
    void connect() {
        atA.peers(List.of(B), 0);
        atB.peers(List.of(A), 0);
    }

    /** Returns A's results for tunl0 and eth0. */
    private List<Trial> after(int seconds, String... workingLinks) {
        return after(seconds, TimeUnit.SECONDS.toNanos(1), workingLinks);
    }

    private List<Trial> after(int steps, long step, String... workingLinks) {
        for (int i = 0; i < steps; i++) {
            now += step;
            for (Trials.Send trial : atA.due(now)) {
                atB.received(A.addresses().get(0), trial.packet(), now)
                        .filter(reply -> List.of(workingLinks).containsAll(List.of(trial.link(), reply.link())))
                        .ifPresent(reply -> atA.received(trial.to(), reply.packet(), now));
            }
        }
        return List.of(atA.result(B.name(), 1), atA.result(B.name(), 2));
    }

    @Test
    void eachCarrierHasItsOwnResult() {
        assertThat(after(2, "eth0")).containsExactly(Trial.UNKNOWN, Trial.UNKNOWN);
        assertThat(after(2, "eth0")).containsExactly(Trial.FAILS, Trial.PASSES);
        assertThat(after(6, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.STABLE);
    }

    @Test
    void trialsWaitForTheLastProbeOfAQuestion() {
        after(5, "eth0", "tunl0");
        var unused = questions.ask(B.addresses(), now);
        for (int probe = 0; probe < LivenessTiming.PROBES; probe++) {
            assertThat(atA.due(now)).isEmpty();
            assertThat(questions.due(now)).hasSize(1);
            now += TimeUnit.MILLISECONDS.toNanos(LivenessTiming.APART_MILLIS);
        }
        assertThat(atA.due(now)).hasSize(2);
        assertThat(atA.result(B.name(), 1)).isEqualTo(Trial.PASSES);
    }

    private void refusalOfB(boolean alive) {
        atA.peers(List.of(new Target(B.hop(), B.addresses(), alive, true, false)), 0);
        atA.refused(B.addresses().get(0), 0);
    }

    @Test
    void firewallOfALivePeerStopsNoTrials() {
        refusalOfB(true);
        assertThat(after(3, "tunl0")).startsWith(Trial.PASSES);
    }

    @Test
    void refusalStopsTrialsForFourSeconds() {
        refusalOfB(false);
        assertThat(IntStream.rangeClosed(1, 4)
                        .map(second -> atA.due(TimeUnit.SECONDS.toNanos(second)).size()))
                .containsExactly(0, 0, 0, 2);
        assertThat(atA.result(B.name(), 1)).isEqualTo(Trial.FAILS);
    }

    @Test
    void trialOfThePeerEndsARefusal() {
        refusalOfB(false);
        now = TimeUnit.SECONDS.toNanos(1);
        atA.received(B.addresses().get(0), atB.due(now).get(0).packet(), now);
        assertThat(atA.due(now)).hasSize(2);
    }

    @Test
    void quickTrialsDecideInLessThanASecondAndEnd() {
        atA.speedUp(B.name(), PACE, now);
        assertThat(after(7, PACE, "eth0")).containsExactly(Trial.FAILS, Trial.PASSES);
        after(30, PACE, "eth0");
        assertThat(IntStream.rangeClosed(1, 10)
                        .map(step -> atA.due(now + step * PACE).size())
                        .sum())
                .isEqualTo(2);
    }

    /** With these two results, the peer would move to the other carrier. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void agentThatStopsDuringQuickTrialsChangesNoCarrier(int answeredSteps) {
        after(5, "eth0", "tunl0");
        atA.speedUp(B.name(), PACE, now);
        after(answeredSteps, PACE, "eth0", "tunl0");
        for (int step = 0; step < 60; step++) {
            assertThat(after(1, PACE)).isNotEqualTo(List.of(Trial.FAILS, Trial.PASSES));
        }
    }

    @Test
    void burstOfLateRepliesCountsOnce() {
        atA.speedUp(B.name(), PACE, now);
        List<Trials.Send> waiting = new ArrayList<>();
        for (int step = 0; step < 10; step++) {
            now += PACE;
            waiting.addAll(atA.due(now));
        }
        waiting.stream()
                .filter(trial -> trial.link().equals("eth0"))
                .forEach(trial -> atA.received(
                        trial.to(),
                        atB.received(A.addresses().get(0), trial.packet(), now)
                                .orElseThrow()
                                .packet(),
                        now));
        assertThat(atA.result(B.name(), 2)).isEqualTo(Trial.UNKNOWN);
    }

    @Test
    void oneLossIsNoFailure() {
        after(5, "eth0", "tunl0");
        after(1, "tunl0");
        assertThat(after(1, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.UNKNOWN);
    }

    @Test
    void peerWithOneCarrierOnlyAnswersForIt() {
        atB.peers(List.of(target(1, Map.of(1, "tunl0"))), 0);
        assertThat(after(4, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.FAILS);
        assertThat(atB.due(now)).isEmpty();
    }

    @Test
    void failedPathDoesNotWaitForItsTurn() {
        atA.peers(IntStream.range(2, 202).mapToObj(n -> target(n, BOTH)).toList(), 0);
        assertThat(after(30, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.PASSES);
        atA.hurry(B.name(), now);
        assertThat(after(4, "eth0")).containsExactly(Trial.FAILS, Trial.PASSES);
    }

    @Test
    void returningAgentIsTriedAtOnce() {
        List<Target> peers = new ArrayList<>(
                IntStream.range(3, 203).mapToObj(n -> target(n, BOTH)).toList());
        peers.add(0, new Target(B.hop(), B.addresses(), false, true, false));
        atA.peers(peers, 0);
        assertThat(after(5)).containsOnly(Trial.FAILS);
        peers.set(0, B);
        atA.peers(peers, now);
        assertThat(after(3, "eth0", "tunl0")).containsOnly(Trial.PASSES);
    }

    @Test
    void largeMeshKeepsTheRate() {
        atA.peers(IntStream.range(3, 203).mapToObj(n -> target(n, BOTH)).toList(), 0);
        after(30);
        for (int second = 31; second <= 90; second++) {
            assertThat(atA.due(TimeUnit.SECONDS.toNanos(second))).hasSize(Trials.RATE);
        }
    }

    private void dropForwardedPacketsOnEth0(Trials host) {
        atA.peers(List.of(Targets.withDirectWay(B)), 0);
        atB.peers(List.of(Targets.withDirectWay(A)), 0);
        host.forwarding(
                new Forwarding(Map.of(new Forwarding.Use(Family.IPV4, 2), false), Optional.empty(), false, false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void carrierFailsIfEitherHostDropsWorkloads(boolean here) {
        dropForwardedPacketsOnEth0(here ? atA : atB);
        assertThat(after(4, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.FAILS);
    }

    @Test
    void suchACarrierIsBetterThanNone() {
        dropForwardedPacketsOnEth0(atA);
        assertThat(after(8, "eth0")).containsExactly(Trial.FAILS, Trial.PASSES);
    }

    @Test
    void betterCarrierWaitsForTheFirewallCheck() {
        atA.peers(List.of(Targets.withDirectWay(B)), 0);
        atA.forwarding(Forwarding.UNCHECKED);
        assertThat(after(4, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.UNKNOWN);
        atA.forwarding(Forwarding.ASSUMED);
        assertThat(after(3, "eth0", "tunl0")).containsExactly(Trial.PASSES, Trial.PASSES);
    }
}
