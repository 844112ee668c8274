package io.onlink.cli.query;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.system.HostSettings;
import io.onlink.cli.system.Service;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Optional;

/** Finds the agent that a command is meant for. If none runs, the client's error says why, as far as this host's files show it. */
public final class AgentLookup {
    private AgentLookup() {}

    /** A mistake in the settings file, made after the agent's start, is only a warning. */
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

    /** For commands that must not reach another agent by mistake. */
    public static AgentClient exact(Invocation call) throws ConfigException {
        AgentLocation agent = call.location();
        return new AgentClient(agent, () -> advice(call, agent));
    }

    private static String advice(Invocation call, AgentLocation agent) {
        Optional<Problem> cause = cause(call, agent);
        return cause.isPresent() && cause.get().code() == Code.REMOVED
                ? cause.get().toString()
                : cause.map(problem -> problem + "\nThen ").orElse("") + howToStart(call) + ", or give its --run-dir";
    }

    /** Why the agent that the settings file describes is not in the mesh. */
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
            return config.runDir().equals(agent.runDir()) ? StoppedAgent.problem(config) : Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(Code.SETTINGS
                    .error("the settings file has a mistake: " + e.problems().get(0))
                    .advise("'onlink config' shows all"));
        } catch (ExitException unreadable) {
            return Optional.empty();
        }
    }

    private static String howToStart(Invocation call) {
        try {
            if (!new HostSettings(call).exist()) {
                return "this host has no settings yet: start a mesh with 'onlink init', join one with 'onlink join'";
            }
        } catch (ExitException e) {
            // There is a file, but this user cannot read it.
        }
        return "start it with 'systemctl start onlink'";
    }
}
