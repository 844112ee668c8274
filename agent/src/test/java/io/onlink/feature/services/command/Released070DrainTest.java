package io.onlink.feature.services.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.released.Recorded070;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** During an upgrade, the new command {@code onlink drain} can meet a running agent of release 0.7.0. */
class Released070DrainTest {
    @Test
    void drainUnderstandsTheRunningAgent() throws IOException {
        ServiceFacts facts = ServiceFacts.parse(
                Files.readString(Recorded070.WIRE.resolve("drain.json")),
                Files.readString(Recorded070.WIRE.resolve("services.json")));

        assertThat(facts.drained()).containsExactly("web");
        assertThat(facts.servers()).hasToString("{h1=10.42.1.0, h2=169.254.114.53, h3=10.42.3.0}");
        assertThat(facts.own(""))
                .map(one -> one.service() + " " + one.state().label())
                .containsExactly("api ok", "db standby", "queue ok", "shop ok", "web drained");
    }
}
