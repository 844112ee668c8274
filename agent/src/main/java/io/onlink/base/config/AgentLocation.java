package io.onlink.base.config;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where to find an agent of this host, running or not.
 *
 * @param runDir the directory of its control socket
 * @param stateDir its state directory
 * @param tunnel the name of its tunnel
 */
public record AgentLocation(Path runDir, Path stateDir, String tunnel) {
    /** The control socket. */
    public Path socket() {
        return runDir.resolve("onlink.sock");
    }

    /**
     * The socket that all local users may use. systemd hides the service's run directory from them, so {@code onlink-users.service}
     * creates a second directory beside it.
     */
    public Path usersSocket() {
        Path beside = Path.of(runDir + "-users");
        return (runDir.toString().equals(Setting.RUN_DIR.defaultText()) && Files.isDirectory(beside) ? beside : runDir)
                .resolve("users.sock");
    }
}
