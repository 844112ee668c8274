package io.onlink.feature.hostcheck;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * The {@code .network} files of systemd-networkd (systemd.network(5)). On a link that one of them matches, networkd removes
 * the addresses and nexthop objects of other programs when it starts.
 */
public final class NetworkdFiles {
    /** A file hides those of the same name in later directories. */
    private static final List<Path> DIRECTORIES = List.of(
            Path.of("/etc/systemd/network"),
            Path.of("/run/systemd/network"),
            Path.of("/usr/local/lib/systemd/network"),
            Path.of("/usr/lib/systemd/network"),
            Path.of("/lib/systemd/network"));

    /** Written by networkd when it runs. */
    private static final Path STATE = Path.of("/run/systemd/netif/state");

    private NetworkdFiles() {}

    /** The file by which networkd manages a link. Empty if there is none or if networkd has not run since the boot. */
    public static Optional<Path> managing(String link) {
        return !link.isEmpty() && Files.exists(STATE) ? managing(link, DIRECTORIES) : Optional.empty();
    }

    static Optional<Path> managing(String link, List<Path> directories) {
        SortedMap<String, Path> files = new TreeMap<>();
        for (Path directory : directories) {
            try (Stream<Path> all = Files.list(directory)) {
                all.filter(file -> file.toString().endsWith(".network"))
                        .forEach(file -> files.putIfAbsent(file.getFileName().toString(), file));
            } catch (IOException e) {
                // Most hosts have only some of the directories.
            }
        }
        for (Path file : files.values()) {
            List<String> lines = lines(file);
            if (lines.isEmpty() || !matches(lines, link)) {
                continue;
            }
            if (lines.stream().anyMatch(line -> line.matches("Link\\.Unmanaged=(yes|true|on|1)"))) {
                return Optional.empty();
            }
            // Conditions other than the name are not evaluated. Most are for other kinds of link, such as wireless
            // ones.
            if (lines.stream().allMatch(line -> !line.startsWith("Match.") || isName(line))) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /** Each setting as {@code Section.Key=value}. */
    private static List<String> lines(Path file) {
        List<String> settings = new ArrayList<>();
        String section = "";
        try {
            for (String line : Files.readAllLines(file)) {
                String text = line.strip();
                if (text.startsWith("[")) {
                    section = text.replaceAll("[\\[\\]]", "");
                } else if (!text.isEmpty() && !text.startsWith("#") && !text.startsWith(";")) {
                    settings.add(section + "." + text.replaceFirst("\\s*=\\s*", "="));
                }
            }
        } catch (IOException e) {
            return List.of();
        }
        return settings;
    }

    private static boolean isName(String line) {
        return line.startsWith("Match.Name=");
    }

    /** Without a name, a file matches every link. */
    private static boolean matches(List<String> lines, String link) {
        List<String> names = lines.stream()
                .filter(NetworkdFiles::isName)
                .map(line -> line.substring(line.indexOf('=') + 1))
                .filter(value -> !value.isEmpty())
                .toList();
        return names.isEmpty() || names.stream().anyMatch(value -> matches(value, link));
    }

    /** Patterns as in a shell, separated by blanks. An exclamation mark before the first inverts the list. */
    private static boolean matches(String patterns, String link) {
        boolean inverted = patterns.startsWith("!");
        return inverted
                != Arrays.stream(patterns.substring(inverted ? 1 : 0).split("\\s+", -1))
                        .anyMatch(pattern -> glob(pattern, link));
    }

    private static boolean glob(String pattern, String link) {
        try {
            return FileSystems.getDefault().getPathMatcher("glob:" + pattern).matches(Path.of(link));
        } catch (PatternSyntaxException e) {
            return false;
        }
    }
}
