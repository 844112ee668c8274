package io.onlink.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TerminalTest {
    @Test
    void wrappedLinesDoNotScrollTheScreen() {
        assertThat(new Terminal(4, 5).screen("123456\n\u001b[1m12345\u001b[0m\nlast\n"))
                .isEqualTo("\u001b[H\u001b[J123456\n\u001b[1m12345\u001b[0m\n...");
    }
}
