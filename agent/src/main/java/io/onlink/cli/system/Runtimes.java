package io.onlink.cli.system;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Connects the container runtimes of this host to the mesh. */
public final class Runtimes {
    private static final Path DOCKER_SOCKET = Path.of("/run/docker.sock");
    /** Whatever the user's context says: the network is for this host. */
    private static final String LOCAL_DOCKER =
            "unset DOCKER_CONTEXT; export DOCKER_HOST=unix://" + DOCKER_SOCKET + "\n";

    private Runtimes() {}

    /** The runtime that this host uses. Docker counts if it runs, and Podman if it is installed. */
    public static Optional<ContainerRuntime> find() {
        // The package podman-docker makes the socket a link.
        if (Files.exists(DOCKER_SOCKET) && !Files.isSymbolicLink(DOCKER_SOCKET)) {
            return Optional.of(ContainerRuntime.DOCKER);
        }
        return Optional.of(ContainerRuntime.PODMAN)
                .filter(any -> Programs.shell("command -v podman").succeeded());
    }

    /** Whether a network of our name exists. The user may have created it. */
    public static boolean isConnected(ContainerRuntime runtime) {
        return runtime == ContainerRuntime.PODMAN
                ? Files.exists(ContainerRuntime.PODMAN_FILE)
                : Programs.shell(LOCAL_DOCKER + "docker network inspect onlink").succeeded();
    }

    /** Creates or updates the network, and returns a line that says how to use it. {@code script} is the agent's page for it. */
    public static String connect(ContainerRuntime runtime, String script, AgentLocation agent) throws ExitException {
        if (runtime == ContainerRuntime.CNI) {
            throw ExitException.config(
                    "network: the agent writes the file for cni itself; run: onlink set cni=/etc/cni/net.d");
        }
        if (runtime != ContainerRuntime.PODMAN) {
            String output = Programs.shell(LOCAL_DOCKER + script).orThrow("create Docker's network");
            Undo.note(
                    "docker",
                    LOCAL_DOCKER + "! docker network inspect onlink >/dev/null 2>&1 || docker network rm onlink");
            return output;
        }
        // Podman needs the file to stop a container, and the link's target goes with the agent's state.
        Undo.note("podman", """
                file=%s
                if [ -d /run/libpod ] && [ -n "$(podman ps -q --filter network=onlink 2>/dev/null)" ]; then
                  [ ! -L "$file" ] || cp --remove-destination "$(readlink "$file")" "$file"
                  echo 'containers use the network; stop them, then run: podman network rm onlink' >&2
                  exit 1
                fi
                rm -f "$file\"""".formatted(ContainerRuntime.PODMAN_FILE));
        // Through the link, the network follows the subnet and the MTU.
        Path maintained = new NetworkFiles(agent.runDir(), agent.stateDir()).podman();
        if (Files.exists(maintained)) {
            HostFiles.link(ContainerRuntime.PODMAN_FILE, maintained);
        } else {
            Programs.shell(script).orThrow("create Podman's network");
        }
        return "Podman has the network onlink: podman run --network onlink";
    }

    /** A network that was created without the setting dhcp has the whole subnet. */
    public static Optional<Problem> rangeProblem(Config config) {
        boolean whole = config.dhcp()
                && find().equals(Optional.of(ContainerRuntime.DOCKER))
                && Programs.shell(LOCAL_DOCKER + "docker network inspect -f '{{index .Labels \"" + Network.RANGE_LABEL
                                + "\"}}' onlink")
                        .output()
                        .isEmpty();
        return Optional.of(Code.DNS
                        .note(
                                "Docker can give a container the address of a guest, once the lower half of the subnet is full")
                        .run("remove the containers, and run", "onlink network docker --apply"))
                .filter(any -> whole);
    }
}
