package io.onlink.feature.workload.command;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.command.system.Programs;
import io.onlink.command.system.SettingsLock;
import io.onlink.command.system.Undo;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the container runtime of this host, and gives it the network {@code onlink}. Access to a runtime is as good as
 * root, so commands do this, and never the agent.
 */
public final class Runtimes {
    private Runtimes() {}

    /** A check that asks Docker or Podman. It only informs the user, so it may be skipped if they do not answer. */
    public interface Check {
        Optional<Problem> problem() throws ExitException;
    }

    /** Returns what the check finds, or a note if the runtime does not answer. */
    public static Optional<Problem> check(Check check) throws ExitException {
        try {
            return check.problem();
        } catch (NoAnswerException e) {
            return Optional.of(Code.UNJUDGED.note("a check of the containers is missing, because " + e.text()));
        }
    }

    /** The runtime that this host uses. Docker counts if it runs, and Podman if it is installed. */
    public static Optional<ContainerRuntime> find() {
        // The package podman-docker makes Docker's socket a symbolic link to Podman's.
        if (Files.exists(DockerNetwork.SOCKET) && !Files.isSymbolicLink(DockerNetwork.SOCKET)) {
            return Optional.of(ContainerRuntime.DOCKER);
        }
        return Optional.of(ContainerRuntime.PODMAN).filter(any -> Programs.exists("podman"));
    }

    /** Returns whether the runtime has a network named {@code onlink}, even one that the user has created. */
    public static boolean isConnected(ContainerRuntime runtime) {
        return runtime == ContainerRuntime.PODMAN
                ? Files.exists(ContainerRuntime.PODMAN_FILE)
                : DockerNetwork.inspect("{{.Name}}").isPresent();
    }

    /** Creates or updates the network, and returns a line that says how to use it. */
    public static String connect(ContainerRuntime runtime, Network network, AgentLocation agent) throws ExitException {
        if (runtime == ContainerRuntime.CNI) {
            throw ExitException.config(
                    "network: the agent writes the file for cni itself; run: onlink set cni=/etc/cni/net.d");
        }
        if (runtime == ContainerRuntime.PODMAN) {
            return PodmanNetwork.connect(network, agent);
        }
        // onlink-network.service may be creating the network at the same time. Podman's network has its own lock.
        SettingsLock lock = agent.isDefault()
                ? SettingsLock.take(
                        agent.runDir(),
                        SettingsLock.PATIENCE,
                        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
                : null;
        try (lock) {
            return DockerNetwork.connect(network);
        }
    }

    /** Returns a note if the network that Onlink has created is gone, as after {@code docker system prune}. */
    public static Optional<Problem> missingNetwork() {
        return Stream.of(ContainerRuntime.DOCKER, ContainerRuntime.PODMAN)
                .filter(runtime -> Undo.has(runtime.label())
                        && (runtime == ContainerRuntime.DOCKER ? DockerNetwork.runs() : Programs.exists("podman"))
                        && !isConnected(runtime))
                .findFirst()
                .map(runtime -> Code.WORKLOAD
                        .note(runtime.label() + " no longer has the network onlink")
                        .run("to create it again", "onlink network " + runtime.label() + " --apply"));
    }

    /** Returns a note if Docker's network was created before dhcp was set, and so can assign the guests' addresses. */
    public static Optional<Problem> rangeProblem(Config config) {
        boolean whole = config.dhcp()
                && DockerNetwork.runs()
                && DockerNetwork.inspect("{{index .Labels \"" + Network.RANGE_LABEL + "\"}}")
                        .equals(Optional.of(""));
        return Optional.of(Code.DNS
                        .note("Docker can give a container the address of a guest, once the lower half of the"
                                + " subnet is full")
                        .run("remove the containers, and run", "onlink network docker --apply"))
                .filter(any -> whole);
    }
}
