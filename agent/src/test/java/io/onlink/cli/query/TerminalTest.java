package io.onlink.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TerminalTest {
    @Test
    void wrappedLinesDoNotScrollTheScreen() {
        assertThat(new Terminal(5, 5).screen("123456\n\u001b[1mok\u001b[0m: a bc\nlast\n"))
                .isEqualTo("\u001b[H\u001b[J12345\n6\n\u001b[1mok\u001b[0m: a\nbc\n...");
    }
}
