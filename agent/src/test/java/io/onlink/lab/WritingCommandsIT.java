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
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A command that changes something ends with 0 only if the state that the user asked for exists. The resource {@code
 * writing-commands.txt} has the cases, and explains its columns. They run as real commands against real agents.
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

    private static final String HOSTS = "abc";

    /** This script gives a host a copy of /etc, with another home for root and without the machine's own secrets. */
    private static final String CREATE = """
            mkdir -p "$0"/run "$0"/lib/root "$0"/../work && cp -a /etc "$0" && cd "$0"/etc &&
            rm -rf onlink ssh containers && mkdir ssh &&
            sed -i '/^root:/s,[^:]*:[^:]*$,/var/lib/root:/bin/sh,' passwd""";

    /** This script runs a line of the table on a host. It hides the machine's systemd, Docker and Podman. */
    private static final String ENTER = """
            mount --bind "$0"/etc /etc && mount --bind "$0"/run /run && mount --bind "$0"/lib /var/lib &&
            { [ ! -e /usr/bin/podman ] || mount --bind /dev/null /usr/bin/podman; } &&
            hostname "$1" && cd "$0"/../work &&
            exec env -i PATH="$2:/usr/sbin:/usr/bin:/sbin:/bin" bash -o pipefail -c "$3"
            """;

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
    }

    private record Story(String title, List<Row> rows) {
        @Override
        public String toString() {
            return title;
        }
    }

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

    @Tag("netns")
    @Timeout(900)
    @ParameterizedTest(name = "{0}")
    @MethodSource("stories")
    void statusSaysWhetherTheJobIsDone(Story story, @TempDir Path work) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        try (Netns net = new Netns("cc" + ProcessHandle.current().pid() % 100_000, HOSTS.length(), work)) {
            net.joinTunnels();
            for (int host = 1; host <= HOSTS.length(); host++) {
                Netns.run("sh", "-c", CREATE, net.dir(host).toString());
            }
            for (Row row : story.rows) {
                play(net, row, softly);
            }
        } finally {
            softly.assertAll();
        }
    }

    private void play(Netns net, Row row, SoftAssertions softly) throws Exception {
        if (row.status.equals("-")) {
            return;
        }
        switch (row.kind) {
            case "start" -> agents.put(row.host, net.start(number(row), command(net, row, "exec " + row.line)));
            case "stop" -> {
                agents.get(row.host).destroy();
                Netns.awaitEnd(agents.get(row.host), Integer.parseInt(row.status));
            }
            case "await" ->
                await(row.toString())
                        .untilAsserted(() -> assertThat(run(net, row)).matches(expected(row)));
            case "given" -> assertThat(run(net, row)).as(row.toString()).matches(expected(row));
            default -> {
                if (row.kind.equals("repeat")) {
                    softly.assertThat(run(net, row)).as("first run of " + row).startsWith("0: ");
                }
                softly.assertThat(run(net, row)).as(row.toString()).matches(expected(row));
            }
        }
    }

    private static String expected(Row row) {
        return "(?s)" + row.status + ": .*" + row.text + ".*";
    }

    private static String run(Netns net, Row row) throws IOException {
        return net.ended(number(row), command(net, row, row.line));
    }

    private static int number(Row row) {
        return HOSTS.indexOf(row.host) + 1;
    }

    private static String[] command(Netns net, Row row, String line) {
        String files = net.dir(number(row)).toString();
        String bin = Path.of(Netns.LAUNCHER).getParent().toString();
        return new String[] {"unshare", "--mount", "--uts", "sh", "-c", ENTER, files, row.host, bin, line};
    }
}
