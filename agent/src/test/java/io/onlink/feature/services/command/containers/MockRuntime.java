package io.onlink.feature.services.command.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.onlink.base.thread.Worker;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/**
 * A runtime behind the real {@link DockerSource} or {@link PodmanSource}. Its containers are real processes, and its
 * state is in a directory. It has the locks of the real runtimes: each inspection waits for a busy container, and so
 * does the list of Podman.
 */
final class MockRuntime implements ContainerSource, AutoCloseable {
    private static final String PROGRAM = """
            #!/bin/sh
            cd "${0%/*}" || exit
            hold() { while [ -e "$1" ]; do sleep 0.05; done; }
            hold frozen
            kind=$1 comma=''
            case $kind in
              ps | list) set -- $(ls containers) ;;
              *) shift 2 ;;
            esac
            [ "$kind" = docker ] || printf '['
            for id; do
              [ "$kind" = list ] || hold "busy-$id"
              [ -e "containers/$id" ] && printf %s "$comma" && cat "containers/$id" && comma=,
            done
            [ "$kind" = docker ] || printf ']'
            """;

    private final Path directory;
    private final ContainerSource real;
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Map<String, Process> processes = new HashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    volatile boolean available = true;

    MockRuntime(String runtime, Path directory, Duration deadline) throws IOException {
        this.directory = directory;
        Files.createDirectories(directory.resolve("containers"));
        Path program = Files.writeString(directory.resolve("program"), PROGRAM);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(directory.resolve("conmon"), Path.of("/bin/sh"));
        server.bind(UnixDomainSocketAddress.of(directory.resolve("socket")));
        Worker.thread("mock-docker", this::accept).start();
        real = runtime.equals("docker")
                ? new DockerSource(directory.resolve("socket"), deadline)
                : new PodmanSource(program.toString(), storage -> {});
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel client = server.accept();
                Worker.thread("mock-answer", () -> serve(client)).start();
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private void serve(SocketChannel client) {
        try (client) {
            String id = new BufferedReader(Channels.newReader(client, UTF_8))
                    .readLine()
                    .split("[/ ]", -1)[3];
            Process program =
                    new ProcessBuilder(directory + "/program", id.equals("json") ? "list" : "docker", "-", id).start();
            String body = new String(program.getInputStream().readAllBytes(), UTF_8);
            client.write(UTF_8.encode("HTTP/1.0 200 OK\r\n\r\n" + (body.isEmpty() ? "{}" : body)));
        } catch (IOException e) {
            // The client has reached its deadline.
        }
    }

    static String id(String name) {
        return (HexFormat.of().formatHex(name.getBytes(UTF_8)) + "0".repeat(64)).substring(0, 64);
    }

    /** Starts a container that offers the service of its name. Its process also plays conmon. */
    void start(String name, int host) throws IOException {
        processes.put(name, new ProcessBuilder(directory + "/conmon", "-c", "read -r line", "-c", id(name)).start());
        describe(name, host, "running");
    }

    void describe(String name, int host, String status) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), """
                {"Id": "%s", "Name": "%s", "State": {"Status": "%s", "Pid": %d},
                 "Config": {"Labels": {"onlink.service": "%2$s"}},
                 "NetworkSettings": {"Networks": {"onlink": {"IPAddress": "10.50.1.%d"}}}}
                """.formatted(
                        id(name), name, status, process(name).pid(), host));
        Files.move(next, directory.resolve("containers/" + id(name)), StandardCopyOption.ATOMIC_MOVE);
    }

    private Process process(String name) {
        return processes.get(name);
    }

    /** Ends the process. The runtime still says that the container runs. */
    void kill(String name) {
        process(name).destroyForcibly().onExit().join();
    }

    void remove(String name) throws IOException {
        kill(name);
        Files.delete(directory.resolve("containers/" + id(name)));
    }

    void busy(String name, boolean on) throws IOException {
        mark("busy-" + id(name), on);
    }

    void frozen(boolean on) throws IOException {
        mark("frozen", on);
    }

    private void mark(String file, boolean on) throws IOException {
        if (on) {
            Files.createFile(directory.resolve(file));
        } else {
            Files.delete(directory.resolve(file));
        }
    }

    @Override
    public String name() {
        return real.name();
    }

    @Override
    public Object fingerprint() {
        return available;
    }

    @Override
    public boolean isAvailable() {
        return available;
    }

    @Override
    public boolean keepsContainers() {
        return false;
    }

    @Override
    public void read(LastAnswers answers) throws IOException {
        real.read(answers);
    }

    @Override
    public void followEvents(Runnable trigger) throws IOException {
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        available = false;
        closed.countDown();
        server.close();
        Files.delete(directory.resolve("conmon"));
        processes.values().forEach(Process::destroyForcibly);
    }
}
