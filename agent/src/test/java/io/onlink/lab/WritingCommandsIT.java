package io.onlink.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.cli.CommandsTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A command that changes something exits with status 0 only if the state that the user asked for exists. The resource
 * {@code writing-commands.txt} has the cases, and explains its columns. They run as real commands against real agents.
 */
class WritingCommandsIT {
    private static final List<String> CASES = List.of("typo", "nothing", "stopped", "twice", "repeat");

    private static final List<String> CHANGE_NOTHING = List.of(
            "address",
            "authority show",
            "config",
            "explain",
            "history",
            "ip",
            "key list",
            "keygen",
            "members",
            "paths",
            "ping",
            "report",
            "services",
            "status",
            "token list");

    private static final List<String> HOSTS = List.of("a", "b", "c");

    /** This counter gives the namespaces of concurrent stories different names. */
    private static final AtomicInteger STARTED = new AtomicInteger();

    /** A command exits with one of these statuses if it refuses its arguments or settings, or finds no agent. */
    private static final List<String> REFUSALS = List.of("64", "69", "78");

    /** The shell would only split such a line into words, and remove the quotes. */
    private static final Pattern PLAIN_COMMAND = Pattern.compile("onlink( [\\w.,/:=-]+| '[^' ]*')+");

    private record Row(String host, String kind, String status, String line, String text) {
        static Row parse(String row) {
            String[] parts = row.split("\\s+=>\\s+", 2);
            String[] words = parts[0].split("\\s+", 4);
            return new Row(words[0], words[1], words[2], words[3], parts.length > 1 ? parts[1] : "");
        }

        /** In a line with several commands, the last one is under test. */
        boolean tests(String command) {
            return (line + " ").startsWith("onlink " + command + " ", line.lastIndexOf("onlink "));
        }

        /** A row needs no JVM of its own if its command refuses to begin, or if it polls the agent's socket. */
        boolean runsInProcess() {
            return PLAIN_COMMAND.matcher(line).matches()
                    && !tests("agent")
                    && (kind.equals("await") || REFUSALS.contains(status));
        }

        List<String> arguments() {
            return Stream.of(line.split(" "))
                    .skip(1)
                    .map(word -> word.replace("'", ""))
                    .toList();
        }
    }

    private record Story(String title, List<Row> rows) {
        @Override
        public String toString() {
            return title;
        }
    }

    private final Map<String, ShellHost> hosts = new HashMap<>();
    private final Map<String, Process> agents = new HashMap<>();

    static List<Story> stories() throws IOException {
        List<Story> stories = new ArrayList<>();
        try (InputStream in = WritingCommandsIT.class.getResourceAsStream("/writing-commands.txt")) {
            String table = new String(in.readAllBytes(), UTF_8).replaceAll("\n +", " ");
            for (String line : table.lines().toList()) {
                if (line.startsWith("== ")) {
                    stories.add(new Story(line.substring(3), new ArrayList<>()));
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    stories.get(stories.size() - 1).rows.add(Row.parse(line));
                }
            }
        }
        return stories;
    }

    @Test
    void everyCommandHasARowForEachCase() throws IOException {
        List<Row> rows = stories().stream().flatMap(one -> one.rows.stream()).toList();
        List<String> commands = CommandsTable.names();

        List<String> missing = commands.stream()
                .filter(command -> !CHANGE_NOTHING.contains(command))
                .flatMap(command -> CASES.stream()
                        .filter(kind -> rows.stream().noneMatch(row -> row.kind.equals(kind) && row.tests(command)))
                        .map(kind -> command + ": " + kind))
                .toList();

        assertThat(missing).as("rows that writing-commands.txt lacks").isEmpty();
        assertThat(commands).containsAll(CHANGE_NOTHING);
    }

    /** The stories run concurrently, because they spend most of their time waiting for the product's timers. */
    @Tag("netns")
    @Timeout(900)
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("stories")
    void statusSaysWhetherTheJobIsDone(Story story, @TempDir Path work) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        String tag = "cc" + ProcessHandle.current().pid() % 100_000 + "-" + STARTED.incrementAndGet();
        try (Netns net = new Netns(tag, HOSTS.size(), work)) {
            net.joinTunnels();
            for (String name : HOSTS) {
                hosts.put(name, new ShellHost(net, HOSTS.indexOf(name) + 1, name));
            }
            for (Row row : story.rows) {
                try {
                    play(row, softly);
                } catch (Exception | AssertionError e) {
                    softly.fail("the story ends at " + row + ": " + e, e);
                    break;
                }
            }
        } finally {
            softly.assertAll();
        }
    }

    private void play(Row row, SoftAssertions softly) throws Exception {
        if (row.status.equals("-")) {
            return;
        }
        switch (row.kind) {
            case "start" -> agents.put(row.host, hosts.get(row.host).start(row.line));
            case "stop" -> {
                agents.get(row.host).destroy();
                Netns.awaitEnd(agents.get(row.host), Integer.parseInt(row.status));
            }
            case "await" -> awaitResult(row);
            case "given" -> assertThat(run(row)).matches(expected(row));
            default -> {
                if (row.kind.equals("repeat")) {
                    softly.assertThat(run(row)).as("first run of " + row).startsWith("0: ");
                }
                softly.assertThat(run(row)).as(row.toString()).matches(expected(row));
            }
        }
    }

    private void awaitResult(Row row) {
        // Awaitility would replace the JVM's handler of uncaught exceptions, which all stories share.
        ConditionFactory wait = await().dontCatchUncaughtExceptions();
        if (!row.runsInProcess()) {
            // Each attempt starts a JVM, so the first one waits until the agent has an address in the mesh.
            wait.untilAsserted(() ->
                    assertThat(hosts.get(row.host).runInProcess(List.of("ip"))).startsWith("0: "));
        }
        wait.untilAsserted(() -> assertThat(run(row)).matches(expected(row)));
    }

    private static String expected(Row row) {
        return "(?s)" + row.status + ": .*" + row.text + ".*";
    }

    private String run(Row row) throws Exception {
        ShellHost host = hosts.get(row.host);
        return row.runsInProcess() ? host.runInProcess(row.arguments()) : host.run(row.line);
    }
}
