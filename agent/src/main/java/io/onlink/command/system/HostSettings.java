package io.onlink.command.system;

import io.onlink.base.config.Config;
import io.onlink.base.config.Config.Effective;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Defaults;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Setting;
import io.onlink.base.config.SettingsText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Privileges;
import io.onlink.base.error.Suggestions;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.core.status.Problem;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings that {@code onlink init} and {@code onlink join} write for a new host. */
public final class HostSettings {
    /** The advice for a host without settings. */
    public static final String WAYS_IN =
            "run 'onlink agent' with a seed list, start a mesh with 'onlink init', or join one with 'onlink join'";

    private static final String HEAD =
            "# Settings of this host's Onlink agent. All others have defaults: onlink agent --help\n";

    private final Path file;
    private final List<String> flags = new ArrayList<>();
    /** The flags that the user gave, without those that the command adds later. */
    private final List<String> given;

    /** Takes the flags that the user gave. They take precedence over {@link #add} and are written to the file, too. */
    public HostSettings(Invocation call) throws ExitException {
        String config = Setting.CONFIG.flag() + "=";
        String path = call.environment().getOrDefault(Setting.CONFIG.variable(), ConfigReader.DEFAULT_FILE.toString());
        for (String flag : call.flags()) {
            if (flag.startsWith(config)) {
                path = flag.substring(config.length());
            } else {
                flags.add(flag);
            }
        }
        List<String> files =
                call.flags().stream().filter(flag -> flag.startsWith(config)).toList();
        if (files.stream().distinct().count() > 1) {
            throw ExitException.config("--config is given " + files.size() + " times\nIt takes only one value.");
        }
        if (call.has(Options.METRICS)) {
            if (has(Setting.HTTP)) {
                throw ExitException.config(
                        "--metrics is the same as --http " + Listen.METRICS + "; give only one of them");
            }
            add(Setting.HTTP, Listen.METRICS.toString());
        }
        file = Path.of(path).toAbsolutePath();
        given = List.copyOf(flags);
    }

    public Path file() {
        return file;
    }

    /** Returns the path, beside the settings file, for the file of the setting {@code authority} or {@code grant}. */
    public Path fileOf(Setting setting) {
        return file.resolveSibling(setting == Setting.AUTHORITY ? "authority.pub" : "grant");
    }

    /** Returns whether the user gave this setting on the command line. */
    public boolean isGiven(Setting setting) {
        return given.stream().anyMatch(flag -> flag.startsWith(setting.flag() + "="));
    }

    public boolean has(Setting setting) {
        return has(setting.flag());
    }

    private boolean has(String name) {
        return flags.stream().anyMatch(flag -> flag.startsWith(name + "="));
    }

    /** Adds a setting, unless it is there already. */
    public void add(Setting setting, String value) {
        if (!has(setting)) {
            flags.add(setting.flag() + "=" + value);
        }
    }

    /** Sets a setting, and replaces any value that it already has. */
    public void replace(Setting setting, String value) {
        flags.removeIf(flag -> flag.startsWith(setting.flag() + "="));
        add(setting, value);
    }

    /**
     * Removes the values that the user has not given, and that this host has by default anyway. A range around a fixed
     * subnet stays, because the mesh owns it only if it is named.
     */
    public void dropDefaults() throws ConfigException {
        Config config = check();
        for (Setting setting : Stream.concat(Defaults.DEPENDENT.stream(), Stream.of(Setting.WIREGUARD))
                .toList()) {
            if (!isGiven(setting)
                    && (setting != Setting.OVERLAY_CIDR || config.autoSubnet().isPresent())) {
                List<String> before = List.copyOf(flags);
                if (flags.removeIf(flag -> flag.startsWith(setting.flag() + "=")) && !gives(config)) {
                    flags.clear();
                    flags.addAll(before);
                }
            }
        }
    }

    private boolean gives(Config config) {
        try {
            return differing(config, check()).isEmpty();
        } catch (ConfigException needed) {
            return false;
        }
    }

    /** Adds {@code KEY=VALUE} settings, except keys that are already set. A repeated key forms a list. */
    public void addAll(List<String> settings) {
        flags.addAll(settings.stream()
                .map(setting -> "--" + setting)
                .filter(flag -> !has(flag.replaceFirst("=.*", "")))
                .toList());
    }

    /** The values that a setting has so far, as they were given. */
    public List<String> values(Setting setting) {
        String start = setting.flag() + "=";
        return flags.stream()
                .filter(flag -> flag.startsWith(start))
                .flatMap(flag -> InputText.values(flag.substring(start.length())).stream())
                .toList();
    }

    /** Throws if this user cannot write the settings file. Call it early, before the user pastes a secret. */
    public void checkPermission() throws ExitException {
        Path directory = file.getParent();
        while (directory != null && !Files.exists(directory)) {
            directory = directory.getParent();
        }
        Optional<String> why = Optional.ofNullable(directory).flatMap(Privileges::whyNotWritable);
        if (why.isPresent()) {
            throw new ExitException(ExitException.NO_PERMISSION, "cannot write to " + directory + ": " + why.get());
        }
    }

    /** Whether the file has settings. The Debian package installs one that has only comments. */
    public boolean exist() throws ExitException {
        return existIn(file);
    }

    static boolean existIn(Path file) throws ExitException {
        try {
            return !Files.notExists(file)
                    && !InputText.decode(HostFiles.bytes(file))
                            .lines()
                            .map(String::strip)
                            .allMatch(line -> line.isEmpty() || line.startsWith("#"));
        } catch (IllegalArgumentException wrongEncoding) {
            // The reader of settings names this fault, and 'onlink reset' must work in spite of it.
            return true;
        }
    }

    /** Validates the collected settings, and returns them as the agent will read them. Ignores an existing file. */
    public Config check() throws ConfigException {
        List<String> all = new ArrayList<>(flags);
        all.add(Setting.CONFIG.flag() + "=/dev/null"); // not the file that this host may have
        return new ConfigReader().read(all, Map.of());
    }

    /**
     * Returns the settings in the file, which must exist.
     *
     * @throws ExitException if one of the user's flags contradicts the file
     */
    public Config existing() throws ConfigException, ExitException {
        Config found = stored();
        Config wanted = storedWithFlags();
        String differences = differing(found, wanted).stream()
                .map(setting -> setting.key() + ": " + (found.text(setting).isEmpty() ? "none" : found.text(setting))
                        + ", not " + wanted.text(setting))
                .collect(Collectors.joining("; "));
        if (!differences.isEmpty()) {
            throw ExitException.config("this host already has settings, with " + differences
                    + ". Nothing was changed. To start again, run '" + reset()
                    + "' first. To change the settings, run: onlink set "
                    + differing(found, wanted).stream()
                            .map(setting -> Problem.word(setting.key() + "=" + wanted.text(setting)))
                            .collect(Collectors.joining(" "))
                    + configFlag());
        }
        return found;
    }

    /** The settings in the file, with the user's flags on top. */
    public Config storedWithFlags() throws ConfigException {
        return new ConfigReader()
                .read(
                        Stream.concat(given.stream(), Stream.of(Setting.CONFIG.flag() + "=" + file))
                                .toList(),
                        Map.of());
    }

    /** The settings in the file, whatever the flags say. */
    public Config stored() throws ConfigException {
        return new ConfigReader().read(List.of(Setting.CONFIG.flag() + "=" + file), Map.of());
    }

    private static List<Setting> differing(Config one, Config other) {
        return Stream.of(Setting.values())
                .filter(setting ->
                        setting != Setting.CONFIG && !one.text(setting).equals(other.text(setting)))
                .toList();
    }

    /** Returns the {@code onlink reset} command line that removes this settings file. */
    public String reset() {
        return "onlink reset" + configFlag();
    }

    private String configFlag() {
        return file.equals(ConfigReader.DEFAULT_FILE) ? "" : " --config " + Problem.word(file.toString());
    }

    /** Writes the settings that are not defaults, each with a comment. */
    public void write(Config config) throws ExitException {
        StringBuilder text = new StringBuilder(HEAD);
        for (Effective line : config.effective()) {
            if (line.isFlag() && line.setting() != Setting.CONFIG) {
                List<String> values =
                        line.setting().repeatable() ? List.of(line.value().split(",", -1)) : List.of(line.value());
                text.append("\n# ").append(comment(line.setting())).append('\n');
                text.append(line.setting().key())
                        .append(": ")
                        .append(SettingsText.yaml(values))
                        .append('\n');
            }
        }
        checkReadable(text.toString(), config);
        HostFiles.writePublic(file, text.toString());
    }

    private void checkReadable(String text, Config config) throws ExitException {

        try {
            List<Setting> changed =
                    differing(config, ConfigReader.ofContent(file, text.getBytes(StandardCharsets.UTF_8), Map.of()));
            if (!changed.isEmpty()) {
                throw ExitException.config(
                        changed.get(0).key() + ": a settings file cannot hold this value; choose another one");
            }
        } catch (ConfigException e) {
            throw ExitException.config(
                    "a settings file cannot hold these values: " + e.problems().get(0));
        }
    }

    /** Returns the first clause of the setting's help, as its comment in the settings file. */
    private static String comment(Setting setting) {
        return setting.help().split("[.:;] ", 2)[0].replaceFirst("\\.$", "");
    }

    /** Returns the setting with this key. For an unknown key, throws an error that suggests a similar key. */
    public static Setting setting(String key) throws ExitException {
        if (key.equals("metrics")) {
            throw ExitException.config(
                    "metrics: no such setting; members can read them by default. For other machines, run:"
                            + " onlink set http="
                            + Listen.METRICS);
        }
        String similar = Suggestions.suggest(
                key, Stream.of(Setting.values()).map(Setting::key).toList());
        return Setting.ofKey(key)
                .orElseThrow(() -> ExitException.config(Problem.printable(key) + ": no such setting"
                        + (similar.isEmpty() ? "; 'onlink agent --help' lists all" : similar)));
    }
}
