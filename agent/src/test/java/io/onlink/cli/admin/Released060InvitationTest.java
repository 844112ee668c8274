package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.released.Recorded060;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * These tests read invitations (the text with which a host joins a mesh) that release 0.6.0 printed. That mesh used
 * signed subnet permissions (grants), mesh-wide access rules and named services.
 */
class Released060InvitationTest {
    @Test
    void newHostGetsTheRulesOfTheMesh() throws IOException {
        Invitation invitation = read("invitation.txt");
        assertThat(invitation.settings())
                .contains(
                        "shared-rules=true",
                        "access=enforce",
                        "allow=h*:tcp/5432@db.onlink",
                        "service-hosts=db@h*",
                        "service-hosts=web@h2",
                        "udp-ports=8");
        assertThat(invitation.isRenewal()).isFalse();
    }

    @Test
    void renewalGivesAMemberItsNewGrant() throws IOException {
        Invitation renewal = read("renewal.txt");
        assertThat(renewal.isRenewal()).isTrue();
        assertThat(renewal.verified().orElseThrow().subnets()).contains(Prefix.parse("192.168.7.0/24"));
    }

    private static Invitation read(String name) throws IOException {
        Path file = Recorded060.STATE.resolve(name);
        try (InputStream in = Files.newInputStream(file)) {
            return Invitation.read(in);
        }
    }
}
