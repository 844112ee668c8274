package io.onlink.core.liveness;

import static io.onlink.core.mesh.member.Reachability.LATE;
import static io.onlink.core.mesh.member.Reachability.NOT_ASKED;
import static io.onlink.core.mesh.member.Reachability.NO_ANSWER;
import static io.onlink.core.mesh.member.Reachability.NO_ANSWER_ALONE;
import static io.onlink.core.mesh.member.Reachability.TUNNEL;
import static io.onlink.core.mesh.member.Reachability.UNDERLAY;
import static io.onlink.core.mesh.member.Reachability.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipIo.Answer;
import io.onlink.core.gossip.Hearing;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.member.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Questions to hosts that answer when the test says so. Times are in seconds. */
class SignOfLifeTest {
    private static final Advertisement B = Claims.one("b 172.16.165.244 10.42.2.0/24");
    private static final Advertisement C = Claims.one("c 172.16.168.113 10.42.3.0/24");

    private final Hosts io = new Hosts();
    private long responseTimeout;
    private final Hearing hearing = new Hearing(io::now, () -> responseTimeout);
    private final SignOfLife hosts = new SignOfLife(io, hearing, io);

    private record Asked(Contact to, CompletableFuture<Answer> underlay, LongConsumer took) {}

    private record Task(long at, Runnable task) {}

    private static final class Hosts implements GossipIo, TunnelQuestions {
        final List<CompletableFuture<Answer>> throughTunnel = new ArrayList<>();
        final List<Asked> asked = new ArrayList<>();
        private final List<Task> tasks = new ArrayList<>();
        final List<CompletableFuture<Boolean>> probes = new ArrayList<>();
        private long now;
        private boolean relayed;

        @Override
        public boolean isRelayed(Advertisement peer) {
            return relayed;
        }

        /** The process runs until then. */
        void at(double seconds) {
            for (long millis = now / 1_000_000 + 10; millis <= Math.round(seconds * 1000); millis += 10) {
                resumeAt(millis / 1e3);
            }
        }

        /** The process was paused until then. */
        void resumeAt(double seconds) {
            now = Math.round(seconds * 1e9);
            List<Task> due = tasks.stream().filter(task -> task.at() <= now).toList();
            tasks.removeAll(due);
            due.forEach(task -> task.task().run());
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public void open(Receiver receiver) {}

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Timer schedule(Runnable task, long nanos) {
            Task scheduled = new Task(now + nanos, task);
            tasks.add(scheduled);
            return () -> tasks.remove(scheduled);
        }

        @Override
        public int send(Contact to, Message message) {
            return 0;
        }

        @Override
        public CompletableFuture<Answer> connect(Contact peer, LongConsumer took) {
            CompletableFuture<Answer> underlay = new CompletableFuture<>();
            asked.add(new Asked(peer, underlay, took));
            return underlay;
        }

        @Override
        public CompletableFuture<Boolean> probe(Advertisement peer) {
            CompletableFuture<Boolean> tunnel = new CompletableFuture<>();
            probes.add(tunnel);
            return tunnel;
        }

        @Override
        public Optional<Ends> ends(Advertisement peer) {
            return Optional.of(new Ends(
                    Ipv4.parse("10.42.1.0"),
                    peer.subnets().get(0).tunnelAddress().v4()));
        }

        @Override
        public CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer) {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            throughTunnel.add(answer);
            return answer;
        }

        @Override
        public void close() {}
    }

    private static Contact contact(Advertisement member) {
        return new Contact(member.nodeIp(), member.gossipPort(), 0);
    }

    private Asked asked(int question) {
        return io.asked.get(question);
    }

    /** The results so far. */
    private List<Reachability> ask(Advertisement peer) {
        List<Reachability> results = new ArrayList<>();
        hosts.ask(peer, results::add);
        return results;
    }

    private List<Reachability> askAndHearAnother(Advertisement peer) {
        List<Reachability> results = ask(peer);
        io.at(io.now() / 1e9 + 0.1);
        hearing.heard(contact(C));
        return results;
    }

    private static Advertisement atHome() {
        return KeyedClaim.of("h 192.168.1.10 10.42.9.0/24", NodeKeyPair.generate(new Random(1)))
                .atHome("home", "198.19.0.2")
                .signed();
    }

    @Test
    void tunnelAnswerCountsAtOnce() {
        List<Reachability> results = ask(B);
        io.probes.get(0).complete(true);
        assertThat(results).containsExactly(TUNNEL);
        assertThat(asked(0).underlay()).isCancelled();
    }

    @Test
    void underlayAnswerWaitsForTheTunnel() {
        List<Reachability> results = askAndHearAnother(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(3.7);
        assertThat(results).isEmpty();
        io.at(3.75);
        assertThat(results).containsExactly(UNDERLAY);
    }

    @Test
    void hostWithoutSubnetsHasNoTunnelToWaitFor() {
        List<Reachability> results = ask(B.claiming(List.of(), true));
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        assertThat(results).containsExactly(UNDERLAY);
    }

    @Test
    void suddenDelayOfThreeSecondsIsNoSilence() {
        List<Reachability> results = askAndHearAnother(B);
        io.at(3.7);
        io.probes.get(0).complete(true);
        assertThat(results).containsExactly(LATE, TUNNEL);
    }

    @Test
    void silentHostIsLateFirst() {
        List<Reachability> results = askAndHearAnother(B);
        io.at(1.4);
        assertThat(results).isEmpty();
        io.at(1.5);
        assertThat(results).containsExactly(LATE);
        io.at(3.75);
        assertThat(results).containsExactly(LATE, NO_ANSWER);
    }

    @Test
    void hostBehindSharedNatHasSevenSecondsAndIsProbedAgain() {
        List<Reachability> results = askAndHearAnother(atHome());
        io.at(6.9);
        assertThat(results).isEmpty();
        assertThat(io.probes).hasSize(4);
        io.at(7);
        assertThat(results).containsExactly(NO_ANSWER);
    }

    /** The agent runs for a moment in every two seconds. The table repeats its question meanwhile. */
    @Test
    void starvedAgentCountsOnlyItsOwnTimeAndStillFindsADeadHost() {
        List<Reachability> results = askAndHearAnother(atHome());
        for (int second = 2; second <= 54; second += 2) {
            io.resumeAt(second);
            if (second % 8 == 0) {
                hosts.ask(atHome(), results::add);
            }
        }
        assertThat(results).isEmpty();
        io.resumeAt(56);
        assertThat(results).containsExactly(NO_ANSWER);
    }

    @Test
    void questionBeginsAgainIfGossipMayHaveHeardThePeer() {
        List<Reachability> first = ask(B);
        io.at(3);
        hosts.memberReturned();
        List<Reachability> second = ask(B);
        io.at(6.7);
        assertThat(first).isEmpty();
        assertThat(second).isEmpty();
    }

    @Test
    void refusalForARelayedPeerIsNoAnswer() {
        io.relayed = true;
        List<Reachability> results = askAndHearAnother(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(3.75);
        assertThat(results).endsWith(NO_ANSWER);
    }

    @Test
    void underlayAnswerFromBeforeAPauseIsDiscarded() {
        List<Reachability> results = ask(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.resumeAt(140);
        assertThat(results).containsExactly(NOT_ASKED);
    }

    @Test
    void pauseIsNoIsolationIfAnotherNodeWasHeard() {
        List<Reachability> results = askAndHearAnother(B);
        io.resumeAt(140);
        assertThat(results).containsExactly(UNKNOWN);
    }

    @Test
    void silenceCountsIfTheNodeHeardLastAnswers() {
        hearing.heard(contact(C));
        hearing.heard(contact(B));
        io.at(1);
        List<Reachability> results = ask(B);
        assertThat(asked(1).to()).isEqualTo(contact(C));
        io.at(1.1);
        asked(1).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(4.75);
        assertThat(results).endsWith(NO_ANSWER);
    }

    /** The network came back while the question was open. The host may answer a moment later. */
    @Test
    void aNodeHeardTooLateProvesNothing() {
        List<Reachability> results = ask(B);
        io.at(1.3);
        hearing.heard(contact(C));
        io.at(3.75);
        assertThat(results).containsExactly(NO_ANSWER_ALONE);
    }

    @Test
    void questionThatCannotBeSentIsNoSilence() {
        List<Reachability> results = ask(B);
        asked(0).underlay().complete(Answer.NOT_SENT);
        io.at(10);
        assertThat(results).containsExactly(NOT_ASKED);
    }

    @Test
    void failedQuestionIsNoIsolationWhileAnotherNodeIsHeard() {
        List<Reachability> results = askAndHearAnother(B);
        asked(0).underlay().complete(Answer.NOT_SENT);
        io.at(10);
        assertThat(results).containsExactly(UNKNOWN);
    }

    @Test
    void silenceOfASuspectedHostIsUsedOnce() {
        hosts.suspected(B);
        io.at(6);
        assertThat(ask(B)).containsExactly(NO_ANSWER_ALONE);
        assertThat(ask(B)).isEmpty();
        assertThat(io.asked).hasSize(2);
    }

    @Test
    void suspectHasFiveSecondsUntilResultIsNeeded() {
        hosts.suspected(B);
        io.at(4.9);
        assertThat(asked(0).underlay()).isNotCancelled();
        assertThat(ask(B)).containsExactly(NO_ANSWER_ALONE);
    }

    @Test
    void answerOfASuspectedHostIsNotReused() {
        hosts.suspected(B);
        io.probes.get(0).complete(true);
        assertThat(ask(B)).isEmpty();
    }

    @Test
    void oldSilenceIsNotReused() {
        hosts.suspected(B);
        io.at(7.1);
        assertThat(ask(B)).isEmpty();
    }

    @Test
    void fewOfManySuspectsAreAskedEarly() {
        for (int i = 1; i <= 200; i++) {
            hosts.suspected(Claims.one("n" + i + " 172.16.165." + i + " 10.43." + i + ".0/24"));
        }
        hosts.suspected(Claims.one("n1 172.16.165.1 10.43.1.0/24"));
        assertThat(io.asked).hasSize(SignOfLife.MAX_EARLY);
    }

    @Test
    void silenceBeforeANodeReturnedMeansNothing() {
        hosts.suspected(B);
        hosts.suspected(C);
        io.at(5);
        hosts.refuted(new Contact(B.nodeIp(), 5114, B.boot()));
        assertThat(ask(B)).isEmpty();
        hosts.memberReturned();
        assertThat(ask(C)).isEmpty();
    }

    @Test
    void timeoutFollowsTheNetworkUpToFiveSeconds() {
        responseTimeout = 60_000_000_000L;
        List<Reachability> results = askAndHearAnother(B);
        io.at(4.9);
        assertThat(results).isEmpty();
        io.at(5);
        assertThat(results).containsExactly(NO_ANSWER);
    }

    @Test
    void slowHostGetsDoubleTimeForOneMinute() {
        var unused = ask(B);
        asked(0).took().accept(2000);
        io.probes.get(0).complete(true);
        List<Reachability> soon = askAndHearAnother(B);
        io.at(3.9);
        assertThat(soon).isEmpty();

        io.at(61);
        List<Reachability> later = askAndHearAnother(B);
        io.at(62.5);
        assertThat(later).containsExactly(LATE);
    }

    @Test
    void hostThatHearsNobodyAsksNoSuspect() {
        io.at(5.1);
        hosts.suspected(B);
        assertThat(io.asked).isEmpty();

        hearing.heard(contact(C));
        hosts.suspected(B);
        assertThat(asked(0).to()).isEqualTo(contact(B));
    }

    @Test
    void hostWithoutIcmpErrorsAnswersByTcp() {
        List<Reachability> results = ask(B);
        io.at(0.5);
        assertThat(io.throughTunnel).isEmpty();
        io.at(0.6);
        io.throughTunnel.get(0).complete(Answer.ACCEPTED_OR_REFUSED);
        assertThat(results).containsExactly(TUNNEL);
    }
}
