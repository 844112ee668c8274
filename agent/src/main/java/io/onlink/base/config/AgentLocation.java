package io.onlink.base.config;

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
}
