package io.onlink.command.client;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Seed;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the agent's line-based pages into checked values. The formats differ from page to page, and cannot change
 * because the last release uses them. Each parser throws {@link IllegalArgumentException} for invalid text.
 */
public final class Answers {
    private Answers() {}

    /**
     * The settings of the running agent.
     *
     * @param file the agent's settings file; empty if it reads none
     * @param lines the settings that do not have their default
     */
    public record Settings(Optional<Path> file, List<Config.Effective> lines) {
        public static Settings parse(String page) {
            return new Settings(
                    page.lines().findFirst().filter(line -> !line.isEmpty()).map(Path::of),
                    page.lines()
                            .skip(1)
                            .map(line -> checked(line, ".*\t.*\t.*").split("\t", 3))
                            .flatMap(parts -> Setting.ofKey(parts[0]).stream()
                                    .map(setting ->
                                            new Config.Effective(setting, parts[2], Origin.parse(setting, parts[1]))))
                            .toList());
        }

        /** Returns the settings that the agent got from flags or environment variables, each as {@code --key=value}. */
        public List<String> flags() {
            return lines.stream()
                    .filter(Config.Effective::overridesFile)
                    .map(line -> line.setting().flag() + "=" + Problem.printable(line.value()))
                    .toList();
        }

        /** Validates these settings like a user's input. {@code named} is reported as their file, but is not read. */
        public Config config(Path named) throws ConfigException {
            return ConfigReader.ofContent(named, new byte[0], Config.Effective.variables(lines.stream()));
        }
    }

    /**
     * Another member with its settings. {@code onlink set} uses it to print a command that changes all hosts.
     *
     * @param address empty if the host has not answered
     * @param settings the values by key; empty if the host has no subnet yet
     */
    public record OtherHost(NodeName name, Optional<Ipv4> address, Map<String, List<String>> settings) {
        public static OtherHost parse(String line) {
            List<String> fields = List.of(line.split("\t", -1));
            return new OtherHost(
                    new NodeName(fields.get(0)),
                    fields.stream().skip(1).findFirst().map(Ipv4::parse),
                    byKey(fields.stream().skip(2)));
        }
    }

    /**
     * What the agent supplies for an invitation. Root on the new host applies these settings, so the parser accepts
     * only mesh-wide settings, and no file paths among them.
     *
     * @param settings each as {@code KEY=VALUE}
     * @param files where the mesh key and the authority's public keys are
     * @param witnesses members that can tell a new host its public address
     */
    public record Offer(List<String> settings, Map<Setting, Path> files, List<Seed> witnesses, Path stateDir) {
        static Offer parse(String mesh, String more) {
            List<String> settings = new ArrayList<>();
            Map<Setting, Path> files = new EnumMap<>(Setting.class);
            for (String line : mesh.lines().toList()) {
                String[] parts = checked(line, ".+=.*").split("=", 2);
                Optional<Setting> key = Setting.ofKey(parts[0]);
                if (key.filter(Set.of(Setting.KEY_FILE, Setting.AUTHORITY)::contains)
                        .isPresent()) {
                    files.put(key.get(), Path.of(parts[1]));
                } else if (key.filter(Scope::isPassedOn).isPresent()) {
                    // In an invitation, a comma begins the next setting.
                    settings.add(checked(line, "[^,]+"));
                } else {
                    throw new IllegalArgumentException("an invitation cannot have the setting " + parts[0]);
                }
            }
            String[] lines = checked(more, ".*\n.+").split("\n", 2);
            return new Offer(
                    settings,
                    files,
                    InputText.values(lines[0]).stream().map(Seed::parse).toList(),
                    Path.of(lines[1]));
        }
    }

    /** Where Prometheus gets the list of hosts, and warnings for people. */
    public record Targets(String url, List<String> warnings) {
        static Targets parse(String page) {
            return new Targets(
                    checked(page.lines().findFirst().orElse(""), "http://[0-9.]+:[0-9]+/targets"),
                    page.lines().skip(1).toList());
        }
    }

    /** Groups words of the form {@code KEY=VALUE}. */
    static Map<String, List<String>> byKey(Stream<String> words) {
        return words.map(word -> checked(word, ".*=.*").split("=", 2))
                .collect(Collectors.groupingBy(
                        parts -> parts[0], Collectors.mapping(parts -> parts[1], Collectors.toList())));
    }

    public static String checked(String text, String pattern) {
        if (!text.matches("(?s)" + pattern)) {
            throw new IllegalArgumentException("'" + Report.clipped(text, Report.MAX_TEXT) + "' is not expected here");
        }
        return text;
    }
}
