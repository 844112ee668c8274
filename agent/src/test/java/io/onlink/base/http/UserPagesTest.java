package io.onlink.base.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserPagesTest {
    private final List<CompletableFuture<Response>> asked = new ArrayList<>();
    private long now;

    private Endpoint limited(String path, int members) {
        Endpoint page = Endpoint.later("GET", path, () -> {
            asked.add(new CompletableFuture<>());
            return asked.get(asked.size() - 1);
        });
        return UserPages.among(List.of(page), () -> members, () -> now).get(0);
    }

    @ParameterizedTest
    @CsvSource({"/v1/ping/, 10, 310", "/v1/members, 10, 113", "/v1/members, 10000, 2"})
    void floodOfAMinuteSendsFewQuestions(String path, int members, int sent) {
        Endpoint page = limited(path, members);

        for (; now < TimeUnit.MINUTES.toNanos(1); now += TimeUnit.MILLISECONDS.toNanos(10)) {
            var unused = page.respond().apply("");
            asked.forEach(answer -> answer.complete(Response.text(200, "")));
        }

        assertThat(asked).hasSize(sent);
    }

    @Test
    void usersLeaveRoomForTheQuestionsOfRoot() {
        Endpoint page = limited("/v1/members", 3);
        assertThat(page.respond().apply("")).isNotDone();
        assertThat(page.respond().apply("")).isNotDone();

        assertThat(page.respond().apply("")).isCompletedWithValueMatching(response -> response.status() == 429);
    }
}
