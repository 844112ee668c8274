package io.onlink.core.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipIo.Answer;
import io.onlink.core.gossip.Hearing;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.member.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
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

    private record Asked(
            Contact to,
            CompletableFuture<Answer> underlay,
            CompletableFuture<Boolean> tunnel,
            IntSupplier patience,
            LongConsumer took) {}

    private record Task(long at, Runnable task) {}

    private static final class Hosts implements GossipIo, TunnelQuestions {
        final List<CompletableFuture<Answer>> throughTunnel = new ArrayList<>();
        final List<Asked> asked = new ArrayList<>();
        private final List<Task> tasks = new ArrayList<>();
        private CompletableFuture<Boolean> tunnel = new CompletableFuture<>();
        private long now;
        private boolean relayed;

        @Override
        public boolean isRelayed(Advertisement peer) {
            return relayed;
        }

        void at(double seconds) {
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
        public CompletableFuture<Answer> connect(Contact peer, IntSupplier patience, LongConsumer took) {
            CompletableFuture<Answer> underlay = new CompletableFuture<>();
            asked.add(new Asked(peer, underlay, tunnel, patience, took));
            return underlay;
        }

        @Override
        public CompletableFuture<Boolean> probe(Advertisement peer) {
            tunnel = new CompletableFuture<>();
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

    @Test
    void tunnelAnswerCountsAtOnce() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        asked(0).tunnel().complete(true);
        assertThat(result).isCompletedWithValue(Reachability.TUNNEL);
        assertThat(asked(0).underlay()).isCancelled();
    }

    @Test
    void underlayAnswerWaitsForTheTunnel() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(1.4);
        assertThat(result).isNotDone();
        io.at(1.5);
        assertThat(result).isCompletedWithValue(Reachability.UNDERLAY);
    }

    @Test
    void refusalForARelayedPeerIsNoAnswer() {
        io.relayed = true;
        CompletableFuture<Reachability> result = hosts.ask(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(0.5);
        hearing.heard(contact(C));
        io.at(1.5);
        assertThat(result).isCompletedWithValue(Reachability.SILENT);
    }

    @Test
    void underlayAnswerFromBeforeAPauseIsDiscarded() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(140);
        assertThat(result).isCompletedWithValue(Reachability.NOT_ASKED);
    }

    @Test
    void pauseIsNoIsolationIfAnotherNodeWasHeard() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        asked(0).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(0.5);
        hearing.heard(contact(C));
        io.at(140);
        assertThat(result).isCompletedWithValue(Reachability.UNKNOWN);
    }

    @Test
    void silenceCountsIfAnotherNodeIsHeard() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        io.at(0.5);
        hearing.heard(contact(C));
        io.at(1);
        asked(0).underlay().complete(Answer.SILENT);
        assertThat(result).isCompletedWithValue(Reachability.SILENT);
    }

    @Test
    void silenceCountsIfTheNodeHeardLastAnswers() {
        hearing.heard(contact(C));
        hearing.heard(contact(B));
        io.at(1);
        CompletableFuture<Reachability> result = hosts.ask(B);
        assertThat(asked(1).to()).isEqualTo(contact(C));
        io.at(1.1);
        asked(1).underlay().complete(Answer.ACCEPTED_OR_REFUSED);
        io.at(2);
        asked(0).underlay().complete(Answer.SILENT);
        assertThat(result).isCompletedWithValue(Reachability.SILENT);
    }

    /** The network came back while the question was open. The host may answer a moment later. */
    @Test
    void aNodeHeardTooLateProvesNothing() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        io.at(1);
        io.at(1.3);
        hearing.heard(contact(C));
        asked(0).underlay().complete(Answer.SILENT);
        assertThat(result).isCompletedWithValue(Reachability.SILENT_ALONE);
    }

    @Test
    void questionThatCannotBeSentIsNoSilence() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        asked(0).underlay().complete(Answer.NOT_SENT);
        assertThat(result).isCompletedWithValue(Reachability.NOT_ASKED);
    }

    @Test
    void failedQuestionIsNoIsolationWhileAnotherNodeIsHeard() {
        CompletableFuture<Reachability> result = hosts.ask(B);
        io.at(1.3);
        hearing.heard(contact(C));
        asked(0).underlay().complete(Answer.NOT_SENT);
        assertThat(result).isCompletedWithValue(Reachability.UNKNOWN);
    }

    @Test
    void silenceOfASuspectedHostIsUsedOnce() {
        hosts.suspected(B);
        asked(0).underlay().complete(Answer.SILENT);
        io.at(2);
        assertThat(hosts.ask(B)).isCompletedWithValue(Reachability.SILENT_ALONE);
        assertThat(hosts.ask(B)).isNotDone();
        assertThat(io.asked).hasSize(2);
    }

    @Test
    void answerOfASuspectedHostIsNotReused() {
        hosts.suspected(B);
        asked(0).tunnel().complete(true);
        io.at(2);
        assertThat(hosts.ask(B)).isNotDone();
    }

    @Test
    void oldSilenceIsNotReused() {
        hosts.suspected(B);
        asked(0).underlay().complete(Answer.SILENT);
        io.at(4.1);
        assertThat(hosts.ask(B)).isNotDone();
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
        io.asked.forEach(question -> question.underlay().complete(Answer.SILENT));
        hosts.refuted(new Contact(B.nodeIp(), 5114, B.boot()));
        assertThat(hosts.ask(B)).isNotDone();
        hosts.memberAppeared();
        assertThat(hosts.ask(C)).isNotDone();
    }

    @Test
    void timeoutFollowsTheNetworkUpToFiveSeconds() {
        var unused = hosts.ask(B);
        assertThat(asked(0).patience().getAsInt()).isEqualTo(1500);
        responseTimeout = 3_100_000_000L;
        assertThat(asked(0).patience().getAsInt()).isEqualTo(3100);
        responseTimeout = 60_000_000_000L;
        assertThat(asked(0).patience().getAsInt()).isEqualTo(5000);
    }

    @Test
    void slowHostGetsDoubleTimeForOneMinute() {
        var unusedFirst = hosts.ask(B);
        asked(0).took().accept(2000);
        var unusedOther = hosts.ask(C);
        assertThat(asked(0).patience().getAsInt()).isEqualTo(4000);
        assertThat(asked(1).patience().getAsInt()).isEqualTo(1500);
        io.at(61);
        assertThat(asked(0).patience().getAsInt()).isEqualTo(1500);
    }

    @Test
    void suspectHasFiveSecondsUntilResultIsNeeded() {
        hosts.suspected(B);
        assertThat(asked(0).patience().getAsInt()).isEqualTo(5000);
        var unused = hosts.ask(B);
        assertThat(asked(0).patience().getAsInt()).isEqualTo(1500);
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
        CompletableFuture<Reachability> result = hosts.ask(B);
        io.at(0.5);
        assertThat(io.throughTunnel).isEmpty();
        io.at(0.6);
        io.throughTunnel.get(0).complete(Answer.ACCEPTED_OR_REFUSED);
        assertThat(result).isCompletedWithValue(Reachability.TUNNEL);
    }
}
