package io.onlink.cli.containers;

import io.onlink.base.http.Tree;
import io.onlink.cli.system.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** This class reads Podman's containers with the command {@code podman}, because Podman has no daemon. */
final class PodmanSource implements ContainerSource {
    /** Podman has the network onlink in one of these files. Without that network, this class never runs Podman. */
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

    private final Consumer<Path> onStorage;

    /** {@code onStorage} gets the directory of Podman's storage after each reading that has found a container. */
    PodmanSource(Consumer<Path> onStorage) {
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
        return NETWORKS.stream().anyMatch(file -> file.toFile().exists()) && Programs.exists("podman");
    }

    @Override
    public boolean keepsContainers() {
        return true;
    }

    @Override
    public List<Container> read() throws IOException {
        // Without --all, Podman leaves out the containers that are paused or stopping.
        List<String> ids = json(List.of("podman", "ps", "--all", "--format=json")).stream()
                .filter(one -> !one.text("State").matches("created|configured|initialized|exited|stopped"))
                .map(one -> one.text("Id"))
                .filter(id -> id.matches("[0-9a-f]+"))
                .toList();
        if (ids.isEmpty()) {
            return List.of();
        }
        List<Container> containers = new ArrayList<>();
        for (Tree one : json(Stream.concat(Stream.of("podman", "container", "inspect"), ids.stream())
                .toList())) {
            Container.parse(one, false).forEach(containers::add);
            // This directory has the form STORAGE/DRIVER-containers/ID/userdata.
            if (one.text("StaticDir").startsWith("/")) {
                onStorage.accept(Path.of(one.text("StaticDir"), "../../..").normalize());
            }
        }
        return containers;
    }

    /** A container that is removed meanwhile fails {@code inspect}, which still prints the others. */
    private static List<Tree> json(List<String> command) throws IOException {
        Process process = Programs.start(command);
        try (var output = process.getInputStream()) {
            Tree json = Tree.parse(output.readAllBytes());
            if (!(json.value() instanceof List<?>)) {
                throw new IOException("'" + String.join(" ", command.subList(0, 3)) + "' has printed no list");
            }
            return json.list();
        }
    }

    @Override
    public void followEvents(Runnable trigger) throws IOException {
        List<String> command = new ArrayList<>(List.of("podman", "events", "--format={{json .}}"));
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

    /** Podman reports each health check, also if its result is the same. {@code health} has the last results. */
    static boolean isNews(Tree event, Map<String, String> health) {
        if (!event.text("Status").equals("health_status")) {
            health.remove(event.text("ID"));
            return true;
        }
        String result = event.text("health_status");
        return !result.equals(health.put(event.text("ID"), result)) || result.isEmpty();
    }
}
