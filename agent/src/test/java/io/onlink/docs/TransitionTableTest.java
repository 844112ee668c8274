package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rule for removing routes is the same table in the code and in the documentation. */
class TransitionTableTest {
    @Test
    void failuresPageHasTheTableOfTheCode() throws IOException {
        List<String> table =
                Files.readAllLines(Path.of("src/main/java/io/onlink/core/mesh/member/PeerState.java")).stream()
                        .dropWhile(line -> !line.contains("<pre>"))
                        .skip(1)
                        .takeWhile(line -> !line.contains("</pre>"))
                        .map(line -> line.replaceFirst(" \\* ?", ""))
                        .toList();
        assertThat(table).hasSizeGreaterThan(8);
        assertThat(Files.readString(Path.of("../docs/internals/failures.md")))
                .contains("```\n" + String.join("\n", table) + "\n```");
    }
}
