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

/** A file in the place of the directory makes all writes fail. */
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
    @EnumSource(names = {"VIEW", "FINGERPRINTS", "FACTS", "GENERATION", "BEFORE"})
    void failedWriteIsShownAndRepeated(StateFile file) throws IOException {
        try (StateDirectory state = new StateDirectory(path, true, Duration.ofMillis(100))) {
            switch (file) {
                case VIEW -> new PeerCacheFile(state).keep(PEERS);
                case FINGERPRINTS -> ListFile.fingerprints(state).keep(List.of("630dcd29"));
                case FACTS -> new FactsFile(state).keep(FactsFile.Fact.CARD, List.of("eth0"));
                case GENERATION -> new NodeStateFile(state, new NodeName("a")).keep(1, 0, List.of());
                default -> NotesFile.write(state, Map.of("made mybr0", "7"));
            }
            state.hurry(file);
            await().atMost(SOON).until(() -> state.failureCount() > 1);
            assertThat(notes(state)).singleElement().asString().startsWith("cannot write " + file.in(path));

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
        assertThat(PeerCacheFile.read(path)).isEqualTo(PEERS);
    }

    /** The rotation was told of the failure, so its keys must not appear later. */
    @Test
    void failedWriteOfKeysIsShownButNotRepeated() throws IOException {
        try (StateDirectory state = new StateDirectory(path, true, Duration.ofSeconds(3))) {
            assertThatThrownBy(() -> state.beforeReturn(StateFile.KEYS, StoredKeys.NONE::write))
                    .isInstanceOf(IOException.class);
            assertThat(state.failure()).isPresent();
            Files.delete(path);
            await().atMost(SOON).until(() -> state.failure().isEmpty());
        }
        assertThat(path).doesNotExist();
    }

    @Test
    void frozenDiskDelaysOnlyTheWrites() throws IOException {
        Files.delete(path);
        Semaphore thawed = new Semaphore(0);
        try (StateDirectory state = StateDirectory.ofAgent(path)) {
            state.now(StateFile.BEFORE, directory -> thawed.acquireUninterruptibly());
            FactsFile facts = new FactsFile(state);
            facts.keep(FactsFile.Fact.CARD, List.of("eth0"));
            facts.keep(FactsFile.Fact.SEED, List.of("192.0.2.2"));
            assertThat(path).doesNotExist();

            thawed.release();
            await().atMost(SOON).until(() -> {
                FactsFile stored = new FactsFile(state);
                return stored.get(FactsFile.Fact.CARD).size()
                                + stored.get(FactsFile.Fact.SEED).size()
                        == 2;
            });
        }
    }
}
