package io.onlink.cli.setup;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.Answers;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Service;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Where the agent of a settings file gets its settings. {@code onlink set} needs this, because flags and variables override the
 * file, and because the file may have changed since the agent started.
 *
 * @param running those of the running agent; empty if none runs
 * @param overrides the flags and variables that hide values of the file
 * @param service whether systemd runs the agent, or tries to
 */
record SettingsInUse(Optional<Config> running, List<Config.Effective> overrides, boolean service) {
    private static final Path VARIABLES = Path.of("/etc/default/onlink");

    static SettingsInUse of(Invocation call, Path file) throws ConfigException, ExitException {
        boolean installed = Service.reads(file);
        boolean service = installed && Service.isActive();
        Optional<Answers.Settings> running = ask(call.location(), file, service);
        List<Config.Effective> overrides = new ArrayList<>();
        running.ifPresent(settings -> settings.lines().stream()
                .filter(Config.Effective::overridesFile)
                .forEach(overrides::add));
        Map<String, String> variables = installed ? ofService() : running.isEmpty() ? call.environment() : Map.of();
        for (Setting setting : Setting.values()) {
            Optional.ofNullable(variables.get(setting.variable()))
                    .ifPresent(value -> overrides.add(new Config.Effective(
                            setting,
                            value,
                            installed
                                    ? Origin.serviceVariable(setting.variable(), VARIABLES)
                                    : Origin.variable(setting.variable()))));
        }
        return new SettingsInUse(
                running.isEmpty() ? Optional.empty() : Optional.of(running.get().config(file)), overrides, service);
    }

    /** Whether root may let the service write the directory of the setting {@code cni}. The agent could report any directory as its flag. */
    boolean mayOpenCni() {
        return service && overrides.stream().noneMatch(line -> line.setting() == Setting.CNI);
    }

    /** Returns whether root may set the service's rights for the fast path. The agent could report any flag. */
    boolean maySetRights(Path file) {
        return Service.reads(file) && overrides.stream().noneMatch(line -> line.setting() == Setting.FAST_PATH);
    }

    /** The overrides as variables. A running agent keeps the environment of its process when it starts again. */
    Map<String, String> environment() {
        return Config.Effective.variables(overrides.stream()
                .filter(line -> running.isEmpty() || line.origin().kind() != Origin.Kind.SERVICE_VARIABLE));
    }

    private static Map<String, String> ofService() throws ExitException {
        return (Files.exists(VARIABLES) ? HostFiles.readUtf8(VARIABLES) : "")
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0].strip(), parts -> parts[1], (first, last) -> last));
    }

    private static Optional<Answers.Settings> ask(AgentLocation agent, Path file, boolean service)
            throws ExitException {
        Optional<Answers.Settings> running = AgentClient.at(agent).settings();
        Optional<Path> read = running.flatMap(Answers.Settings::file);
        if (running.isPresent() && read.filter(other -> isSame(other, file)).isEmpty()) {
            throw ExitException.config("the running agent does not read " + file
                    + read.map(other -> "; add --config " + Problem.word(other.toString()))
                            .orElse("; change its flags or its environment"));
        }
        // The service has a private copy of the key file.
        return running.map(settings -> new Answers.Settings(
                read,
                settings.lines().stream()
                        .map(line -> service && line.setting() == Setting.KEY_FILE
                                ? new Config.Effective(
                                        line.setting(), line.setting().defaultText(), line.origin())
                                : line)
                        .toList()));
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }
}
