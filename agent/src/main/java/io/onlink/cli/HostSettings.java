package io.onlink.cli;

import io.onlink.config.AgentLocation;
import io.onlink.config.Config;
import io.onlink.config.Config.Effective;
import io.onlink.config.ConfigException;
import io.onlink.config.ConfigReader;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/** The settings that {@code onlink init} and {@code onlink join} write for a new host. */
final class HostSettings {
    private static final String HEAD =
            "# Settings of this host's Onlink agent. All others have defaults: onlink agent --help\n";

    private final Path file;
    private final List<String> flags = new ArrayList<>();

    /** Takes the flags that the user gave. They take precedence over {@link #add} and are written to the file, too. */
    HostSettings(Invocation call) {
        String config = Setting.CONFIG.flag() + "=";
        String path = call.environment().getOrDefault(Setting.CONFIG.variable(), ConfigReader.DEFAULT_FILE.toString());
        for (String flag : call.flags()) {
            if (flag.startsWith(config)) {
                path = flag.substring(config.length());
            } else {
                flags.add(flag);
            }
        }
        file = Path.of(path).toAbsolutePath();
    }

    /** The settings file. */
    Path file() {
        return file;
    }

    /** The file beside it that {@code authority} or {@code grant} names. */
    Path fileOf(Setting setting) {
        return file.resolveSibling(setting == Setting.AUTHORITY ? "authority.pub" : "grant");
    }

    boolean has(Setting setting) {
        return has(setting.flag());
    }

    private boolean has(String name) {
        return flags.stream().anyMatch(flag -> flag.startsWith(name + "="));
    }

    /** Adds a setting, unless it is there already. */
    void add(Setting setting, String value) {
        if (!has(setting)) {
            flags.add(setting.flag() + "=" + value);
        }
    }

    /** Adds {@code KEY=VALUE} settings. Repeated ones are a list. */
    void addAll(List<String> settings) {
        flags.addAll(settings.stream()
                .map(setting -> "--" + setting)
                .filter(flag -> !has(flag.replaceFirst("=.*", "")))
                .toList());
    }

    /** Fails before anybody pastes a secret. */
    void checkPermission() throws StartupException {
        Path directory = file.getParent();
        while (directory != null && !Files.exists(directory)) {
            directory = directory.getParent();
        }
        if (directory != null && !Files.isWritable(directory)) {
            throw new StartupException(
                    StartupException.NO_PERMISSION, "cannot write to " + directory + "; run this command as root");
        }
    }

    /** Whether the file has settings. The Debian package installs one that has only comments. */
    boolean exist() throws StartupException {
        return !Files.notExists(file)
                && !HostFiles.read(file)
                        .lines()
                        .map(String::strip)
                        .allMatch(line -> line.isEmpty() || line.startsWith("#"));
    }

    /** What the agent will read. */
    Config check() throws ConfigException {
        List<String> all = new ArrayList<>(flags);
        all.add(Setting.CONFIG.flag() + "=/dev/null"); // not the file that this host may have
        return new ConfigReader().read(all, Map.of());
    }

    /** Where the agent with this file is. */
    AgentLocation agent() throws ConfigException {
        return new ConfigReader()
                .location(
                        EnumSet.of(Setting.RUN_DIR, Setting.STATE_DIR, Setting.TUNNEL),
                        List.of(Setting.CONFIG.flag(), file.toString()),
                        Map.of());
    }

    /** Writes the settings that are not defaults, each with a comment. */
    void write(Config config) throws StartupException {
        StringBuilder text = new StringBuilder(HEAD);
        for (Effective line : config.effective()) {
            if (line.origin().startsWith("flag") && line.setting() != Setting.CONFIG) {
                String value = line.value().contains(",") ? "[" + line.value().replace(",", ", ") + "]" : line.value();
                text.append("\n# ").append(comment(line.setting())).append('\n');
                text.append(line.setting().key()).append(": ").append(value).append('\n');
            }
        }
        HostFiles.writePublic(file, text.toString());
    }

    /** The first part of the setting's help. */
    private static String comment(Setting setting) {
        return setting.help().split("[.:;] ", 2)[0].replaceFirst("\\.$", "");
    }
}
