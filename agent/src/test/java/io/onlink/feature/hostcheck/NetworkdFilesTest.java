package io.onlink.feature.hostcheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkdFilesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [Match];Name=*                              | true
            [Match];Name = en* tunl0                    | true
            # all links;[Match];[Network];DHCP=yes      | true
            [Match];Name=!lo eth0;[Network];DHCP=yes    | true
            [Match];Name=!tunl* lo;[Network];DHCP=yes   | false
            [Match];Name=en*;[Network];DHCP=yes         | false
            [Match];Name=*;[Link];Unmanaged=yes         | false
            [Match];Name=*;Type=ether;[Network];DHCP=no | false
            [Match];Name=[;[Network];DHCP=no            | false
            ''                                          | false
            """)
    void aFileMatchesTheTunnel(String lines, boolean managed) throws Exception {
        Path file = Files.writeString(directory.resolve("50-all.network"), lines.replace(';', '\n'));
        assertThat(NetworkdFiles.managing("tunl0", List.of(directory))
                        .filter(file::equals)
                        .isPresent())
                .isEqualTo(managed);
    }

    @Test
    void theFirstMatchCounts() throws Exception {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        Path lib = Files.createDirectory(directory.resolve("lib"));
        List<Path> directories = List.of(etc, lib, directory.resolve("none"));
        Path all = Files.writeString(lib.resolve("10-all.network"), "[Match]\nName=*\n");
        Files.writeString(lib.resolve("05-wifi.network"), "[Match]\nType=wlan\n");
        assertThat(NetworkdFiles.managing("tunl0", directories)).contains(all);
        Files.writeString(etc.resolve("00-onlink.network"), "[Match]\nName=tunl0\n[Link]\nUnmanaged=yes\n");
        assertThat(NetworkdFiles.managing("tunl0", directories)).isEmpty();
        assertThat(NetworkdFiles.managing("br0", directories)).contains(all);
        Files.createFile(etc.resolve("10-all.network")); // hides the other one
        assertThat(NetworkdFiles.managing("br0", directories)).isEmpty();
    }
}
