package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of both files, byte for byte. Later releases must read it. */
class ListFileTest {
    @TempDir
    Path state;

    private void write(String name, String text, String checksum) throws Exception {
        Files.write(
                Files.writeString(state.resolve(name), text),
                HexFormat.of().parseHex(checksum),
                StandardOpenOption.APPEND);
    }

    @Test
    void subnetsOfVersionOneAreRead() throws Exception {
        write("subnets", "onlink subnets 1\n10.42.2.0/24\nfd42:2::/64\n", "000785e2");
        ListFile<Prefix> file = ListFile.subnets(StateDirectory.of(state));
        assertThat(file.last()).containsExactly(Prefix.parse("10.42.2.0/24"), Prefix.parse("fd42:2::/64"));
    }

    @Test
    void fingerprintsOfVersionOneAreRead() throws Exception {
        write("fingerprints", "onlink fingerprints 1\n630dcd29\n", "49d9116c");
        ListFile<String> file = ListFile.fingerprints(StateDirectory.of(state));
        assertThat(file.last()).containsExactly("630dcd29");
    }

    @Test
    void damagedFileIsIgnoredAndReplaced() throws Exception {
        write("fingerprints", "onlink fingerprints 1\n630dcd28\n", "49d9116c");
        ListFile<String> file = ListFile.fingerprints(StateDirectory.of(state));
        assertThat(file.last()).isEmpty();
        file.keep(List.of("b5bd547b"));
        assertThat(ListFile.fingerprints(StateDirectory.of(state)).last()).containsExactly("b5bd547b");
    }
}
