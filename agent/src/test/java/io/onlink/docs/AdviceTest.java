package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** advice.txt says for each problem code which scenario runs its command. This does not run them. */
class AdviceTest {
    /** From a code to the end of its statement, or to the next code. */
    private static final Pattern USE =
            Pattern.compile("(?s)\\bCode\\.([A-Z_]+)\\s*\\.(?:error|note)\\((.*?)(?=;\n|\\bCode\\.)");

    private static final Pattern COMMAND =
            Pattern.compile("\\.run\\([^)]|'(onlink (un)?set |onlink invite|modprobe|sysctl)|Problem\\.invite");

    /** A line with a text that has the beginning of a command that changes routes, the firewall or a sysctl. */
    private static final Pattern FIX =
            Pattern.compile("(?m)^[^*\n]*\"[^\"\n]*(ip route (add|del|replace|flush)| rule add "
                    + "|sysctl -w|nft (add|insert)|\"nft \"|\"ip6tables"
                    + "|iptables -[AI%]|ufw (route|prepend|allow)|firewall-cmd -).*");

    /** These files name such commands only to report what Onlink itself has done. */
    private static final Set<String> REPORTS = Set.of("Change", "Cleanup", "Workloads");

    private static List<List<String>> rows() throws IOException {
        return rows("advice.txt");
    }

    private static List<List<String>> rows(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources", file)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" *\\| ", -1)))
                .toList();
    }

    @Test
    void everyCodeIsListed() throws IOException {
        assertThat(rows()).map(row -> Code.valueOf(row.get(0))).containsExactly(Code.values());
    }

    @Test
    void everyCommandHasATestOrAReason() throws IOException {
        for (List<String> row : rows()) {
            assertThat(row).hasSize(row.get(1).equals("words") ? 2 : 3);
            if (!row.get(1).matches("words|untested")) {
                assertThat(Path.of("../lab/scenarios", row.get(1))).content().contains(row.get(2));
            }
        }
    }

    @Test
    void everyPrintedFixHasATestWithPackets() throws IOException {
        Map<String, Long> printed = new TreeMap<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                long commands = FIX.matcher(Files.readString(file)).results().count();
                String name = file.getFileName().toString().replace(".java", "");
                if (commands > 0 && !REPORTS.contains(name)) {
                    printed.put(name, commands);
                }
            }
        }
        Map<String, Long> tested = new TreeMap<>();
        for (List<String> row : rows("fixes.txt")) {
            tested.put(row.get(0), Long.valueOf(row.get(1)));
            assertThat(Path.of("../lab", row.get(2))).content().contains(row.get(3));
        }
        assertThat(printed).isEqualTo(tested);
    }

    @Test
    void adviceInWordsHasNoCommand() throws IOException {
        Set<String> withCommand = new HashSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                USE.matcher(Files.readString(file))
                        .results()
                        .filter(use -> COMMAND.matcher(use.group(2)).find())
                        .forEach(use -> withCommand.add(use.group(1)));
            }
        }
        assertThat(withCommand)
                .contains("MTU")
                .doesNotContainAnyElementsOf(rows().stream()
                        .filter(row -> row.get(1).equals("words"))
                        .map(row -> row.get(0))
                        .toList());
    }
}
