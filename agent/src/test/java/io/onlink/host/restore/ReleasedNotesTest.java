package io.onlink.host.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.onlink.extension.original.OriginalState;
import io.onlink.released.Recorded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file {@code before} of 0.3.0. */
class ReleasedNotesTest {
    @Test
    void sysctlsAndLinksAreRead(@TempDir Path directory) throws IOException {
        OriginalState original = Recorded.notes(Recorded.STATE, directory);

        assertThat(original.sysctls())
                .hasSize(5)
                .contains(entry("ip_forward", 0), entry("../ipv6/conf/eth0/accept_ra", 1));
        assertThat(original.hasMade("mybr0", OptionalInt.of(5))).isTrue();
    }
}
