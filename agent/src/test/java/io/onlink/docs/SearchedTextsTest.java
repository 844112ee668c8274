package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A runbook lets people search the log only for texts that the agent has. */
class SearchedTextsTest {
    private static final Pattern SEARCH = Pattern.compile("journalctl -u onlink.*\\| grep ([^|\n]*)");
    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*+)\"");

    @Test
    void agentHasEachSearchedText() throws IOException {
        List<String> messages = found(LITERAL, Path.of("src/main/java"));
        List<String> searches = found(SEARCH, Path.of("../grafana/runbooks"));

        // A single word would be found in some message by chance.
        assertThat(searches).isNotEmpty().allMatch(search -> search.matches("'[a-z]+( [a-z]+)+' ?"));
        assertThat(searches)
                .map(search -> search.replace("'", "").strip())
                .allMatch(text -> messages.stream().anyMatch(message -> message.contains(text)));
    }

    private static List<String> found(Pattern pattern, Path directory) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                pattern.matcher(Files.readString(file)).results().forEach(match -> found.add(match.group(1)));
            }
        }
        return found;
    }
}
