package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.released.Recorded050;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** An invitation that 0.5.0 has printed in a mesh with {@code dns: true}. */
class Released050InvitationTest {
    @Test
    void dnsInTheFirstPartIsRead() throws IOException {
        Path file = Recorded050.STATE.resolve("invitation.txt");
        try (InputStream in = Files.newInputStream(file)) {
            Invitation invitation = Invitation.read(in);
            assertThat(invitation.settings()).contains("dns=true");
        }
    }
}
