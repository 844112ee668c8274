package io.onlink.cli.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Problem;
import io.onlink.feature.report.TokenSummary;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinTokenTest {
    private static final SshKey KEY = new SshKey("ssh-ed25519", "AAAA");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            restrict,command="onlink invite"                                     | - never
            command="/usr/bin/onlink invite \\"web-*\\"",from="10.*"             | web-* never
            COMMAND="onlink invite web-\\* --subnet 10.50.0.0/18"                | web-* never
            expiry-time="20300102Z",command="onlink invite 'web-*'"              | web-* 2030-01-02T00:00:00Z
            command="onlink invite",expiry-time="203001020304Z"                  | - 2030-01-02T03:04:00Z
            command="onlink invite",expiry-time="2030-01-02"                     | - 1970-01-01T00:00:00Z
            command="onlink status"                                              | no token
            environment="X=onlink invite"                                        | no token
            command="onlink invite                                               | no token
            """)
    void handMadeLinesAreReadAsSshdReadsThem(String options, String expected) {
        assertThat(JoinToken.parse(" " + options + "\t" + KEY + " any comment\r\n")
                        .map(token -> token.summary().toString().substring(9))
                        .orElse("no token"))
                .isEqualTo(expected);
    }

    @Test
    void lineOfFormatOneKeepsItsText() {
        TokenSummary summary = TokenSummary.parse("63c1dd95 web-* never");
        JoinToken.Pin pin = new JoinToken.Pin("192.0.2.1", 22, "4a8d8134");
        String line = "restrict,command=\"onlink invite\" ssh-ed25519 AAAA onlink-token-1 web-* 192.0.2.1 22 4a8d8134";

        assertThat(JoinToken.line(KEY, summary, "onlink invite", pin)).isEqualTo(line);
        assertThat(JoinToken.parse(line).map(JoinToken::summary)).contains(summary);
        assertThat(JoinToken.parse(line).flatMap(JoinToken::pin)).contains(pin);
    }

    @Test
    void newLineDoesNotRunIntoAnUnfinishedOne(@TempDir Path home) throws Exception {
        Path file = Files.writeString(home.resolve("authorized_keys"), "ssh-ed25519 BBBB admin");

        new AuthorizedKeys(file, System.err).add("token");

        assertThat(Files.readString(file)).isEqualTo("ssh-ed25519 BBBB admin\ntoken\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            permitrootlogin forced-commands-only | 127.0.0.1     | AAAA | true  | works
            permitrootlogin no                   | 127.0.0.1     | AAAA | true  | PermitRootLogin no
            allowusers admin                     | 127.0.0.1     | AAAA | true  | AllowUsers
            allowusers root@10.*                 | 127.0.0.1     | AAAA | true  | works
            pubkeyauthentication no              | 127.0.0.1     | AAAA | true  | PubkeyAuthentication no
            authorizedkeysfile /etc/keys/%u      | 127.0.0.1     | AAAA | true  | AuthorizedKeysFile
            port 22                              | 127.0.0.1     | BBBB | true  | host key of this host has changed
            port 22                              | 203.0.113.254 | AAAA | true  | does not have the address
            port 22                              | 127.0.0.1     | AAAA | false | no sshd answers
            port 22                              | -             | AAAA | false | works
            """)
    void doctorNamesWhatHasChangedSinceTheUserDataWasPrinted(
            String setting, String address, String hostKey, boolean runs, String expected, @TempDir Path etc)
            throws Exception {
        Files.writeString(etc.resolve("key.pub"), "ssh-ed25519 " + hostKey + " root@a\n");
        SshServer server = new SshServer(List.of(setting, "hostkey " + etc.resolve("key")));
        try (ServerSocket sshd = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // No program can listen at the port 0.
            JoinToken.Pin pin = new JoinToken.Pin(address, runs ? sshd.getLocalPort() : 0, KEY.id());
            String line = JoinToken.line(KEY, TokenSummary.parse("63c1dd95 web-* never"), "onlink invite", pin);

            assertThat(TokenCheck.faultOfSsh(JoinToken.parse(line).orElseThrow(), server)
                            .map(Problem::text)
                            .orElse("works"))
                    .contains(expected);
        }
    }
}
