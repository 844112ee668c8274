package io.onlink.base.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class SocketFileTest {
    private static final List<Endpoint> PAGES =
            List.of(new Endpoint("GET", "/v1/status", false, () -> Response.text(200, "all is well")));

    @TempDir
    private Path dir;

    @Test
    void socketIsForOwnerAndGroup() throws IOException {
        Path path = dir.resolve("onlink.sock");
        try (HttpServer server = new HttpServer(PAGES)) {
            server.bindUnix(path);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .isEqualTo("rw-rw----");
            assertThat(status(path)).endsWith("all is well\n");
            assertThat(names()).containsExactly("onlink.sock");
        }
        assertThat(names()).isEmpty();
    }

    @Test
    void staleSocketIsReplaced() throws IOException {
        Path path = dir.resolve("onlink.sock");
        createStale(path);
        createStale(dir.resolve("onlink.sock.new"));
        try (HttpServer server = new HttpServer(PAGES)) {
            server.bindUnix(path);
            assertThat(status(path)).endsWith("all is well\n");
        }
    }

    @Test
    void runningAgentKeepsItsSocket() throws IOException {
        Path path = dir.resolve("onlink.sock");
        try (HttpServer first = new HttpServer(PAGES)) {
            first.bindUnix(path);
            try (HttpServer second = new HttpServer(PAGES)) {
                assertThatExceptionOfType(IOException.class)
                        .isThrownBy(() -> second.bindUnix(path))
                        .withMessage("another agent uses this run directory: it answers on " + path
                                + "; stop it, or choose another --run-dir");
            }
            assertThat(status(path)).endsWith("all is well\n");
        }
    }

    @Test
    void busyAgentKeepsItsSocket() throws IOException {
        Path path = dir.resolve("onlink.sock");
        try (ServerSocketChannel busy = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                HttpServer server = new HttpServer(PAGES)) {
            busy.bind(UnixDomainSocketAddress.of(path), 1);
            try (RawClient one = RawClient.unix(path);
                    RawClient two = RawClient.unix(path)) {
                one.send("GET");
                two.send("GET");
                assertThatExceptionOfType(IOException.class)
                        .isThrownBy(() -> server.bindUnix(path))
                        .withMessageStartingWith("another agent may be using this run directory");
            }
        }
    }

    @Test
    void removedSocketIsCreatedAgain() throws IOException {
        Path path = dir.resolve("onlink.sock");
        try (HttpServer server = new HttpServer(PAGES)) {
            assertThat(server.hasSocketFile()).isFalse();
            server.bindUnix(path);
            assertThat(server.hasSocketFile()).isTrue();
            Files.delete(path);
            assertThat(server.hasSocketFile()).isFalse();
            server.bindUnix(path);
            assertThat(server.hasSocketFile()).isTrue();
            assertThat(status(path)).endsWith("all is well\n");
            assertThat(names()).containsExactly("onlink.sock");
        }
        assertThat(names()).isEmpty();
    }

    @Test
    void socketOfAnotherAgentIsKept() throws IOException {
        Path path = dir.resolve("onlink.sock");
        try (HttpServer other = new HttpServer(PAGES)) {
            try (HttpServer server = new HttpServer(PAGES)) {
                server.bindUnix(path);
                Files.delete(path);
                other.bindUnix(path);
                assertThat(server.hasSocketFile()).isFalse();
                assertThatExceptionOfType(IOException.class)
                        .isThrownBy(() -> server.bindUnix(path))
                        .withMessageStartingWith("another agent uses this run directory");
            }
            assertThat(status(path)).endsWith("all is well\n");
        }
    }

    @Test
    void otherFileIsKept() throws IOException {
        Path path = Files.writeString(dir.resolve("onlink.sock"), "notes");
        try (HttpServer server = new HttpServer(PAGES)) {
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> server.bindUnix(path))
                    .withMessage(path + " exists and is not a socket; remove it, or choose another --run-dir");
        }
        assertThat(path).hasContent("notes");
    }

    @Test
    void longSocketPathIsReported() throws IOException {
        Path path = dir.resolve("a".repeat(120)).resolve("onlink.sock");
        try (HttpServer server = new HttpServer(PAGES)) {
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> server.bindUnix(path))
                    .withMessageMatching("the socket path .* is \\d+ bytes too long for a unix socket; .*");
        }
    }

    @Test
    void missingDirectoryIsReported() throws IOException {
        try (HttpServer server = new HttpServer(PAGES)) {
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> server.bindUnix(dir.resolve("gone/onlink.sock")))
                    .withMessageStartingWith("cannot listen on " + dir + "/gone/onlink.sock: ");
        }
    }

    private List<String> names() throws IOException {
        try (var files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    /** Leaves a socket file without a listener behind, as a killed agent does. */
    private static void createStale(Path path) throws IOException {
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(path));
        }
        assertThat(path).exists();
    }

    private static String status(Path path) throws IOException {
        try (RawClient raw = RawClient.unix(path)) {
            return raw.send("GET /v1/status HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                    .readToEnd();
        }
    }

    /**
     * The HTTP server on the Unix socket that all users may open handles a burst of 100 operations (accepting a
     * connection, reading from it, or handling a request), and then 50 a second. Each HTTP request in this test needs
     * at least three operations.
     */
    @Test
    void socketForAllUsersIsThrottled() throws IOException {
        Path path = dir.resolve("users.sock");
        try (HttpServer server = HttpServer.forAllUsers(PAGES)) {
            server.bindUnix(path);
            long start = System.nanoTime();
            for (int i = 0; i < 60; i++) {
                assertThat(status(path)).endsWith("all is well\n");
            }

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1500));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .isEqualTo("rw-rw-rw-");
        }
    }
}
