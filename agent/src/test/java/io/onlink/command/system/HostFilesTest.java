package io.onlink.command.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.error.ExitException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostFilesTest {
    @TempDir
    Path directory;

    @Test
    void fileOfAnotherProgramIsReadDespiteItsBytes() throws Exception {
        Path file = Files.writeString(directory.resolve("resolv.conf"), "#\u00e9\0\nndots\n", ISO_8859_1);
        assertThat(HostFiles.readUtf8(file)).isEqualTo("#\ufffd\0\nndots\n");
        assertThat(HostFiles.update(file, "new\n")).isTrue();
    }

    /** The command reset must still delete such a file, and the command set must leave it alone. */
    @Test
    void settingsInMixedEncodingsExistButCannotBeEdited() throws Exception {
        Path file = Files.writeString(directory.resolve("onlink.yaml"), "# none\n", UTF_16);
        assertThat(HostSettings.existIn(file)).isFalse();

        Files.writeString(file, "mtu: 1400\n", APPEND);
        assertThat(HostSettings.existIn(file)).isTrue();
        assertThatThrownBy(() -> new SettingsEdit(file, Map.of("mtu", List.of("1300"))))
                .isInstanceOf(ExitException.class)
                .hasMessageStartingWith(file + " mixes UTF-8 and UTF-16");
    }

    @Test
    void ownFileInUnmarkedUtf16IsNamed() throws Exception {
        Path file = Files.writeString(directory.resolve("grant"), "AAAA\n", UTF_16LE);
        assertThatThrownBy(() -> HostFiles.read(file)).hasMessageContaining("UTF-16 without a byte-order mark");
    }
}
