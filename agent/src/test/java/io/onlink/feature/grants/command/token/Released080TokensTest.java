package io.onlink.feature.grants.command.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.feature.grants.TokenSummary;
import io.onlink.released.Recorded080;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The current code reads the lines of {@code authorized_keys} and the user data that release 0.8.0 has written. */
class Released080TokensTest {
    private static final String TOKEN = "a8ffc415 web-* 2054-05-23T06:13:15Z";

    @Test
    void tokenPassesItsId() throws IOException {
        assertThat(lines().stream().flatMap(line -> JoinToken.parse(line).stream()))
                .singleElement()
                .satisfies(token -> {
                    assertThat(token.summary().id()).isEqualTo("a8ffc415");
                    assertThat(token.passesId()).isTrue();
                    assertThat(token.asksForGroup()).isTrue();
                    assertThat(token.pin()).contains(new JoinToken.Pin("198.51.100.1", 22, "636616f1"));
                });
    }

    @ParameterizedTest
    @CsvSource({"928c743d, true", "job-*, true", "a8ffc415, false", "web-*, false"})
    void revokedTokenStaysRevoked(String word, boolean revoked) throws IOException {
        assertThat(lines().stream().anyMatch(line -> JoinToken.isRevocationOf(line, word)))
                .isEqualTo(revoked);
    }

    @Test
    void agentAndUserDataNameTheToken() throws Exception {
        UserData data = UserData.parse(Files.readString(Recorded080.STATE.resolve("user-data.yaml")));

        assertThat(TokenSummary.file(Recorded080.STATE).last()).singleElement().hasToString(TOKEN);
        assertThat(data.token()).hasToString(TOKEN);
        assertThat(data.inviterNames()).containsExactly("h1");
        assertThat(lines()).anyMatch(line -> line.contains(" " + data.publicKey() + " "));
    }

    private static List<String> lines() throws IOException {
        return Files.readAllLines(Recorded080.STATE.resolve("authorized_keys"));
    }
}
