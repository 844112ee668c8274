package io.onlink.base.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundTest {
    private final List<String> sent = new ArrayList<>();
    private final Round<String> round = new Round<>(
            List.of("a", "b", "c"),
            new Round.Pace(2, Duration.ofNanos(10), 2),
            (to, attempt) -> sent.add(to + " " + attempt));

    private String tick(long now) {
        sent.clear();
        return round.tick(now) ? String.join(", ", sent) : "over";
    }

    @Test
    void silentReceiversAreAskedAgainThenGivenUp() {
        assertThat(tick(0)).isEqualTo("a FIRST, b FIRST");
        round.answered("a");
        assertThat(tick(10)).isEqualTo("c FIRST, b REPEAT");
        assertThat(tick(19)).isEmpty();
        assertThat(tick(20)).isEqualTo("c REPEAT");
        assertThat(round.awaits("b")).isFalse();
        assertThat(tick(30)).isEqualTo("over");
    }

    @Test
    void roundEndsWithTheLastAnswer() {
        tick(0);
        assertThat(round.awaits("c")).as("before c is asked").isFalse();
        round.answered("a");
        round.answered("b");
        assertThat(tick(1)).isEqualTo("c FIRST");
        round.answered("c");
        assertThat(tick(2)).isEqualTo("over");
    }
}
