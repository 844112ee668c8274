package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each digit stands for a key. */
class StoredKeysTest {
    @TempDir
    private Path directory;

    private static MeshKey key(int number) {
        return MeshKey.parse(MeshKey.newText(new SplittableRandom(number)));
    }

    private static Keyring ring(String digits) {
        return Keyring.of(digits.chars().mapToObj(StoredKeysTest::key).toList());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the file, the keys after the rotation, the file later, the keys that count
            0,  1,   0,  1
            0,  10,  0,  10
            # the three steps by hand
            0,  1,   02, 12
            0,  1,   20, 21
            0,  1,   2,  2
            # after 'onlink key save'
            0,  1,   1,  1
            0,  1,   21, 21
            # a rotation has interrupted the steps by hand
            02, 021, 20, 201
            02, 021, 2,  2
            02, 1,   2,  1
            """)
    void keysThatCount(String file, String rotated, String later, String counting) throws IOException {
        StoredKeys.NONE.with(ring(rotated).keys(), ring(file)).write(directory);

        assertThat(StoredKeys.read(directory).over(ring(later)).keys())
                .isEqualTo(ring(counting).keys());
    }

    /** The agent keeps the copy of the key file from its start, while systemd saves the keys of some steps. */
    @Test
    void everySavedKeyFileGivesTheKeysOfTheLatestStep() {
        StoredKeys stored = StoredKeys.NONE;
        List<Keyring> saved = new ArrayList<>(List.of(ring("0")));
        for (String step : List.of("01", "10", "1", "12", "21", "213", "321", "3", "34", "43", "4")) {
            stored = stored.with(ring(step).keys(), ring("0"));
            for (Keyring file : saved) {
                assertThat(stored.over(file).keys())
                        .as("step %s with the file %s", step, file)
                        .isEqualTo(ring(step).keys());
            }
            saved.add(ring(step));
        }
    }

    @Test
    void keyOfTheFileStaysRetiredForGood() {
        StoredKeys stored = StoredKeys.NONE;
        for (int number = 100; number < 400; number++) {
            stored = stored.with(List.of(key(number)), ring("0"));
        }
        assertThat(stored.over(ring("0")).keys()).containsExactly(key(399));
    }

    @Test
    void formatsAreFixed() throws IOException {
        StoredKeys.NONE.with(ring("1").keys(), ring("0")).at("4 step").write(directory);
        NodeKeyPair node = NodeKeyFile.readOrCreate(StateDirectory.of(directory), "a");

        assertThat(text("keys"))
                .startsWith("onlink keys 1\nkey " + key('1').text() + "\nreplaced " + key('0') + "\nrotation 4 step\n");
        assertThat(text("node-key")).startsWith("onlink node-key 1\n" + node.text() + "\na\n");
        assertThat(NodeKeyFile.readOrCreate(StateDirectory.of(directory), "a").key())
                .isEqualTo(node.key());
        assertThat(NodeKeyFile.readOrCreate(StateDirectory.of(directory), "clone")
                        .key())
                .isNotEqualTo(node.key());
    }

    private String text(String file) throws IOException {
        return Files.readString(directory.resolve(file), StandardCharsets.ISO_8859_1);
    }

    @Test
    void damagedFilesAreNotReplaced() throws IOException {
        Files.writeString(directory.resolve("keys"), "onlink keys 1\nkey");
        Files.writeString(directory.resolve("node-key"), "damaged");

        assertThatThrownBy(() -> StoredKeys.read(directory)).isInstanceOf(IOException.class);
        assertThat(NodeKeyFile.readOrCreate(StateDirectory.of(directory), "a")).isNotNull();
        assertThat(directory.resolve("node-key")).hasContent("damaged");
    }

    @Test
    void failedStartUnderAnotherNameKeepsTheNodeKey() throws IOException {
        NodeKey own = nodeKey("a");
        NodeKey other = nodeKey("b");
        assertThat(nodeKey("b")).as("a grant can be signed for it").isEqualTo(other);
        assertThat(nodeKey("a")).isEqualTo(own);
        NodeKeyFile.settle(StateDirectory.of(directory), "a", own);
        assertThat(nodeKey("a")).isEqualTo(own);

        NodeKeyFile.settle(StateDirectory.of(directory), "b", other);
        assertThat(NodeKeyFile.read(directory, "b").map(NodeKeyPair::key)).contains(other);
        assertThat(directory.toFile().list())
                .as("a clone keeps no key of its original")
                .containsExactly("node-key");
    }

    private NodeKey nodeKey(String name) {
        return NodeKeyFile.readOrCreate(StateDirectory.of(directory), name).key();
    }
}
