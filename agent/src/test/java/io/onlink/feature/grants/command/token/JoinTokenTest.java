package io.onlink.feature.grants.command.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.command.system.Programs;
import io.onlink.feature.grants.TokenSummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JoinTokenTest {
    private static final SshKey KEY = new SshKey("ssh-ed25519", "AAAA");
    private static final TokenSummary WEB = TokenSummary.parse("63c1dd95 web-* never");
    private static final JoinToken.Pin PIN = new JoinToken.Pin("192.0.2.1", 22, "4a8d8134");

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

    @ParameterizedTest
    @CsvSource({"'', false", "'env JOIN_TOKEN_ID=63c1dd95 ', true", "'env JOIN_TOKEN_ID=4a8d8134 ', false"})
    void lineIsReadWithAndWithoutItsId(String start, boolean passesId) {
        String line = "restrict,command=\"" + start + "onlink invite\" " + KEY
                + " onlink-token-1 web-* 192.0.2.1 22 4a8d8134";

        assertThat(JoinToken.parse(line)).contains(new JoinToken(WEB, "", passesId, Optional.of(PIN)));
        assertThat(JoinToken.line(KEY, WEB, "onlink invite", PIN).equals(line)).isEqualTo(passesId);
    }

    @Test
    void expiryDoesNotDependOnTheZoneOfTheUser() {
        TokenSummary token = TokenSummary.parse("63c1dd95 web-* 2030-01-02T03:04:05Z");
        String asSshdReadsIt = Programs.run("env", "-u", "TZ", "date", "-d", "2030-01-02T03:04:05Z", "+%Y%m%d%H%M%S")
                .output();
        TimeZone own = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Kiritimati"));
            String line = JoinToken.line(KEY, token, "onlink invite", PIN);
            TimeZone.setDefault(TimeZone.getTimeZone("Pacific/Pago_Pago"));

            assertThat(line).contains("expiry-time=\"" + asSshdReadsIt + "\"");
            assertThat(JoinToken.parse(line).map(JoinToken::summary)).contains(token);
        } finally {
            TimeZone.setDefault(own);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "-", " ", "=", "\\\\", "--a", "--config"})
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void veryLongWordDelaysNoCommand(String part) {
        JoinToken token = JoinToken.parse("command=\"onlink invite " + part.repeat(300_000) + "\" " + KEY)
                .orElseThrow();

        assertThat(token.asksForGroup()).isFalse();
        assertThat(token.isForAnyHost()).isEqualTo(part.isBlank());
        assertThat(token.settingsFile()).isEqualTo(ConfigReader.DEFAULT_FILE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [::]:2222,0.0.0.0:2222            | 2222
            10.0.0.1:2200,192.0.2.1:2222      | 2222
            192.0.2.1:2222 rdomain management | 2222
            10.0.0.1:2200                     | 2022
            """)
    void trialTakesThePortOfItsAddress(String sockets, int port) {
        SshServer server = new SshServer(("port 2022," + sockets)
                .replace(",", "\nlistenaddress ")
                .lines()
                .toList());

        assertThat(server.port("192.0.2.1")).isEqualTo(port);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1     | BBBB | does not work, because the SSH host key of this host has changed
            203.0.113.254 | AAAA | does not work, because this host does not have the address
            127.0.0.1     | AAAA | is unchecked, because
            """)
    void tokenIsNotOkWithoutALogin(String address, String hostKey, String expected, @TempDir Path etc)
            throws Exception {
        Files.writeString(etc.resolve("key.pub"), "ssh-ed25519 " + hostKey + " root@a\n");
        SshServer server = new SshServer(List.of("hostkey " + etc.resolve("key")));
        Config config = new ConfigReader().read(List.of("--config=/dev/null", "--subnet=10.50.0.0/24"), Map.of());
        TokenCheck check = new TokenCheck(config, new AuthorizedKeys(etc.resolve("keys"), System.err), Instant.EPOCH);

        // No program can listen at the port 0.
        TokenCheck.Fault fault = check.faultOfPin(WEB, new JoinToken.Pin(address, 0, KEY.id()), server)
                .orElseThrow();

        assertThat(fault.note().text()).contains(expected);
        assertThat(fault.state()).startsWith(expected.replace("is unchecked", "unchecked"));
        assertThat(fault.note().isNote()).isTrue();
    }
}
