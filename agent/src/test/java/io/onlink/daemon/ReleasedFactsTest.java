package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.core.state.StateDirectory;
import io.onlink.released.Recorded;
import io.onlink.released.Recorded040;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file {@code facts} of 0.4.0. With other hashes, an upgraded host would take its state for that of another machine or mesh. */
class ReleasedFactsTest {
    @TempDir
    private Path directory;

    @Test
    void machineIsRecognized() throws Exception {
        assertThat(memory(Recorded040.STATE).isSameMachine(Recorded.nodeIp(1))).isTrue();
    }

    @Test
    void leftMeshHasTheSameHash() throws Exception {
        HostMemory memory = memory(directory);
        memory.leave(keys());
        assertThat(memory.facts().get(Fact.LEFT))
                .hasSize(1)
                .isEqualTo(new FactsFile(StateDirectory.of(Recorded040.STATE)).get(Fact.LEFT));
    }

    @Test
    void notesOfInitAndJoinAreUnderstood() throws Exception {
        HostMemory memory = memory(Recorded040.STATE);
        assertThat(memory.startsNewMesh(keys())).isTrue();
        assertThat(memory.seeds()).contains(Seed.parse("198.51.100.2:6114"));
    }

    private HostMemory memory(Path state) throws Exception {
        Config config = FreshHost.reader()
                .read(List.of("--config=/dev/null", "--subnet=10.42.1.0/24", "--seed=198.51.100.1"), Map.of());
        Path machineId = Files.writeString(directory.resolve("machine-id"), "0123456789abcdef0123456789abcdef\n");
        return new HostMemory(config, StateDirectory.of(state), machineId);
    }

    private static Keyring keys() throws IOException {
        String text = Files.readString(Recorded040.STATE.resolve("key"));
        return Keyring.of(List.of(MeshKey.parse(text.strip())));
    }
}
