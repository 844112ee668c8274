package io.onlink.base.config;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where to find an agent of this host, running or not. Most commands need only these three settings, so they also work while the
 * settings file has a mistake elsewhere.
 *
 * @param runDir the directory of its control socket
 * @param stateDir its state directory
 * @param tunnel the name of its tunnel
 */
public record AgentLocation(Path runDir, Path stateDir, String tunnel) {
    /** Whether the agent has the run directory of the systemd service. */
    public boolean isDefault() {
        return runDir.toString().equals(Setting.RUN_DIR.defaultText());
    }

    /** The control socket. */
    public Path socket() {
        return runDir.resolve("onlink.sock");
    }

    /**
     * The socket that all local users may use. They cannot enter the service's run directory, so
     * {@code onlink-users.service} creates a second directory beside it.
     */
    public Path usersSocket() {
        Path beside = Path.of(runDir + "-users");
        return (isDefault() && Files.isDirectory(beside) ? beside : runDir).resolve("users.sock");
    }
}
