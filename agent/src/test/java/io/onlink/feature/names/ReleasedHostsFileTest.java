package io.onlink.feature.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.released.Recorded040;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The block of 0.4.0 in {@code /etc/hosts}. A version that does not find it would leave its names there for ever. */
class ReleasedHostsFileTest {
    @Test
    void blockIsFoundAndWrittenAlike(@TempDir Path directory) throws IOException {
        Path recorded = Recorded040.STATE.resolve("etc-hosts");
        List<String> lines = new HostsFile(recorded).read();
        assertThat(lines).containsExactly("10.42.1.1 h1.onlink", "10.42.202.0 h2.onlink", "10.42.5.0 h5.onlink");
        Path file = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        new HostsFile(file).write(lines);
        assertThat(file).hasSameBinaryContentAs(recorded);
    }
}
