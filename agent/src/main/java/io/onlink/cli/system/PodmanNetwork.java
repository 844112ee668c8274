package io.onlink.cli.system;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.error.ExitException;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkFiles;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The network {@code onlink} of Podman. Podman finds it through a symbolic link, whose target follows the subnet and the MTU.
 *
 * <p>Podman acts on that target as root. So for the service, the target is a file that {@code onlink names} writes from checked values.
 * Without the service nothing runs that command, and the target is a file of the agent.
 */
public final class PodmanNetwork {
    private PodmanNetwork() {}

    /** Whether root has to keep the network current for this agent. A file that the user has written stays as it is. */
    public static boolean isMaintained(AgentLocation agent) {
        return agent.isDefault() && ContainerRuntime.podmanTarget().isPresent();
    }

    /** Creates or updates the network, and returns what to tell the user. */
    public static String connect(Network network, AgentLocation agent) throws ExitException {
        // The unit and a command may both get here.
        SettingsLock lock = SettingsLock.take(Path.of("/run/podman.json"), SettingsLock.PATIENCE, System.err);
        try (lock) {
            write(network, agent);
        }
        return "Podman has the network onlink: podman run --network onlink";
    }

    private static void write(Network network, AgentLocation agent) throws ExitException {
        // Podman needs the file to stop a container, and the link's target goes with the agent's state.
        Undo.note("podman", """
                file=%s
                if [ -d /run/libpod ] && [ -n "$(podman ps -q --filter network=onlink 2>/dev/null)" ]; then
                  [ ! -L "$file" ] || cp --remove-destination "$(readlink "$file")" "$file"
                  echo 'containers use the network; stop them, then run: podman network rm onlink' >&2
                  exit 1
                fi
                rm -f "$file" %s""".formatted(ContainerRuntime.PODMAN_FILE, ContainerRuntime.PODMAN_COPY));

        Path target = new NetworkFiles(agent.runDir(), agent.stateDir()).podman();
        if ((agent.isDefault() && Service.isInstalled()) || !Files.exists(target)) {
            target = ContainerRuntime.PODMAN_COPY;
            HostFiles.update(target, ContainerRuntime.podmanFile(network));
        }
        HostFiles.link(ContainerRuntime.PODMAN_FILE, target);
    }
}
