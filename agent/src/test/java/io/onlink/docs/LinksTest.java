package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Links in the documentation lead somewhere. The lint checks the names of files and tests. */
class LinksTest {
    private static final Path REPOSITORY = Path.of("..");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]*)\\)");
    private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```$");

    static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(REPOSITORY.resolve("docs"));
                Stream<Path> grafana = Files.walk(REPOSITORY.resolve("grafana"));
                Stream<Path> top = Files.list(REPOSITORY)) {
            return Stream.of(top, docs, grafana)
                    .flatMap(files -> files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.toString().contains("node_modules"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyLinkResolves(Path page) throws IOException {
        for (String link : found(LINK, page).map(match -> match.group(1)).toList()) {
            if (link.contains("://")) {
                continue;
            }
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            assertThat(target).as(link).exists();
            if (parts.length == 2) {
                assertThat(anchors(target)).as(link).contains(parts[1]);
            }
        }
    }

    /** Messages and runbooks of released versions send people to these places. */
    @ParameterizedTest
    @CsvSource({
        "install.md, cni-directory",
        "install.md, switch-to-the-package",
        "install.md, container",
        "nat.md, other-nat",
        "kubernetes.md, install",
        "security.md, grants",
        "security.md, change-the-key-by-hand",
        "monitoring.md, your-own-prometheus",
        "firewalls.md, what-must-pass"
    })
    void releasedMessagesFindTheirSection(String page, String anchor) throws IOException {
        assertThat(anchors(REPOSITORY.resolve("docs").resolve(page))).contains(anchor);
    }

    private static Stream<MatchResult> found(Pattern pattern, Path page) throws IOException {
        return pattern.matcher(Files.readString(page)).results();
    }

    /** The anchors that GitHub gives to the headings of a page. */
    private static List<String> anchors(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page))
                .replaceAll("")
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w\\- ]", "")
                        .replace(' ', '-'))
                .toList();
    }
}
