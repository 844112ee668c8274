package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.onlink.control.Statuses;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.feature.report.DiskReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** These tests put a regular file at the path of the state directory, so that all writes fail. */
class StateDirectoryTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<Advertisement> PEERS = Claims.of("b 172.16.165.244 10.42.2.0/24");

    private Path path;

    @BeforeEach
    void block(@TempDir Path parent) throws IOException {
        path = Files.writeString(parent.resolve("state"), "");
    }

    private static List<Problem> notes(StateDirectory state) {
        return Statuses.of(new DiskReport(state)).problems();
    }

    @ParameterizedTest
    @EnumSource(names = {"VIEW", "FINGERPRINTS"})
    void failedWriteIsShownAndRepeated(StateFile file) throws IOException {
        try (StateDirectory state = new StateDirectory(path, true, Duration.ofMillis(100))) {
            if (file == StateFile.VIEW) {
                new PeerCacheFile(state).keep(PEERS);
            } else {
                ListFile.fingerprints(state).keep(List.of("630dcd29"));
            }
            state.hurry(file);
            await().atMost(SOON).until(() -> state.failureCount() > 1);
            assertThat(notes(state))
                    .singleElement()
                    .asString()
                    .startsWith("cannot write " + file.in(path))
                    .doesNotContain("restart the agent");

            Files.delete(path);
            await().atMost(SOON).until(() -> notes(state).isEmpty());
            assertThat(file.in(path)).isNotEmptyFile();
        }
    }

    @Test
    void closeRepeatsAFailedWrite() throws IOException {
        try (StateDirectory state = StateDirectory.ofAgent(path)) {
            new PeerCacheFile(state).keep(PEERS);
            state.hurry(StateFile.VIEW);
            await().atMost(SOON).until(() -> state.failureCount() > 0);
            Files.delete(path);
        }
        // On a slow disk, the peer cache file is written only after close() has returned.
        await().untilAsserted(() -> assertThat(PeerCacheFile.read(path)).isEqualTo(PEERS));
    }

    /**
     * The agent repeats a failed write only for some state files. For the files in this test, a repeat could overwrite
     * what {@code onlink join} has written in the meantime.
     */
    @Test
    void otherFailedWritesAreShownButNotRepeated() throws IOException {
        try (StateDirectory state = StateDirectory.ofAgent(path)) {
            assertThatThrownBy(() -> state.beforeReturn(StateFile.KEYS, StoredKeys.NONE::write))
                    .isInstanceOf(IOException.class);
            new FactsFile(state).keep(FactsFile.Fact.CARD, List.of("eth0"));
            new NodeStateFile(state, new NodeName("a")).keep(1, 7, PEERS.get(0).subnets());
            NotesFile.write(state, Map.of("made mybr0", "7"));
            await().atMost(SOON).until(() -> state.failureCount() == 5 && state.flush());
            assertThat(notes(state))
                    .singleElement()
                    .asString()
                    .contains(
                            "cannot write " + StateFile.KEYS.in(path),
                            "facts, generation, seniority, before",
                            "restart the agent");
            Files.delete(path);
        }
        assertThat(path).doesNotExist();
    }

    @Test
    void frozenDiskLosesNoWriteOfARunThatEnds() throws IOException {
        Files.delete(path);
        NodeKeyFile.readOrCreate(StateDirectory.of(path), "old");
        Semaphore thawed = new Semaphore(0);
        try (StateDirectory state = StateDirectory.ofAgent(path)) {
            state.now(thawed::acquireUninterruptibly);
            NodeKeyFile.settle(
                    state, "new", NodeKeyFile.readOrCreate(state, "new").key());
        }
        assertThat(NodeKeyFile.read(path, "new")).isEmpty();

        thawed.release();

        await().atMost(SOON).until(() -> NodeKeyFile.read(path, "new").isPresent());
    }
}
