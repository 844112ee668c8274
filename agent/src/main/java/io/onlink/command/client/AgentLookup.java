package io.onlink.command.client;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.RunMode;
import io.onlink.command.system.Service;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the agent that a command is meant for. If none runs, the client's error says why, as far as this host's files
 * show it.
 */
public final class AgentLookup {
    private AgentLookup() {}

    /**
     * Returns a client for the agent. A mistake in the settings file only causes a warning, because the agent may have
     * started before the mistake was made.
     */
    public static AgentClient find(Invocation call) throws ConfigException {
        try {
            return exact(call);
        } catch (ConfigException e) {
            AgentLocation agent =
                    new ConfigReader().locationWithoutFile(call.settings(), call.flags(), call.environment());
            String where = "; asking the agent at " + agent.runDir();
            e.problems().forEach(problem -> call.streams().err().println("onlink: warning: " + problem + where));
            return new AgentClient(agent, () -> advice(call, agent));
        }
    }

    /** Like {@link #find}, but fails on a mistake in the settings, so that the command cannot reach the wrong agent. */
    public static AgentClient exact(Invocation call) throws ConfigException {
        AgentLocation agent = call.location();
        return new AgentClient(agent, () -> advice(call, agent));
    }

    /**
     * Returns the flags with which {@code config} and {@code doctor} read the settings. If the user gives none and the
     * file has no subnet, these are the flags of the running agent. The flags of the systemd service are never taken,
     * because a sandboxed process must not choose what root does.
     *
     * @param ignored settings that the command does not take from an agent
     */
    public static List<String> flags(Invocation call, Setting... ignored) throws ConfigException, ExitException {
        if (!call.flags().stream().allMatch(flag -> flag.startsWith(Setting.RUN_DIR.flag() + "="))
                || !lacksSubnet(call)) {
            return call.flags();
        }
        AgentLocation agent =
                new ConfigReader().locationWithoutFile(Set.of(Setting.RUN_DIR), call.flags(), call.environment());
        if (!Files.isWritable(agent.socket()) || Service.isActive()) {
            return call.flags();
        }
        List<String> flags =
                AgentClient.at(agent).settings().map(Answers.Settings::flags).orElse(List.of());
        if (flags.stream().noneMatch(flag -> flag.matches("(?s)--(subnet|seed)=.*"))) {
            return call.flags();
        }
        call.streams().err().println("onlink: note: using the flags of the running agent");
        return flags.stream()
                .filter(flag -> Stream.of(ignored).noneMatch(setting -> flag.startsWith(setting.flag() + "=")))
                .toList();
    }

    private static boolean lacksSubnet(Invocation call) {
        try {
            var unused = call.config();
            return false;
        } catch (ConfigException e) {
            return e.problems().stream().anyMatch(one -> one.setting().equals(Setting.SUBNET.key()));
        }
    }

    private static String advice(Invocation call, AgentLocation agent) {
        Optional<Problem> cause = cause(call, agent);
        return cause.isPresent() && cause.get().code() == Code.REMOVED
                ? cause.get().toString()
                : cause.map(problem -> problem + "\nThen ").orElse("") + howToStart(call, agent)
                        + ", or give the agent's --run-dir";
    }

    /** Returns why this host's agent is not in the mesh, if the host's files or systemd show it. */
    private static Optional<Problem> cause(Invocation call, AgentLocation agent) {
        try {
            HostSettings settings = new HostSettings(call);
            boolean service = Service.reads(settings.file()) && agent.isDefault();
            if (service && Service.hasFailed()) {
                return Optional.of(Code.SETTINGS.error("the service has failed" + Service.lastError()));
            }
            if (!settings.exist()) {
                return Optional.empty();
            }
            Config config =
                    new ConfigReader().read(List.of(Setting.CONFIG.flag() + "=" + settings.file()), call.environment());
            return config.runDir().equals(agent.runDir()) ? call.whyStopped().apply(config) : Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(Code.SETTINGS
                    .error("the settings file has a mistake: " + e.problems().get(0))
                    .advise("'onlink config' shows all"));
        } catch (ExitException unreadable) {
            return Optional.empty();
        }
    }

    private static String howToStart(Invocation call, AgentLocation agent) {
        try {
            // An agent that ran with flags has no settings file, but it has left state files behind.
            if (!new HostSettings(call).exist() && !Files.exists(StateFile.GENERATION.in(agent.stateDir()))) {
                return "this host has no settings yet: " + HostSettings.WAYS_IN;
            }
        } catch (ExitException e) {
            // A settings file exists, but this user cannot read it.
        }
        RunMode mode = RunMode.of(call.environment());
        return (mode == RunMode.SERVICE && !agent.isDefault() ? RunMode.BY_HAND : mode).start();
    }
}
