package io.onlink.feature.workload.command;

import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Undo;
import io.onlink.feature.workload.DockerScript;
import io.onlink.feature.workload.Network;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The network {@code onlink} in this host's Docker. Docker cannot change a network, so an update deletes it and creates
 * it again.
 */
final class DockerNetwork {
    static final Path SOCKET = Path.of("/run/docker.sock");

    private static final String CREATE = "create Docker's network";
    private static final String REPLACE = "replace Docker's network";

    private DockerNetwork() {}

    /** Returns whether Docker runs, without asking it: a request to docker.socket would start a stopped Docker. */
    static boolean runs() {
        return Files.exists(SOCKET)
                && !Files.isSymbolicLink(SOCKET)
                && (run("systemctl -q is-active docker.service").succeeded()
                        || !run("systemctl -q is-active docker.socket").succeeded());
    }

    /** Returns what {@code docker network inspect} prints with this template, or empty if the network is missing. */
    static Optional<String> inspect(String template) {
        return Optional.of(Programs.run("docker", "network", "inspect", "--format", template, Network.NAME))
                .filter(Programs.Result::succeeded)
                .map(DockerNetwork::lastLine);
    }

    /** Returns the last line of a command's output, because Docker prints its warnings before the result. */
    private static String lastLine(Programs.Result result) {
        return result.output().substring(result.output().lastIndexOf('\n') + 1);
    }

    /** Creates or updates the network, and returns what to tell the user. */
    static String connect(Network network) throws ExitException {
        Programs.Result version = Programs.run("docker", "version", "--format", "{{.Server.Version}}");
        version.orThrow(CREATE);
        boolean before28 = lastLine(version).matches("(1?[0-9]|2[0-7])\\..*");
        if (before28 && !network.has(Family.IPV4)) {
            throw ExitException.unavailable("Docker needs version 28 for a network without IPv4");
        }
        String advice = before28 ? acceptPeers(network) : "";
        Optional<String> found = inspect(DockerScript.format(network));
        if (!DockerScript.isUpToDate(network, found.orElse(""), !before28)) {
            if (found.isPresent()) {
                remove();
            }
            List<String> words = new ArrayList<>(DockerScript.create(network));
            words.addAll(before28 ? List.of() : DockerScript.openToPeers(network));
            run(String.join(" ", words) + " " + Network.NAME).orThrow(CREATE);
        }
        Undo.note(
                "docker",
                "unset DOCKER_CONTEXT; export DOCKER_HOST=" + Programs.DOCKER_HOST
                        + "\n! docker network inspect onlink >/dev/null 2>&1 || docker network rm onlink");
        return advice + "Docker has the network onlink: docker run --network onlink";
    }

    private static void remove() throws ExitException {
        // The output can begin with Docker's warnings, which have spaces.
        String users = run(DockerScript.USERS)
                .orThrow(REPLACE)
                .lines()
                .filter(line -> !line.contains(" "))
                .collect(Collectors.joining(" "));
        if (!users.isEmpty()) {
            throw ExitException.unavailable(DockerScript.inUse(users));
        }
        Programs.run("docker", "network", "rm", Network.NAME).orThrow(REPLACE);
    }

    /** Adds iptables rules that let peers reach containers, and returns advice; or "" if the agent keeps them. */
    private static String acceptPeers(Network network) throws ExitException {
        if (network.forwardRules() && !run("iptables -V").output().contains("legacy")) {
            return "";
        }
        for (String rule : DockerScript.forwardRules(network)) {
            if (!run(rule.formatted("C")).succeeded()) {
                run(rule.formatted("I")).orThrow(CREATE);
            }
        }
        return DockerScript.forwardAdvice(network) + "\n";
    }

    private static Programs.Result run(String words) {
        return Programs.run(words.split(" ", -1));
    }
}
