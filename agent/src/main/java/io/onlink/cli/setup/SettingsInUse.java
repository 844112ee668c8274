package io.onlink.cli.setup;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.cli.call.ControlClient;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.query.AgentCommands;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.Service;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Where the agent of a settings file gets its settings.
 *
 * @param running those of the running agent; empty if none runs
 * @param overrides the flags and variables that hide values of the file
 * @param service whether systemd runs the agent, or tries to
 */
record SettingsInUse(Optional<Config> running, List<Config.Effective> overrides, boolean service) {
    private static final Path VARIABLES = Path.of("/etc/default/onlink");

    static SettingsInUse of(Invocation call, Path file) throws ConfigException, ExitException {
        boolean installed = Service.reads(file);
        boolean service = installed && Service.state("ActiveState").matches("activ.*");
        Optional<List<Config.Effective>> running = ask(call.location(), file, service);
        List<Config.Effective> overrides = new ArrayList<>();
        running.ifPresent(
                lines -> lines.stream().filter(Config.Effective::overridesFile).forEach(overrides::add));
        Map<String, String> variables = installed ? ofService() : running.isEmpty() ? call.environment() : Map.of();
        for (Setting setting : Setting.values()) {
            Optional.ofNullable(variables.get(setting.variable()))
                    .ifPresent(value -> overrides.add(new Config.Effective(
                            setting,
                            value,
                            "environment " + setting.variable() + (installed ? " in " + VARIABLES : ""))));
        }
        return new SettingsInUse(
                running.isEmpty()
                        ? Optional.empty()
                        : Optional.of(ConfigReader.ofContent(
                                file, new byte[0], Config.Effective.variables(running.get().stream()))),
                overrides,
                service);
    }

    /** The overrides as variables. A running agent keeps the environment of its process when it starts again. */
    Map<String, String> environment() {
        return Config.Effective.variables(overrides.stream()
                .filter(line -> running.isEmpty() || !line.origin().endsWith(VARIABLES.toString())));
    }

    private static Map<String, String> ofService() throws ExitException {
        return (Files.exists(VARIABLES) ? HostFiles.read(VARIABLES) : "")
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0].strip(), parts -> parts[1], (first, last) -> last));
    }

    private static Optional<List<Config.Effective>> ask(AgentLocation agent, Path file, boolean service)
            throws ExitException {
        List<String> lines;
        try {
            ControlClient.Reply reply = new ControlClient(agent.socket()).request("GET", "/v1/settings");
            if (reply.status() != AgentCommands.OK) {
                throw ExitException.unavailable(AgentCommands.refusal(reply));
            }
            lines = reply.body().lines().toList();
            if (!Files.exists(Path.of(lines.get(0))) || !Files.isSameFile(Path.of(lines.get(0)), file)) {
                throw ExitException.config("the running agent does not read " + file
                        + (lines.get(0).isEmpty()
                                ? "; change its flags or its environment"
                                : "; add --config " + Problem.word(lines.get(0))));
            }
        } catch (IOException e) {
            if (e instanceof ConnectException || Files.notExists(agent.socket())) {
                return Optional.empty();
            }
            throw ExitException.unavailable("the agent at " + agent.runDir() + " does not answer: " + e.getMessage());
        }
        return Optional.of(lines.stream()
                .skip(1)
                .map(line -> line.split("\t", 3))
                .flatMap(parts -> Setting.ofKey(parts[0]).stream()
                        // The service has a private copy of the key file.
                        .map(setting -> new Config.Effective(
                                setting,
                                service && setting == Setting.KEY_FILE ? setting.defaultText() : parts[2],
                                parts[1])))
                .toList());
    }
}
