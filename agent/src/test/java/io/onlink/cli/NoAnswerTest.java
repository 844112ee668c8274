package io.onlink.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.error.NoAnswerException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Streams;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NoAnswerTest {
    @Test
    void commandNamesTheSilentProgramAndFails() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream to = new PrintStream(printed, true, UTF_8);
        Command root = CommandTable.root(config -> {
            throw new NoAnswerException("'ufw status'", Duration.ofMinutes(1));
        });

        int status = new OnlinkCommand(root, new Streams(InputStream.nullInputStream(), to, to, false))
                .run(
                        new String[] {"agent", "--config", "/dev/null", "--insecure", "--subnet", "10.42.1.0/24"},
                        Map.of());

        assertThat(status).as(printed.toString(UTF_8)).isEqualTo(69);
        assertThat(printed.toString(UTF_8)).startsWith("onlink: 'ufw status' has not answered within 60 s, so ");
    }
}
