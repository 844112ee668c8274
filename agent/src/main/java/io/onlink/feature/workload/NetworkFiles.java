package io.onlink.feature.workload;

import io.onlink.core.state.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files that the agent writes for other programs: {@code subnet.env}, Podman's network and the CNI configuration.
 *
 * <p>The symbolic link {@code conflist} in the state directory points to the CNI configuration, so that it is found after
 * the setting has changed.
 */
public final class NetworkFiles {
    private static final int MAX_BYTES = 64 * 1024;

    /** Matches the MTU in {@code subnet.env} and in Podman's network. */
    private static final Pattern MTU = Pattern.compile("(?:MESH_MTU=|\"mtu\": \")([0-9]{1,5})");

    private final Path environment;
    private final Path link;
    private final Path podman;

    /** The files of the agent with these directories. */
    public NetworkFiles(Path runDir, Path stateDir) {
        this.environment = runDir.resolve("subnet.env");
        this.link = stateDir.resolve("conflist");
        this.podman = stateDir.resolve("podman.json");
    }

    /** Without the service, Podman reads this file through a symbolic link. It stays after a leave, because Podman needs it to stop a container. */
    public Path podman() {
        return podman;
    }

    Path environment() {
        return environment;
    }

    /** The text of {@code subnet.env}; empty if there is no file. It follows no symbolic link. */
    public String readEnvironment() throws IOException {
        return new String(AtomicFiles.read(environment, MAX_BYTES).orElse(new byte[0]), StandardCharsets.UTF_8);
    }

    /** Returns the MTU that an earlier run has written, or 0. Only Podman's file outlasts a boot. */
    int earlierMtu() {
        try {
            byte[] ofPodman = AtomicFiles.read(podman, MAX_BYTES).orElse(new byte[0]);
            Matcher mtu = MTU.matcher(readEnvironment() + new String(ofPodman, StandardCharsets.UTF_8));
            return mtu.find() ? Integer.parseInt(mtu.group(1)) : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    /** Replaces a file atomically, unless it has that content: runtimes reload at every change. Returns whether it did. */
    public static boolean write(Path file, String content) throws IOException {
        if (has(file, content)) {
            return false;
        }
        AtomicFiles.replace(file, StandardCharsets.UTF_8.encode(content), "rw-r--r--");
        return true;
    }

    static boolean has(Path file, String content) throws IOException {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        return Files.isReadable(file)
                && Files.size(file) == bytes.length
                && Arrays.equals(Files.readAllBytes(file), bytes);
    }

    /** The CNI configuration that an agent has written. Never a file with another name: root deletes it. */
    Optional<Path> conflist() throws IOException {
        return Files.isSymbolicLink(link)
                ? Optional.of(Files.readSymbolicLink(link).resolveSibling(CniFiles.CONFLIST))
                : Optional.empty();
    }

    /** Notes where the CNI configuration is from now on, and deletes the one of an earlier setting. */
    void moveConflist(Optional<Path> file) throws IOException {
        Optional<Path> before = conflist();
        if (before.equals(file)) {
            return;
        }
        if (before.filter(Files::exists).isPresent()) {
            Files.delete(before.get());
        }
        Files.deleteIfExists(link);
        if (file.isPresent()) {
            Files.createSymbolicLink(link, file.get());
        }
    }

    /** Deletes {@code subnet.env} and the CNI configuration; returns the latter if there was one. */
    public Optional<Path> remove() throws IOException {
        Optional<Path> removed = conflist().filter(Files::exists);
        moveConflist(Optional.empty());
        Files.deleteIfExists(environment);
        return removed;
    }
}
