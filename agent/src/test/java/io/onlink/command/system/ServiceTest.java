package io.onlink.command.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Problem;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceTest {
    @ParameterizedTest
    @CsvSource({
        "SubState=running Job=, false",
        "SubState=start-pre Job=71, false",
        "SubState=stop-sigterm Job=, false",
        "SubState=final-sigterm Job=71, false",
        "SubState=dead Job=71, false",
        "SubState=dead Job=, true",
        "SubState=dead Job=0, true",
        "SubState=auto-restart Job=, true",
        "SubState=failed Job=, true",
        "Failed to connect to bus, true"
    })
    void requestedRestartIsNotTheEndOfTheAgent(String systemctlShow, boolean ended) {
        assertThat(Service.hasEnded(systemctlShow.replace(' ', '\n'))).isEqualTo(ended);
    }

    @ParameterizedTest
    @CsvSource({
        "Result=exit-code NRestarts=0 SubState=auto-restart, true",
        "Result=success NRestarts=2 SubState=running, true",
        "Result=success NRestarts=2 SubState=start, true",
        "Result=success NRestarts=0 SubState=running, false",
        "Result=success NRestarts=2 SubState=dead, false"
    })
    void failureCountsWhileTheNextAgentStarts(String systemctlShow, boolean failed) {
        assertThat(Service.hasFailed(systemctlShow.replace(' ', '\n'))).isEqualTo(failed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Result=exit-code NRestarts=0 ExecMainStatus=226 SubState=auto-restart | Result=exit-code, ExecMainStatus=226
            Result=signal NRestarts=0 ExecMainStatus=9 SubState=failed | Result=signal, ExecMainStatus=9
            Result=resources NRestarts=3 ExecMainStatus=0 SubState=auto-restart | Result=resources, NRestarts=3
            Result=success NRestarts=2 ExecMainStatus=0 SubState=running | NRestarts=2
            Result=exit-code NRestarts=0 ExecMainStatus=78 SubState=dead Job=7 | Result=exit-code, ExecMainStatus=78
            Result=success NRestarts=0 ExecMainStatus=0 SubState=running |
            Result=exit-code NRestarts=2 ExecMainStatus=78 SubState=dead |
            """)
    void failureNamesTheStatusOfSystemd(String systemctlShow, String status) {
        assertThat(attempt(systemctlShow).failure().map(Problem::text))
                .isEqualTo(Optional.ofNullable(status).map("the service fails to start; systemd reports "::concat));
    }

    @ParameterizedTest
    @CsvSource({
        "NRestarts=1 SubState=auto-restart Job=, false",
        "NRestarts=2 SubState=dead Job=7, false",
        "NRestarts=2 SubState=running Job=, false",
        "NRestarts=2 SubState=auto-restart Job=, true",
        "NRestarts=1 SubState=dead Job=, true"
    })
    void onlyTheEndOfALaterAttemptEndsTheWait(String systemctlShow, boolean ended) {
        assertThat(attempt(systemctlShow).hasEndedSince(attempt("NRestarts=1 SubState=auto-restart Job=")))
                .isEqualTo(ended);
    }

    private static Service.Attempt attempt(String systemctlShow) {
        return new Service.Attempt(systemctlShow.replace(' ', '\n'));
    }
}
