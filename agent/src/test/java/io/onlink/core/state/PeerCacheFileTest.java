package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.PairMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerCacheFileTest {
    private static final List<Advertisement> PEERS = Claims.of("b 172.16.165.244 10.42.2.0/24");

    @TempDir
    Path directory;

    private Path file() {
        return directory.resolve("view");
    }

    private static void write(Path directory, List<Advertisement> peers) {
        PeerCacheFile file = new PeerCacheFile(StateDirectory.of(directory));
        file.keep(peers);
    }

    @Test
    void nextRunReadsThePeers() throws IOException {
        Path deep = directory.resolve("lib/onlink");
        write(deep, PEERS);
        assertThat(PeerCacheFile.read(deep)).isEqualTo(PEERS);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(deep.resolve("view"))))
                .isEqualTo("rw-------");
        assertThat(deep.resolve("view.new")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"0.9.0, PLAIN, true", "0.8.0, PREFER, false"})
    void newerPeerThatTheLastReleaseHasStoredDoesNotSeemToPrefer(String version, PairMode wish, boolean ofBridge) {
        Advertisement b = PEERS.get(0);
        write(
                directory,
                List.of(Advertisements.of(b.name(), 1, 1, b.nodeIp(), 5114, b.subnets(), 1, version)
                        .featuring(Set.of(Feature.BASELINE, Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.BRIDGE))));

        Set<Feature> read = PeerCacheFile.read(directory).get(0).features();

        assertThat(PairMode.wish(read, false)).isEqualTo(wish);
        assertThat(read.contains(Feature.MTU_OF_BRIDGE)).isEqualTo(ofBridge);
    }

    @Test
    void onlyChangesAreWritten() throws IOException {
        try (StateDirectory disk = StateDirectory.ofAgent(directory)) {
            PeerCacheFile file = new PeerCacheFile(disk);
            file.keep(List.of());
            file.keep(PEERS);
            await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(file()));
            assertThat(PeerCacheFile.read(directory)).as("the latest").isEqualTo(PEERS);
            Files.setLastModifiedTime(file(), FileTime.from(Instant.EPOCH));
            file.keep(PEERS);
        }
        assertThat(Files.getLastModifiedTime(file()).toInstant()).isEqualTo(Instant.EPOCH);
    }

    /** The agent may be killed at any time, and its next run would restore the routes of that peer. */
    @Test
    void departureIsWrittenWithoutThePause() {
        write(directory, PEERS);
        try (StateDirectory disk = StateDirectory.ofAgent(directory)) {
            PeerCacheFile file = new PeerCacheFile(disk);
            file.keep(PEERS);

            file.keep(List.of());
            CompletableFuture<List<Advertisement>> stored = new CompletableFuture<>();
            disk.now(() -> stored.complete(PeerCacheFile.read(directory)));

            assertThat(stored).succeedsWithin(Duration.ofSeconds(60)).isEqualTo(List.of());
        }
    }

    @Test
    void missingFileMeansNoPeers() {
        assertThat(PeerCacheFile.read(directory)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0", "onlink view 1\n", "onlink view 2\n....", "{\"json\": true}", "41\n"})
    void damagedFileIsIgnoredAndReplaced(String text) throws IOException {
        Files.writeString(file(), text);
        assertThat(PeerCacheFile.read(directory)).isEmpty();
        write(directory, PEERS);
        assertThat(PeerCacheFile.read(directory)).isEqualTo(PEERS);
    }

    @Test
    void hugeFileIsIgnored() throws IOException {
        try (var sparse = java.nio.channels.FileChannel.open(
                file(), java.nio.file.StandardOpenOption.CREATE, java.nio.file.StandardOpenOption.WRITE)) {
            sparse.write(java.nio.ByteBuffer.wrap(new byte[1]), 1L << 40);
        }
        assertThat(PeerCacheFile.read(directory)).isEmpty();
    }

    @Test
    void unsafeFilesAreIgnored() throws IOException {
        write(directory, PEERS);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-rw----"));
        assertThat(PeerCacheFile.read(directory)).isEmpty();
        Path elsewhere = Files.createDirectories(directory.resolve("elsewhere"));
        write(elsewhere, PEERS);
        Files.delete(file());
        Files.createSymbolicLink(file(), elsewhere.resolve("view"));
        assertThat(PeerCacheFile.read(directory)).isEmpty();
        Files.delete(file());
        Files.createDirectories(file().resolve("inside"));
        assertThat(PeerCacheFile.read(directory)).isEmpty();
    }
}
