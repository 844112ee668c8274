package io.onlink.command.system;

import static org.assertj.core.api.Assertions.assertThat;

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
}
