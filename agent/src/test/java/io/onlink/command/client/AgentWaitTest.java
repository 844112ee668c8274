package io.onlink.command.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.AgentLocation;
import io.onlink.cli.setup.OneAnswer;
import io.onlink.core.status.Code;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentWaitTest {
    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private static String page(String body) {
        return "HTTP/1.1 200 OK\r\n\r\n" + body;
    }

    private void await(boolean needsPeer, Duration patience, String... bodies) throws Exception {
        try (OneAnswer agent = new OneAnswer(
                directory, Stream.of(bodies).map(AgentWaitTest::page).toArray(String[]::new))) {
            new AgentWait(
                            new AgentLocation(directory, directory, "tunl0"),
                            new PrintStream(out, true, StandardCharsets.UTF_8),
                            patience,
                            silence -> true)
                    .await(needsPeer);
            assertThat(agent.pages()).hasSameSizeAs(bodies);
        }
    }

    @Test
    void eachStepIsShownOnce() throws Exception {
        await(
                true,
                Duration.ofMinutes(1),
                "WORKING\t",
                "WORKING\tchoosing",
                "WORKING\tchoosing",
                "ALONE\talone",
                "WAITING\tfirst packet",
                "CONNECTED\tconnected");
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("choosing\nfirst packet\nconnected\n");
    }

    @Test
    void firstHostDoesNotWaitForABlockedPeer() throws Exception {
        await(false, Duration.ofMinutes(1), "UNANSWERED\tfirst packet");
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("has not confirmed a path");
    }

    @Test
    void firstHostNeedsNoPeer() throws Exception {
        await(false, Duration.ofMinutes(1), "ALONE\talone");
        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("alone\n");
    }

    @Test
    void failureNamesTheCauseOnly() {
        String problems = Code.NO_TUNNEL.error("nothing arrives").encode()
                + Code.FIREWALL_INPUT
                        .error("a rule drops ESP")
                        .run("run", "allow it")
                        .encode();
        assertThatThrownBy(() -> await(true, Duration.ofDays(-1), "WAITING\t", problems))
                .hasMessage(
                        "not connected; the agent keeps trying\nproblem   a rule drops ESP\nfix       run: allow it");
    }

    @Test
    void joinFailsWithoutAPeer() {
        assertThatThrownBy(() -> await(true, Duration.ofDays(-1), "ALONE\talone", ""))
                .hasMessageContaining("no other host has joined");
    }
}
