package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.config.Setting;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsEditTest {
    @TempDir
    Path directory;

    private Path edit(byte[] content) throws Exception {
        Path file = Files.write(directory.resolve("real.yaml"), content);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(directory.resolve("onlink.yaml"), file);
        SettingsEdit.apply(
                new HostSettings(new Invocation(
                        CommandTable.root(config -> 0),
                        List.of(),
                        List.of("--config=" + link),
                        Map.of(),
                        new Streams(System.in, System.out, System.err, false))),
                Map.of(Setting.PUBLIC_IP, "auto", Setting.PRIVATE_NETWORK, "west"));
        return file;
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "ISO-8859-1, false", "UTF-16LE, true", "UTF-16, true"})
    void allOtherBytesStay(Charset charset, boolean windows) throws Exception {
        String newline = windows ? "\r\n" : "\n";
        String text = String.join(
                newline,
                "#public-ip: none",
                "public-ip: '203.0.113.2'  # caf\u00e9",
                "node-name: a",
                "subnet: 10.42.1.0/24");
        Path file = edit(text.getBytes(charset));
        assertThat(file)
                .hasBinaryContent((text.replace("'203.0.113.2'", "auto") + newline + "private-network: west" + newline)
                        .getBytes(charset));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void unusualFormIsLeftAlone() {
        String text = "{node-name: a, subnet: 10.42.1.0/24}";
        assertThatThrownBy(() -> edit(text.getBytes(StandardCharsets.UTF_8))).hasMessageContaining("'public-ip: auto'");
        assertThat(directory.resolve("real.yaml")).hasContent(text);
        assertThat(directory.toFile().list()).hasSize(2);
    }
}
