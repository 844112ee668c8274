package io.onlink.feature.services.command.containers;

import io.onlink.base.error.NoAnswerException;
import io.onlink.base.http.Tree;
import io.onlink.command.system.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads Podman's containers with the command {@code podman}, because Podman has no daemon. */
final class PodmanSource implements ContainerSource {
    /** One of these files defines Podman's network onlink. Without that network, this class never runs Podman. */
    private static final List<Path> NETWORKS =
            List.of(Path.of("/etc/containers/networks/onlink.json"), Path.of("/etc/cni/net.d/10-onlink.conflist"));

    private static final List<String> EVENTS = List.of(
            "create",
            "start",
            "restart",
            "died",
            "rename",
            "connect",
            "disconnect",
            "health_status",
            "pause",
            "unpause");

    /** A pass waits this long for Podman's list of containers, and for the answer about a single container. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    /** If one question about all containers takes longer than this, the pass asks about each container alone. */
    private static final Duration TOGETHER = Duration.ofSeconds(3);

    private final String program;
    private final Consumer<Path> onStorage;
    private volatile List<String> listed = List.of();

    /** {@code onStorage} gets the directory of Podman's storage after each reading that has found a container. */
    PodmanSource(String program, Consumer<Path> onStorage) {
        this.program = program;
        this.onStorage = onStorage;
    }

    @Override
    public String name() {
        return "podman";
    }

    @Override
    public Object fingerprint() {
        return isAvailable();
    }

    @Override
    public boolean isAvailable() {
        return NETWORKS.stream().anyMatch(file -> file.toFile().exists()) && Programs.exists(program);
    }

    @Override
    public boolean keepsContainers() {
        return true;
    }

    @Override
    public void read(LastAnswers answers) throws IOException {
        answers.ask(LastAnswers.LIST, PATIENCE, this::list);
        List<String> busy = answers.unanswered(Duration.ZERO);
        Set<String> ids = new TreeSet<>(listed);
        if (busy.contains(LastAnswers.LIST)) {
            // "podman ps" is blocked by a locked container, so take the IDs from the conmon processes.
            ids.addAll(monitored());
        }
        answers.keepOnly(ids);
        List<String> alone = new ArrayList<>(ids);
        try {
            List<String> free = ids.stream().filter(id -> !busy.contains(id)).toList();
            Map<String, List<Container>> found = inspect(free, TOGETHER);
            free.forEach(id -> answers.put(id, found.getOrDefault(id, List.of())));
            alone.removeAll(free);
        } catch (NoAnswerException e) {
            // The loop below asks about each container alone, which shows which container is busy.
        }
        for (String id : alone) {
            answers.ask(id, PATIENCE, () -> inspect(List.of(id), DEADLINE).getOrDefault(id, List.of()));
        }
    }

    private List<Container> list() throws IOException {
        // Without --all, Podman leaves out the containers that are paused or stopping.
        listed = json(List.of(program, "ps", "--all", "--format=json"), DEADLINE).stream()
                .filter(one -> !one.text("State").matches("created|configured|initialized|exited|stopped"))
                .map(one -> one.text("Id"))
                .filter(id -> id.matches("[0-9a-f]+"))
                .toList();
        return List.of();
    }

    /** Returns the IDs in the arguments of this user's conmon processes. Podman starts one for each container. */
    private static List<String> monitored() throws IOException {
        Object user = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        List<String> ids = new ArrayList<>();
        ProcessHandle.allProcesses().map(one -> Path.of("/proc/" + one.pid())).forEach(process -> {
            try {
                if (Files.readString(process.resolve("comm")).equals("conmon\n")
                        && Files.getAttribute(process, "unix:uid").equals(user)) {
                    ids.add(Files.readString(process.resolve("cmdline")).replaceFirst("(?s).*?\0-c\0(\\w+)\0.*", "$1"));
                }
            } catch (IOException e) {
                // The process has ended.
            }
        });
        return ids.stream().filter(id -> id.matches("[0-9a-f]{64}")).toList();
    }

    private Map<String, List<Container>> inspect(List<String> ids, Duration deadline) throws IOException {
        Map<String, List<Container>> containers = new HashMap<>();
        List<String> command = new ArrayList<>(List.of(program, "container", "inspect"));
        command.addAll(ids);
        for (Tree one : ids.isEmpty() ? List.<Tree>of() : json(command, deadline)) {
            containers.put(one.text("Id"), Container.parse(one, false).toList());
            // This directory has the form STORAGE/DRIVER-containers/ID/userdata.
            if (one.text("StaticDir").startsWith("/")) {
                onStorage.accept(Path.of(one.text("StaticDir"), "../../..").normalize());
            }
        }
        return containers;
    }

    /**
     * Runs Podman, and returns the JSON list that it prints. Ignores the exit status, because {@code inspect} fails for
     * a container that was just removed, but still prints the others.
     */
    private static List<Tree> json(List<String> command, Duration deadline) throws IOException {
        Tree json = Tree.parse(Programs.output(command, deadline));
        if (!(json.value() instanceof List<?>)) {
            throw new IOException("'" + String.join(" ", command.subList(0, 3)) + "' has printed no list");
        }
        return json.list();
    }

    @Override
    public void followEvents(Runnable trigger) throws IOException {
        List<String> command = new ArrayList<>(List.of(program, "events", "--format={{json .}}"));
        EVENTS.forEach(event -> command.add("--filter=event=" + event));
        Process process = Programs.start(command);
        Map<String, String> health = new HashMap<>();
        try (BufferedReader events = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                if (isNews(Tree.parse(line.getBytes(StandardCharsets.UTF_8)), health)) {
                    trigger.run();
                }
            }
        } finally {
            process.destroy();
        }
    }

    /**
     * Returns false for an event that only repeats a container's last health result; Podman reports every check. The
     * method keeps those results in {@code health}, by container ID.
     */
    static boolean isNews(Tree event, Map<String, String> health) {
        if (!event.text("Status").equals("health_status")) {
            health.remove(event.text("ID"));
            return true;
        }
        String result = event.text("health_status");
        return !result.equals(health.put(event.text("ID"), result)) || result.isEmpty();
    }
}
