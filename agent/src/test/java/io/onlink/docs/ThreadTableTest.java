package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** This test compares the table of threads in architecture.md with the threads that the agent's sources start. */
class ThreadTableTest {
    /**
     * This pattern matches each way to start a thread that {@code ArchitectureTest} allows. It skips a {@code Job} that
     * runs on the thread of an existing {@code Worker}.
     */
    private static final Pattern START = Pattern.compile(
            "(?:new (?:Worker|Thread)\\(|new Job\\((?=\")|Worker\\.thread\\(|EventLoops\\.create\\()([^;]*)");

    @Test
    void tableNamesEachThreadWithTheClassThatStartsIt() throws IOException {
        assertThat(documented()).isEqualTo(started()).contains("onlink-gossip in Transport");
    }

    private static Set<String> documented() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/architecture.md"));
        String section = page.substring(page.indexOf("## Threads"), page.indexOf("### Faults"));
        Set<String> threads = new TreeSet<>();
        for (String row : section.lines().filter(line -> line.startsWith("| `")).toList()) {
            String[] cells = row.split("\\|", -1);
            for (String name : between('`', cells[1])) {
                between('`', cells[2]).forEach(owner -> threads.add(name + " in " + owner));
            }
        }
        return threads;
    }

    private static Set<String> started() throws IOException {
        Set<String> threads = new TreeSet<>();
        for (Path file : sourcesOfTheAgent()) {
            String owner = file.getFileName().toString().replace(".java", "");
            for (MatchResult start :
                    START.matcher(Files.readString(file)).results().toList()) {
                List<String> names = between('"', start.group(1));
                assertThat(names).as("the name of a thread in %s", owner).isNotEmpty();
                names.forEach(name -> threads.add(name + " in " + owner));
            }
        }
        return threads;
    }

    /** Returns the files in src/main/java, except those of commands, of daemon.warmup and of base.thread. */
    private static List<Path> sourcesOfTheAgent() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().matches(".*/(cli|command|daemon/warmup|base/thread)/.*"))
                    .toList();
        }
    }

    private static List<String> between(char quote, String text) {
        List<String> words = new ArrayList<>();
        String[] parts = text.split(String.valueOf(quote), -1);
        for (int i = 1; i < parts.length; i += 2) {
            words.add(parts[i]);
        }
        return words;
    }
}
