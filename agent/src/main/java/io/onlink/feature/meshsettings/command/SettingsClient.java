package io.onlink.feature.meshsettings.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.command.client.AgentClient;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.meshsettings.MeshSettings;
import io.onlink.feature.meshsettings.SettingsLine;
import io.onlink.feature.meshsettings.SettingsState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Asks the agent for the mesh's settings, and checks the answers as {@link AgentClient} requires. */
public record SettingsClient(AgentClient agent) {
    private static final String PAGE = "/v1/mesh-settings";

    public SettingsState state() throws ExitException {
        return agent.value(PAGE, SettingsState::parse);
    }

    /** Returns what is in force of the line on the host with these settings. */
    public static Optional<SettingsLine> line(Config host) {
        return stored(host).map(line -> line.trustedPart(() -> host.authority().flatMap(SettingsClient::authority)));
    }

    private static Optional<Authority> authority(Path file) {
        try {
            return Optional.of(Authority.parse(InputText.read(file, Authority.MAX_FILE)));
        } catch (IOException | IllegalArgumentException unusable) {
            // Such a file approves nothing. 'onlink config' and 'onlink doctor' name its error.
            return Optional.empty();
        }
    }

    /** Without an agent, this reads the state file. */
    private static Optional<SettingsLine> stored(Config host) {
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
