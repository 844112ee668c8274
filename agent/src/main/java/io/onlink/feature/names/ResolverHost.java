package io.onlink.feature.names;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the agent can see of the programs around dnsmasq. Its sandbox allows no commands, so all of it comes from files. */
public final class ResolverHost {
    private static final List<String> RUNTIMES = List.of("docker", "podman");

    private ResolverHost() {}

    /**
     * Returns the facts that dnsmasq and its unit read only at their start: the target of {@code resolv.conf}, and
     * whether systemd-resolved runs.
     */
    static String facts() throws IOException {
        Path servers = Path.of("/etc/resolv.conf");
        return (Files.isSymbolicLink(servers) ? Files.readSymbolicLink(servers) : servers) + " "
                + Files.isSymbolicLink(Path.of("/run/systemd/units/invocation:systemd-resolved.service"));
    }

    /** The problem that another program has port 53. */
    public static Problem portTaken(String program) {
        return Code.DNS
                .error(program + " uses port 53 at the addresses that the setting dns needs")
                .advise(
                        "to run both, let it listen only at its own addresses: '-p ADDRESS:53:53/udp' for a container, or 'bind-interfaces' and 'listen-address=ADDRESS' for dnsmasq");
    }

    /** Present if dnsmasq has left the port to another program. That program may only be restarting, so a person has to end this state. */
    public static Optional<Problem> portLeft() {
        return lines(ResolverFiles.PORT_HOLDER)
                .findFirst()
                .map(ResolverHost::portTaken)
                .map(problem -> problem.run(problem.advice() + ". Then run", "onlink doctor --fix"));
    }

    /** A note on the names that {@code onlink-containers} has found in several Compose projects. */
    static Optional<Problem> sharedNames(String domain) {
        List<String> names = RUNTIMES.stream()
                .flatMap(runtime -> lines(ResolverFiles.DIRECTORY.resolve(runtime + ".shared")))
                .toList();
        return Optional.of(Code.DNS
                        .note(
                                "Compose projects share a name in the network onlink, so a client may reach the wrong project: "
                                        + Problem.some(names))
                        .advise("rename the service in one project, or let all clients use SERVICE.PROJECT." + domain))
                .filter(any -> !names.isEmpty());
    }

    /**
     * Returns a note for each runtime that {@code onlink-containers} waits for. The file {@code RUNTIME.unanswered} in
     * the directory has the IDs of the containers in question, and another word for the list of all containers.
     */
    public static List<Problem> silentRuntimes(Path directory) {
        List<Problem> notes = new ArrayList<>();
        for (String runtime : RUNTIMES) {
            List<String> subjects =
                    lines(directory.resolve(runtime + ".unanswered")).toList();
            List<String> ids = subjects.stream()
                    .filter(id -> id.matches("[0-9a-f]{12,}"))
                    .map(id -> id.substring(0, 12))
                    .toList();
            if (!subjects.isEmpty()) {
                notes.add(Code.DNS
                        .note(runtime + " does not answer" + (ids.isEmpty() ? "" : " about " + Problem.some(ids))
                                + ", so the names and services of running containers can be out of date")
                        .advise("a copy or an export locks a container until it ends. If none runs, see"
                                + " 'journalctl -u onlink-containers' and the log of " + runtime));
            }
        }
        return notes;
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream().filter(line -> !line.isBlank());
        } catch (IOException missing) {
            return Stream.empty();
        }
    }
}
