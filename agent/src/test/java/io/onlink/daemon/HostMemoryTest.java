package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostMemoryTest {
    private static final Ipv4 OWN = Ipv4.parse("172.16.0.2");
    private static final Ipv4 OTHER = Ipv4.parse("172.16.0.3");

    @TempDir
    Path state;

    private HostMemory run(String seeds, String machineId) throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of(
                                "--config=/dev/null",
                                "--node-name=a",
                                "--subnet=10.42.1.0/24",
                                "--seed=" + seeds,
                                "--state-dir=" + state),
                        Map.of());
        return new HostMemory(
                config,
                StateDirectory.of(state),
                Files.writeString(state.resolve("machine-id"), machineId.repeat(32) + "\n"));
    }

    private static Keyring key(int seed) {
        return Keyring.of(List.of(MeshKey.parse(MeshKey.newText(new SplittableRandom(seed)))));
    }

    @Test
    void sameMachineNeedsItsIdAndItsAddress() throws Exception {
        NodeKey key = NodeKeyPair.generate(new SplittableRandom(1)).key();
        run("s", "1").started(OWN, key);
        assertThat(run("s", "1").isSameMachine(OWN)).isTrue();
        assertThat(run("s", "1").isSameMachine(OTHER)).isFalse();
        assertThat(run("s", "2").isSameMachine(OWN)).isFalse();
        run("s", "").started(OWN, key);
        assertThat(run("s", "").isSameMachine(OWN)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"t s, 1, true", "s u, 1, false", "s t, 2, false"})
    void membersOutlastALeaveOnlyInTheSameMesh(String seeds, int key, boolean kept) throws Exception {
        Path places = Files.createFile(state.resolve("places"));
        run("s t", "1").leave(key(1));
        run(seeds, "1").returnWith(key(key));
        assertThat(Files.exists(places)).isEqualTo(kept);
    }

    @Test
    void onlyTheFirstStartWithTheNewKeyStartsANewMesh() throws Exception {
        run("s", "1")
                .facts()
                .write(FactsFile.Fact.NEW_KEY, List.of(key(1).keys().get(0).fingerprint()));
        assertThat(run("s", "1").startsNewMesh(key(1))).isTrue();
        assertThat(run("s", "1").startsNewMesh(key(2))).isFalse();
        run("s", "1").started(OWN, NodeKeyPair.generate(new SplittableRandom(1)).key());
        assertThat(run("s", "1").startsNewMesh(key(1))).isFalse();
    }

    @Test
    void agentKeepsWhatJoinHasWrittenMeanwhile() throws Exception {
        FactsFile agent = run("s", "1").facts();
        run("s", "1").facts().write(FactsFile.Fact.SEED, List.of("t:6000"));
        agent.keep(FactsFile.Fact.PUBLIC_IP, List.of(OWN, "203.0.113.2"));

        assertThat(state.resolve("facts"))
                .content(StandardCharsets.ISO_8859_1)
                .startsWith("onlink facts 1\nSEED t%3A6000\nPUBLIC_IP 172.16.0.2\nPUBLIC_IP 203.0.113.2\n");
        HostMemory next = run("s", "1");
        assertThat(next.seeds()).hasToString("[s:5114, t:6000]");
        assertThat(next.facts().publicIp(OWN)).contains(Ipv4.parse("203.0.113.2"));
        assertThat(next.facts().publicIp(OTHER)).as("a clone").isEmpty();
    }
}
