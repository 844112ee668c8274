package io.onlink.cli.system;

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
}
