package io.onlink.feature.workload.command;

import io.onlink.base.error.ExitException;
import io.onlink.base.http.Tree;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Asks Docker and Podman which running containers depend on Onlink. Commands name them before they take the network or
 * the name server away.
 */
public final class Containers {
    private static final Path DOCKER_SETTINGS = Path.of("/etc/docker/daemon.json");
    private static final String FORMAT =
            "container {{.Name}} {{.State.Pid}} {{with index .NetworkSettings.Networks \"onlink\"}}{{or .Gateway"
                    + " .IPv6Gateway}}{{end}} {{json .HostConfig}}";

    /** A running container. {@code gateway} is its gateway in the network onlink, or "" if it is not attached. */
    private record Running(String name, String pid, String gateway, boolean usesResolver) {}

    private Containers() {}

    private static List<Running> running() {
        return Stream.concat(
                        DockerNetwork.runs() ? running("docker") : Stream.empty(),
                        Files.exists(PodmanNetwork.RUN_DIR) ? running("podman") : Stream.empty())
                .toList();
    }

    private static Stream<Running> running(String runtime) {
        Stream<String> ids =
                Programs.run(runtime, "ps", "-q").output().lines().filter(line -> line.matches("[0-9a-f]+"));
        return Programs.run(Stream.concat(Stream.of(runtime, "container", "inspect", "-f", FORMAT), ids)
                        .toArray(String[]::new))
                .output()
                .lines()
                .map(line -> line.split(" ", 5))
                .filter(words -> words.length == 5 && words[0].equals("container"))
                .map(words -> new Running(words[1].replace("/", ""), words[2], words[3], hasResolver(words[4], "Dns")));
    }

    private static boolean hasResolver(String json, String field) {
        return Tree.parse(json.getBytes(StandardCharsets.UTF_8))
                .list(field)
                .contains(new Tree(Network.RESOLVER.toString()));
    }

    /** Returns a message that names the containers in the network {@code onlink}, or nothing if there are none. */
    public static List<String> needNetwork() {
        return named(one -> !one.gateway.isEmpty())
                .map(names -> "these containers would lose their network: " + names
                        + "; remove them, or take the network onlink from them")
                .toList();
    }

    /** Returns messages about the containers that need Onlink's name server. Podman's count only if they name it. */
    public static List<String> needResolver() throws ExitException {
        List<String> reasons = new ArrayList<>();
        named(Running::usesResolver)
                .forEach(names -> reasons.add("these containers would lose their name server: " + names
                        + "; create them again without " + Network.RESOLVER));
        if (Files.exists(DOCKER_SETTINGS) && hasResolver(HostFiles.readUtf8(DOCKER_SETTINGS), "dns")) {
            reasons.add("Docker's containers would lose their name server; delete " + Network.RESOLVER + " from "
                    + DOCKER_SETTINGS + ", and restart Docker and its containers");
        }
        return reasons;
    }

    /** Returns a note if Docker's containers in the network onlink do not ask dnsmasq. Call it only if dns is on. */
    public static Optional<Problem> missingResolver() throws ExitException {
        if (!DockerNetwork.runs() || !Runtimes.isConnected(ContainerRuntime.DOCKER)) {
            return Optional.empty();
        }
        String settings = Files.exists(DOCKER_SETTINGS) ? HostFiles.readUtf8(DOCKER_SETTINGS) : "";
        Path file = Path.of("/etc/resolv.conf");
        // Docker uses the host's name servers only if its own settings have none.
        boolean throughHost = Tree.parse(settings.getBytes(StandardCharsets.UTF_8))
                        .list("dns")
                        .isEmpty()
                && Files.exists(file)
                && HostFiles.readUtf8(file)
                        .lines()
                        .anyMatch(line -> line.matches("nameserver\\s+(127\\.0\\.0\\.5[34]|169\\.254\\.114\\.53)\\s*"));
        if (throughHost || hasResolver(settings, "dns")) {
            return Optional.empty();
        }
        List<Running> attached =
                running("docker").filter(one -> !one.gateway.isEmpty()).toList();
        if (!attached.isEmpty() && attached.stream().allMatch(Running::usesResolver)) {
            return Optional.empty();
        }
        return Optional.of(Code.DNS
                .note("Docker's containers cannot resolve the names of the mesh, unless they are given --dns "
                        + Network.RESOLVER)
                .advise("add \"dns\": [\"" + Network.RESOLVER + "\"] to " + DOCKER_SETTINGS
                        + ", and restart Docker and its containers"));
    }

    /**
     * Returns a note if strict reverse path filtering (RFC 3704 section 2.2) cuts containers off from the mesh. It
     * affects a container in two networks whose default route is in the other network.
     */
    public static Optional<Problem> strictFilter() {
        if (Math.max(
                        ProcFiles.read("conf/all/rp_filter").orElse(0),
                        ProcFiles.read("conf/default/rp_filter").orElse(0))
                != 1) {
            return Optional.empty();
        }
        return named(one -> one.gateway.contains(".")
                        && Programs.run("nsenter", "-n", "-t", one.pid, "ip", "-4", "route", "show", "default")
                                .output()
                                .matches("default via (?!" + Pattern.quote(one.gateway + " ") + ").*"))
                .findFirst()
                .map(names -> Code.WORKLOAD
                        .note("rp_filter is strict, so other hosts cannot reach containers whose default route"
                                + " is in another network: "
                                + names)
                        .advise("set net.ipv4.conf.all.rp_filter to 2, also in /etc/sysctl.d, and restart them"));
    }

    private static Stream<String> named(Predicate<Running> which) {
        List<String> names =
                running().stream().filter(which).map(Running::name).sorted().toList();
        return names.isEmpty() ? Stream.empty() : Stream.of(Problem.some(names));
    }
}
