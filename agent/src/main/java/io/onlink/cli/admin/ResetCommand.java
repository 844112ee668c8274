package io.onlink.cli.admin;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.query.ExpectedHost;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import io.onlink.command.client.Printout;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Service;
import io.onlink.command.system.Undo;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Problem;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.access.BootScript;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.token.Tokens;
import io.onlink.feature.names.command.ResolverService;
import io.onlink.feature.workload.command.Containers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code onlink reset}: leaves the mesh for good, and takes back all that {@code init}, {@code join} and the agent have done. */
public final class ResetCommand {
    /** The files in the state directory, which may have others too. Cleanup removes its own notes. */
    private static final List<String> STATE = Stream.concat(
                    Stream.of(StateFile.values())
                            .filter(file -> file != StateFile.BEFORE)
                            .map(StateFile::fileName),
                    Stream.of("podman.json", BootScript.MARK))
            .toList();

    private ResetCommand() {}

    public static int run(Invocation call) throws ConfigException, ExitException {
        HostSettings settings = new HostSettings(call);
        settings.checkPermission();
        AgentLocation agent = Files.exists(settings.file())
                ? call.location()
                : new ConfigReader().locationWithoutFile(call.settings(), call.flags(), call.environment());
        Stream<Path> beside = Stream.of(
                        settings.file().resolveSibling("key"),
                        settings.fileOf(Setting.AUTHORITY),
                        settings.fileOf(Setting.GRANT),
                        settings.file())
                .filter(file -> isOwn(file, settings));
        List<Path> files = Stream.concat(keyFile(settings).stream(), beside)
                .distinct()
                .filter(Files::exists)
                .toList();
        boolean isDefault = settings.file().equals(ConfigReader.DEFAULT_FILE);
        List<String> obstacles = isDefault
                ? Stream.concat(Containers.needNetwork().stream(), ResolverService.dependents().stream())
                        .toList()
                : List.of();
        if (!obstacles.isEmpty()) {
            throw ExitException.unavailable(String.join("\nonlink: ", obstacles)
                    + "\nNothing was changed. To leave the mesh at once, run: onlink leave");
        }
        confirm(call, "Leave the mesh, and delete this host's settings and its copy of the mesh key?");
        leave(call, AgentClient.at(agent));

        if (isDefault && Service.isInstalled()) {
            Programs.run("systemctl", "disable", "--now", Service.NAME).orThrow("stop the service");
        }
        Tokens tokens = new Tokens(call, AgentClient.at(agent));
        tokens.warnOfConnections();
        // Docker's network goes before its bridge.
        boolean undone = !isDefault || Undo.runAll(call.out());
        if (!isDefault && Undo.exist()) {
            call.out()
                    .println(
                            "kept: what Onlink has added to other programs, because it is for the whole host; see 'onlink reset' without --config");
        }
        int status = HostCommands.cleanup(agent);
        if (status != 0) {
            return status;
        }
        for (String name : STATE) {
            HostFiles.delete(agent.stateDir().resolve(name));
        }
        for (Path file : files) {
            HostFiles.delete(file);
            call.out().println("removed: " + file);
        }
        tokens.usableHere().forEach(line -> call.out().println("kept: " + line));
        AuthorityDirectory authority = AuthorityDirectory.usual(call);
        if (authority.exists()) {
            call.out()
                    .println("kept: " + authority.path()
                            + "; move it to another member, or delete it if the mesh is gone");
        }
        if (isDefault) {
            deleteIfEmpty(Path.of(Setting.STATE_DIR.defaultText()));
        }
        // A package owns the directory of the settings, and the next key is copied there.
        if (isDefault && Files.notExists(Path.of("/usr/libexec/onlink"))) {
            deleteIfEmpty(settings.file().resolveSibling(""));
        }
        return call.written(undone ? 0 : ExitException.UNAVAILABLE);
    }

    private static void confirm(Invocation call, String question) throws ExitException {
        if (!call.has(Options.YES)
                && !Questions.atTerminal(call.streams(), false).confirm(question)) {
            throw new ExitException(
                    1, "nothing was changed; to leave the mesh and delete this host's settings and key, add --yes");
        }
    }

    /** Tells the other hosts, with or without an agent. If that is impossible, the user can still keep the key. */
    private static void leave(Invocation call, AgentClient agent) throws ExitException {
        ExpectedHost host = ExpectedHost.find(call, agent).orElse(null);
        String obstacle = "";
        if (host != null && agent.isRunning()) {
            var unused = AgentWait.until(() -> agent.contact() != AgentClient.Contact.UNKNOWN, Farewell.PATIENCE);
            obstacle = agent.contact() == AgentClient.Contact.CONNECTED ? "" : Problem.HEARS_NO_MEMBER;
        } else if (host != null) {
            try {
                Farewell.announce(host.config());
                call.out().println("told the other hosts that " + host.config().nodeName() + " leaves");
            } catch (ExitException e) {
                obstacle = e.text();
            }
        }
        if (host != null && !obstacle.isEmpty()) {
            call.streams().err().println("onlink: " + host.warning(obstacle));
            confirm(call, "Delete the settings and the key, although the other hosts are not told?");
        }
        if (host != null && isNamedAsSeed(host.config())) {
            call.out()
                    .println("note: the settings name this host's address as a seed; give images and copies of the"
                            + " settings file another member in its place");
        }
        // If an agent runs but does not answer, the cleanup says so.
        Optional<Printout> answer = agent.leaveIfRunning();
        if (answer.isPresent() && obstacle.isEmpty()) {
            answer.get().print(call.out());
        }
    }

    private static boolean isNamedAsSeed(Config config) throws ExitException {
        List<Ipv4> seeds =
                config.seeds().stream().flatMap(seed -> seed.address().stream()).toList();
        return !seeds.isEmpty() && NodeIp.of(config).filter(seeds::contains).isPresent();
    }

    /** The state directory is a link until the service has replaced a running agent of 0.8.0. */
    private static void deleteIfEmpty(Path directory) {
        try {
            Files.delete(directory.toRealPath());
            Files.deleteIfExists(directory);
        } catch (IOException e) { // It is gone already, has files of the user, or is a mount point.
        }
    }

    /** Empty if the settings are missing or invalid. */
    private static Optional<Path> keyFile(HostSettings settings) throws ExitException {
        try {
            return settings.exist()
                    ? Optional.of(settings.stored())
                            .filter(config -> !config.insecure())
                            .map(Config::keyFile)
                    : Optional.empty();
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    /** Beside another settings file than the default one, only those files are this host's that it names. */
    private static boolean isOwn(Path file, HostSettings settings) {
        try {
            return settings.file().equals(ConfigReader.DEFAULT_FILE)
                    || file.equals(settings.file())
                    || HostFiles.read(settings.file()).contains(": " + file + "\n");
        } catch (ExitException e) {
            return false;
        }
    }
}
