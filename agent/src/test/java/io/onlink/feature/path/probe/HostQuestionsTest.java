package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HostQuestionsTest {
    private static final Ipv4 B = Ipv4.parse("10.42.2.0");

    private final HostQuestions questions = new HostQuestions(5116);

    /** A frozen agent occupies its port and answers nothing; the kernel answers for the other one. */
    @Test
    void bothPortsAreTried() {
        CompletableFuture<Boolean> unused = questions.ask(List.of(B), 0);
        List<Integer> ports = new ArrayList<>();
        for (long millis = 0; millis < 5000; millis += 50) {
            questions.due(TimeUnit.MILLISECONDS.toNanos(millis)).forEach(probe -> ports.add(probe.port()));
        }
        assertThat(ports).containsExactly(5116, 9, 5116, 9, 5116, 5116);
    }

    @Test
    void firstAnswerEndsTheQuestion() {
        CompletableFuture<Boolean> answer = questions.ask(List.of(B), 0);
        assertThat(questions.due(0)).hasSize(1);
        questions.answered(B);
        assertThat(answer).isCompletedWithValue(true);
        assertThat(questions.due(TimeUnit.SECONDS.toNanos(1))).isEmpty();
    }

    @Test
    void cancelledQuestionDoesNotEndTheNextOne() {
        var first = questions.ask(List.of(B), 0);
        var second = questions.ask(List.of(B), 0);
        first.cancel(false);
        assertThat(questions.due(0)).hasSize(1);
        questions.answered(B);
        assertThat(second).isCompletedWithValue(true);
    }
}
