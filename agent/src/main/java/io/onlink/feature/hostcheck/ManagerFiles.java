package io.onlink.feature.hostcheck;

import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * Reads the files in which systemd-networkd, NetworkManager and ifupdown configure links. A file that this process
 * cannot read counts as empty.
 */
public final class ManagerFiles {
    private static final Path ROOT = Path.of("/");

    /**
     * Network configuration files are searched for under these directories, in this order. Of files with the same name,
     * only the first counts. The list includes /run because netplan writes its files there.
     */
    private static final List<String> PREFIXES = List.of("etc", "run", "usr/local/lib", "usr/lib", "lib");

    /**
     * This pattern matches the start of a setting that can contain the names of network interfaces. Every line of an
     * ifupdown or ifcfg file matches, because the pattern accepts a leading dot, and {@link #lines} puts a dot before
     * each setting that is outside any INI section.
     */
    private static final Pattern NAMES =
            Pattern.compile("((Match|NetDev)\\.Name|(connection|match)\\.interface-name)=(?!!)|\\.");

    /** With one of these settings, networkd removes nothing that other programs have added to a link. */
    private static final Pattern HARMLESS = Pattern.compile(
            "(Link\\.Unmanaged|Network\\.KeepConfiguration|DHCP(v4)?\\.CriticalConnection)=(yes|true|on|1)");

    /** systemd-networkd writes this file when it runs. */
    private static final Path STATE = Path.of("/run/systemd/netif/state");

    private ManagerFiles() {}

    /**
     * Returns the file that makes systemd-networkd, when it starts, remove the addresses and nexthop objects of other
     * programs from the link. The result is empty if there is no such file, or if networkd has not run since the boot.
     */
    public static Optional<Path> managing(String link) {
        return !link.isEmpty() && Files.exists(STATE) ? managing(link, ROOT) : Optional.empty();
    }

    static Optional<Path> managing(String link, Path root) {
        return firstMatch(link, root).filter(file -> !isHarmless(file, root));
    }

    private static boolean isHarmless(Path file, Path root) {
        Collection<Path> dropIns = find(root, "systemd/network/" + file.getFileName() + ".d", "*.conf");
        return Stream.concat(Stream.of(file), dropIns.stream())
                .flatMap(one -> lines(one).stream())
                .anyMatch(HARMLESS.asMatchPredicate());
    }

    /**
     * Returns whether systemd-networkd applies one of Onlink's own files to the link, and so leaves the link alone.
     * Callers assume the same answer for NetworkManager, because Onlink usually writes the files for both managers
     * together.
     */
    public static boolean isHidden(String link) {
        Optional<Path> file = firstMatch(link, ROOT);
        return file.isPresent() && file.get().getFileName().toString().matches("[01]0-onlink[-.].*");
    }

    /**
     * Returns the configuration files of systemd-networkd, NetworkManager and ifupdown that name this link. A file that
     * matches all links does not count.
     */
    public static List<Path> naming(String link) {
        return naming(link, ROOT);
    }

    static List<Path> naming(String link, Path root) {
        return Stream.of(
                        find(root, "systemd/network", "*.{network,netdev}"),
                        find(root, "NetworkManager/system-connections", "*"),
                        find(root, "sysconfig/network-scripts", "{ifcfg,route}-*"),
                        find(root, "network", "interfaces"),
                        find(root, "network/interfaces.d", "*"))
                .flatMap(Collection::stream)
                .filter(file -> names(lines(file), link))
                .toList();
    }

    private static boolean names(List<String> lines, String link) {
        // A file is not reported as a network manager's configuration of the link if it marks the link as unmanaged, or
        // if NetworkManager has generated it merely to describe a link that another program has created.
        if (unmanages(lines) || lines.contains(".nmmeta.nm-generated=true")) {
            return false;
        }
        return lines.stream()
                .filter(line -> NAMES.matcher(line).lookingAt())
                .flatMap(line -> Stream.of(line.split("[\\s=;\"']+", -1)))
                .anyMatch(word -> !word.equals("*") && glob(word, link));
    }

    private static boolean unmanages(List<String> lines) {
        return lines.stream().anyMatch(line -> line.matches("Link\\.Unmanaged=(yes|true|on|1)"));
    }

    /**
     * Returns the files that match {@code glob} in {@code directory} under /etc, /run, /usr/lib etc., sorted by name.
     */
    private static Collection<Path> find(Path root, String directory, String glob) {
        SortedMap<String, Path> files = new TreeMap<>();
        for (String prefix : PREFIXES) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(root.resolve(prefix + "/" + directory), glob)) {
                all.forEach(file -> files.putIfAbsent(file.getFileName().toString(), file));
            } catch (IOException | DirectoryIteratorException e) {
                // A missing directory is normal, because most hosts have only some of the network managers.
            }
        }
        return files.values();
    }

    /** Returns the file that systemd-networkd applies to the link, as systemd.network(5) describes. */
    private static Optional<Path> firstMatch(String link, Path root) {
        for (Path file : find(root, "systemd/network", "*.network")) {
            List<String> lines = lines(file);
            // This method evaluates only Name= in [Match]. A file with further conditions is skipped unless it sets
            // Unmanaged=yes, because such conditions mostly select links that are not Onlink's, such as wireless links.
            boolean onlyNames = lines.stream().allMatch(line -> !line.startsWith("Match.") || isName(line));
            if (!lines.isEmpty() && matches(lines, link) && (onlyNames || unmanages(lines))) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    /** Returns each setting of the file in the form {@code Section.Key=value}. */
    private static List<String> lines(Path file) {
        List<String> settings = new ArrayList<>();
        String section = "";
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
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

    /** Returns whether the Name conditions of a networkd file match the link. A file without any matches all links. */
    private static boolean matches(List<String> lines, String link) {
        List<String> names = lines.stream()
                .filter(ManagerFiles::isName)
                .map(line -> line.substring(line.indexOf('=') + 1))
                .filter(value -> !value.isEmpty())
                .toList();
        return names.isEmpty() || names.stream().anyMatch(value -> matches(value, link));
    }

    /** Returns whether the link matches a blank-separated list of shell patterns. A leading "!" inverts the result. */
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

    /** Returns whether netplan writes this file, so that an edit of it would not last. */
    public static boolean isGenerated(Path file) {
        return file.startsWith("/run") && file.getFileName().toString().matches("(10-)?netplan-.*");
    }

    /** Names the places where a person changes what these files say. */
    public static String toEdit(List<Path> files) {
        return Problem.some(files.stream()
                .map(file -> isGenerated(file) ? Path.of("/etc/netplan") : file)
                .distinct()
                .toList());
    }
}
