package io.onlink.extension.original;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class OriginalStateTest {
    @TempDir
    private Path directory;

    private Path file() {
        return directory.resolve("before");
    }

    /** The notes in {@code state-ed694e4}, as if that agent had run here. */
    public static String notesOfEd694e4() throws IOException {
        try (InputStream file = OriginalStateTest.class.getResourceAsStream("/state-ed694e4/before")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceFirst("here = .*", Matcher.quoteReplacement("here = " + ProcFiles.here()));
        }
    }

    @Test
    void notesOfEd694e4AreRead() throws IOException {
        Files.writeString(file(), notesOfEd694e4());
        OriginalState original = OriginalState.in(directory);
        // The order in which they have to be written.
        assertThat(original.sysctls())
                .containsExactly(
                        entry("ip_forward", 0),
                        entry("conf/all/accept_redirects", 0),
                        entry("conf/eth0/forwarding", 1));
        assertThat(original.hasMade("mybr0", OptionalInt.of(5))).isTrue();
        assertThat(original.hasMade("tunl0", OptionalInt.of(4))).isFalse();
    }

    @Test
    void restartKeepsTheOriginalValue() {
        OriginalState.in(directory).noteSysctl("ip_forward", 0);
        OriginalState.in(directory).noteSysctl("ip_forward", 1);
        assertThat(OriginalState.in(directory).sysctls()).isEqualTo(Map.of("ip_forward", 0));
    }

    @Test
    void notesOfAnotherBootAreIgnored() throws IOException {
        OriginalState.in(directory).noteSysctl("ip_forward", 0);
        Files.writeString(file(), Files.readString(file()).replaceFirst("here = .", "here = x"));
        assertThat(OriginalState.in(directory).isEmpty()).isTrue();
    }

    @Test
    void damagedFileIsIgnored() throws IOException {
        for (String text : new String[] {"", "\0\0\0", "here = ", "no note", "x".repeat(70_000)}) {
            Files.writeString(file(), text);
            assertThat(OriginalState.in(directory).isEmpty()).isTrue();
        }
    }

    @Test
    void createdLinkIsIdentifiedByItsIndex() {
        OriginalState original = OriginalState.in(directory);
        original.noteMade("onl0", 6);
        original.noteMade("onl0", 7);
        assertThat(original.hasMade("onl0", OptionalInt.of(7))).isTrue();
        assertThat(original.hasMade("onl0", OptionalInt.of(6))).isFalse();
        assertThat(original.hasMade("onl0", OptionalInt.empty())).isFalse();
        assertThat(original.hasMade("onl1", OptionalInt.of(7))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/etc/number",
                "../../kernel/modules_disabled",
                "tcp_syncookies",
                "conf/../forwarding",
                "conf/a/../../forwarding"
            })
    void unknownSysctlIsNotRestored(String name) {
        OriginalState.in(directory).noteSysctl(name, 0);
        OriginalState.in(directory).noteSysctl("../ipv6/conf/eth0.7/accept_ra", 1);
        assertThat(OriginalState.in(directory).sysctls()).containsOnlyKeys("../ipv6/conf/eth0.7/accept_ra");
    }
}
