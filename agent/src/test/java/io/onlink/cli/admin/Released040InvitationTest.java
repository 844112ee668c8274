package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.released.Recorded040;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An invitation that 0.4.0 has printed for a host with only a private address. */
class Released040InvitationTest {
    private static final Path FILE = Recorded040.STATE.resolve("invitation.txt");

    @Test
    void grantNamesThePlaceholder() throws IOException {
        Invitation invitation = read();
        NodeKey key = invitation.extras().nodeKey().orElseThrow().key();
        assertThat(Placeholder.of(key)).isEqualTo(Recorded040.PLACEHOLDER);
        assertThat(Recorded040.authority()
                        .verify(GrantToken.parse(invitation.grant().orElseThrow()))
                        .grant())
                .isEqualTo(new Grant(
                        "h5",
                        List.of(Recorded040.PRIVATE_IP, Recorded040.PLACEHOLDER),
                        List.of(Prefix.parse("10.42.5.0/24")),
                        Optional.of(key.fingerprint())));
    }

    @Test
    void settingsOfTheFirstPartAreRead() throws IOException {
        Invitation invitation = read();
        assertThat(invitation.settings()).contains("names=true", "wireguard=auto", "relay=auto");
    }

    private static Invitation read() throws IOException {
        try (InputStream in = Files.newInputStream(FILE)) {
            return Invitation.read(in);
        }
    }
}
