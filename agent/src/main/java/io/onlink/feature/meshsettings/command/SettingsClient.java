package io.onlink.feature.meshsettings.command;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.command.client.AgentClient;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.feature.meshsettings.MeshSettings;
import io.onlink.feature.meshsettings.SettingsLine;
import io.onlink.feature.meshsettings.SettingsState;
import java.nio.file.Files;
import java.util.Optional;

/** Asks the agent for the mesh's settings, and checks the answers as {@link AgentClient} requires. */
public record SettingsClient(AgentClient agent) {
    private static final String PAGE = "/v1/mesh-settings";

    public SettingsState state() throws ExitException {
        return agent.value(PAGE, SettingsState::parse);
    }

    /** Returns the line in force on the host with these settings. Without an agent, it reads the state file. */
    public static Optional<SettingsLine> line(Config host) {
        return AgentClient.at(host.location())
                .tryGet(PAGE, SettingsState::parse)
                .map(SettingsState::line)
                .orElseGet(() -> Files.isReadable(StateFile.SETTINGS.in(host.stateDir()))
                        ? MeshSettings.lineIn(ListFile.settings(StateDirectory.of(host.stateDir()))
                                .last())
                        : Optional.empty());
    }

    /** Returns these settings with the mesh's values for all that they do not name. */
    public static Config withMesh(Config host) {
        return line(host).map(line -> line.over(host)).orElse(host);
    }
}
