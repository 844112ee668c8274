package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.released.Recorded070;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The current code reads an invitation that release 0.7.0 has printed. */
class Released070InvitationTest {
    @Test
    void renewalGivesAMemberItsNewName() throws IOException {
        Path file = Recorded070.STATE.resolve("rename.txt");
        try (InputStream in = Files.newInputStream(file)) {
            Invitation renewal = Invitation.read(in);

            assertThat(renewal.isRenewal()).isTrue();
            assertThat(renewal.settings()).contains("node-name=h4");
        }
    }
}
