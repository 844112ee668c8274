package io.onlink.command.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.feature.workload.command.Runtimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = Patience.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProgramsTest {
    private final List<String> notices = new ArrayList<>();

    private Programs.Result run(String script, Duration deadline) {
        return Programs.run(List.of("/bin/sh", "-c", script), deadline, notices::add);
    }

    @Test
    void programInTimeGivesItsStatusAndWholeOutput() {
        Programs.Result result = Programs.run("/bin/sh", "-c", "seq 200000; echo end >&2; exit 3");

        assertThat(result.status()).isEqualTo(3);
        assertThat(result.output().lines()).hasSize(200_001).endsWith("200000", "end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sleep 100", "exec >&- 2>&-; sleep 100", "while :; do echo inactive; done"})
    void lateProgramIsNamedAndGivesNoResult(String script) {
        assertThatThrownBy(() -> run("set -e\n" + script, Duration.ofSeconds(1)))
                .isInstanceOf(NoAnswerException.class)
                .hasMessage("'" + script + "' has not answered within 1 s");
    }

    @Test
    void slowProgramIsAnnouncedOnceAndThenAnswers(@TempDir Path directory) {
        Path go = directory.resolve("go");
        String script = "until [ -e \"$1\" ]; do sleep 0.05; done; echo ok";

        Programs.Result result =
                Programs.run(List.of("/bin/sh", "-c", script, "sh", go.toString()), Duration.ofSeconds(6), notice -> {
                    notices.add(notice);
                    assertThat(go.toFile().mkdir()).isTrue();
                });

        assertThat(result.output()).isEqualTo("ok");
        assertThat(notices).singleElement().asString().startsWith("waiting up to 6 s for 'until ");
    }

    @Test
    void childThatKeepsThePipeDelaysNoAnswer() {
        long child = Long.parseLong(
                run("sleep 100 & echo $!; sleep 0.1", Patience.LIMIT).output());

        assertThat(ProcessHandle.of(child).orElseThrow().destroy()).isTrue();
    }

    @Test
    void lateScriptEndsWithItsChildrenAndDoesNoMore(@TempDir Path directory) throws IOException {
        String script = "cd " + directory + "; sleep 100 & echo $$ $! >pids; wait; touch removed";

        assertThatThrownBy(() -> run(script, Duration.ofSeconds(2))).isInstanceOf(NoAnswerException.class);

        for (String pid : Files.readString(directory.resolve("pids")).strip().split(" ", -1)) {
            // A zombie has no working directory.
            await().until(() -> !Files.exists(Path.of("/proc", pid, "cwd")));
        }
        assertThat(directory.resolve("removed")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "systemctl -q is-active docker.service, 1",
        "docker network inspect onlink,         1",
        "ssh -nT root@host,                     1",
        "systemctl enable --now onlink,         5",
        "systemctl daemon-reload,               5",
        "/bin/sh -c ufw reload,                 5"
    })
    void changeMayTakeLongerThanAQuestion(String command, int minutes) {
        assertThat(Programs.deadline(command.split(" ", -1))).hasMinutes(minutes);
    }

    @Test
    void silentRuntimeTurnsACheckIntoANote() throws ExitException {
        assertThat(Runtimes.check(() -> {
                    throw new NoAnswerException("'docker ps -q'", Duration.ofMinutes(1));
                }))
                .hasValueSatisfying(problem -> {
                    assertThat(problem.isNote()).isTrue();
                    assertThat(problem.text()).endsWith("because 'docker ps -q' has not answered within 60 s");
                });
    }
}
