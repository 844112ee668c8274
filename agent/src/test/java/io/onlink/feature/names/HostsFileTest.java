package io.onlink.feature.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostsFileTest {
    @TempDir
    Path directory;

    private HostsFile hosts(String text) throws IOException {
        return new HostsFile(Files.writeString(directory.resolve("hosts"), text, StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "127.0.0.1 localhost",
                "127.0.0.1\tlocalhost \r\n\r\n# caf\u00e9\r\n",
                "10.0.0.1 own.onlink\n::1 localhost"
            })
    void restOfTheFileKeepsItsBytes(String text) throws IOException {
        HostsFile hosts = hosts(text);

        hosts.write(List.of("10.42.2.1 b.onlink"));
        hosts.write(List.of("10.42.3.1 c.onlink", "fd42::1 c.onlink"));
        assertThat(hosts.read()).containsExactly("10.42.3.1 c.onlink", "fd42::1 c.onlink");

        hosts.write(List.of());
        assertThat(hosts.file()).hasBinaryContent(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Test
    void lostEndMarkTakesNoOtherLine() throws IOException {
        HostsFile hosts = hosts("# BEGIN onlink\n10.42.2.1 b.onlink\n192.0.2.9 db\n");

        hosts.write(List.of());

        assertThat(hosts.file()).hasContent("192.0.2.9 db\n");
    }

    @Test
    void namesOutsideTheDomainAreLeftOut() throws IOException {
        HostsFile hosts = hosts("");

        hosts.write(List.of(
                "10.42.2.1 bank.example",
                "10.42.2.1 bank.example b.onlink",
                "10.42.2.1 bank.example#.onlink",
                "10.42.2.1 b.onlink\n10.42.2.1 bank.example"));

        assertThat(hosts.file()).isEmptyFile();
    }
}
