package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Setting;
import io.onlink.base.inet.Prefix;
import io.onlink.command.system.HostKeys;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.feature.grants.Authority;
import io.onlink.released.Recorded;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An invitation that 0.3.0 has printed. */
class ReleasedInvitationTest {
    private static final Path FILE = Recorded.STATE.resolve("invitation.txt");

    @Test
    void settingsAndKeysAreRead() throws Exception {
        Invitation invitation = read();
        assertThat(invitation.settings())
                .contains(
                        "seed=198.51.100.2", "overlay-cidr=fd42::/48", "node-name=h6", "wireguard=auto", "relay=auto");
        assertThat(HostKeys.parse(invitation.content(Setting.KEY_FILE).orElseThrow(), "it")
                        .fingerprints())
                .containsExactly("f3f67cb8");
        assertThat(invitation.extras().retired()).containsExactly("28b36092", "a872632d");
        assertThat(invitation.extras().witnesses()).hasSize(4).startsWith("198.51.100.2:5114");
    }

    @Test
    void grantNamesTheNodeKey() throws IOException {
        Invitation invitation = read();
        Authority authority =
                Authority.parse(invitation.content(Setting.AUTHORITY).orElseThrow());
        String key = invitation.extras().nodeKey().orElseThrow().key().fingerprint();
        assertThat(authority
                        .verify(GrantToken.parse(invitation.grant().orElseThrow()))
                        .grant())
                .isEqualTo(new Grant(
                        "h6",
                        List.of(Recorded.nodeIp(6)),
                        List.of(Prefix.parse("10.42.6.0/24"), Prefix.parse("fd42:0:0:6::/64")),
                        Optional.of(key)));
    }

    private static Invitation read() throws IOException {
        try (InputStream in = Files.newInputStream(FILE)) {
            return Invitation.read(in);
        }
    }
}
