package io.onlink.feature.grants.command.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.onlink.base.error.ExitException;
import io.onlink.released.Recorded070;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The current code reads the lines of {@code authorized_keys} and the user data that release 0.7.0 has written. */
class Released070TokensTest {
    private static final Instant EXPIRY = Instant.parse("2054-05-21T20:50:29Z");

    @Test
    void tokensWithGrantsKeepTheirIdsGroupsAndPins() throws IOException {
        List<JoinToken> tokens = tokens("authorized_keys-grants");

        assertThat(tokens).map(token -> token.summary().id()).containsExactly("a20fd572", "8cb9e07f");
        assertThat(tokens).map(token -> token.summary().group()).containsExactly("web-*", "job-*");
        assertThat(tokens).allMatch(JoinToken::asksForGroup);
        assertThat(tokens)
                .map(token -> token.pin().orElseThrow())
                .containsExactly(
                        new JoinToken.Pin("198.51.100.13", 22, "3fbc268a"), new JoinToken.Pin("-", 2222, "3fbc268a"));
    }

    /** The line has a local time, and this machine's zone may differ from that of the recording by up to 14 hours. */
    @Test
    void tokensKeepTheirExpiry() throws IOException {
        List<JoinToken> tokens = tokens("authorized_keys-grants");

        assertThat(tokens.get(0).summary().expiry().orElseThrow()).isCloseTo(EXPIRY, within(14, ChronoUnit.HOURS));
        assertThat(tokens.get(1).summary().expiry()).isEmpty();
    }

    @Test
    void tokenWithoutGrantsHasItsGroupFromTheComment() throws IOException {
        JoinToken token = tokens("authorized_keys-plain").get(0);

        assertThat(token.summary()).hasToString("f175cd62 web-* never");
        assertThat(token.isForAnyHost()).isTrue();
    }

    @Test
    void userDataNamesItsTokenAndItsInviter() throws Exception {
        UserData data = userData("user-data-grants.yaml");

        assertThat(data.token()).hasToString("a20fd572 web-* " + EXPIRY);
        assertThat(data.inviterNames()).containsExactly("h1");
        assertThat(Recorded070.STATE.resolve("authorized_keys-grants"))
                .content()
                .contains(" " + data.publicKey() + " ");
    }

    /** The script in the user data reads the lines of the inviters, so a new line must have the same form. */
    @Test
    void userDataGetsAFurtherInviter() throws Exception {
        UserData data = userData("user-data-plain.yaml");

        UserData more = data.with(new UserData.Inviter("h7", "192.0.2.7", 22, new SshKey("ssh-ed25519", "AAAA")));

        assertThat(more.inviterNames()).containsExactly("h5", "h6", "h7");
        assertThat(more.text().replace("      h7 192.0.2.7 22 ssh-ed25519 AAAA\n", ""))
                .isEqualTo(data.text());
    }

    private static List<JoinToken> tokens(String file) throws IOException {
        return Files.readAllLines(Recorded070.STATE.resolve(file)).stream()
                .map(line -> JoinToken.parse(line).orElseThrow())
                .toList();
    }

    private static UserData userData(String file) throws IOException, ExitException {
        return UserData.parse(Files.readString(Recorded070.STATE.resolve(file)));
    }
}
