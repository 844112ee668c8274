package io.onlink.feature.workload.command;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.Answers;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Asks the agent for the network of the workloads, and checks the answers as {@link AgentClient} requires. */
public record WorkloadClient(AgentClient agent) {
    /** Returns the workloads' network, or throws if the agent refuses this runtime. Ignores the agent's script. */
    public Network network(ContainerRuntime runtime) throws ExitException {
        var unused = agent.pageIfStarted("/v1/network/" + runtime.label());
        return network();
    }

    /** Returns the network that follows from the agent's settings and its file {@code subnet.env}. */
    public Network network() throws ExitException {
        try {
            Config config = agent.value("/v1/settings", Answers.Settings::parse).config(Path.of("/dev/null"));
            AgentLocation place = agent.location();
            return agent.parse(
                    new NetworkFiles(place.runDir(), place.stateDir()).readEnvironment(),
                    text -> Network.ofEnvironment(config, text));
        } catch (ConfigException e) {
            throw agent.invalid(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw agent.invalid("subnet.env: " + IoErrors.text(e));
        }
    }
}
