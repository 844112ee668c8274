package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InvitationTest {
    private static final Invitation INVITATION = new Invitation(
            List.of("overlay-cidr=10.50.0.0/16", "seed=172.16.165.33", "seed=172.16.165.34"),
            Map.of(Setting.KEY_FILE, "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n"));

    /** docs/internals/protocol.md describes this format. If it changes, the number has to change, too. */
    private static final String TEXT = "onlink-secret-invitation-1,overlay-cidr=10.50.0.0/16,seed=172.16.165.33,"
            + "seed=172.16.165.34,key-file=QUFFQ0F3UUZCZ2NJQ1FvTERBME9EeEFSRWhNVUZSWVhHQmthR3h3ZEhoOD0K,sum=79599581";

    @Test
    void formatIsFixed() {
        assertThat(INVITATION.text()).isEqualTo(TEXT);
        assertThat(INVITATION).asString().doesNotContain("QUF", "AAE");
    }

    @Test
    void onlyExtrasComeBeforeTheInvitation() throws Exception {
        Invitation invitation = new Invitation(
                List.of("seed=192.0.2.1", "relay=auto"),
                Map.of(),
                new Invitation.Extras(List.of("c9f1fea2"), List.of(), Optional.empty(), ""));
        assertThat(invitation.text())
                .matches("onlink-keys-1,retired=c9f1fea2,check=.{8},"
                        + "onlink-secret-invitation-1,seed=192.0.2.1,relay=auto,sum=.{8}");
        assertThat(read(invitation.text(), StandardCharsets.UTF_8)).isEqualTo(invitation);
        assertThatThrownBy(() -> read(invitation.text().replace("c9f1", "c9f2"), StandardCharsets.UTF_8))
                .hasMessageContaining("damaged");
    }

    /** {@code %s} is the invitation, {@code ~} a line end. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "%s~",
                "  %s  ~~",
                "\"%s\"",
                "\u201c%s\u201d",
                "\ufeff%s",
                "# a comment~%s~",
                "root@first:~# onlink invite~# a comment~%s~root@first:~# ",
                "%s~%<s~"
            })
    void copiedTextIsRead(String form) throws Exception {
        for (String lineEnd : List.of("\n", "\r\n")) {
            String wrapped = INVITATION.text().replaceAll("(.{61})", "$1" + lineEnd + "  > ");
            for (String text : List.of(INVITATION.text(), wrapped)) {
                String copy = String.format(form.replace("~", lineEnd), text);
                assertThat(read(copy, StandardCharsets.UTF_8)).isEqualTo(INVITATION);
                assertThat(read(copy, StandardCharsets.UTF_16LE)).isEqualTo(INVITATION);
            }
        }
    }

    @Test
    void readingStopsAtTheEnd() throws Exception {
        ByteArrayInputStream in =
                new ByteArrayInputStream((INVITATION.text() + "\nmore").getBytes(StandardCharsets.UTF_8));
        assertThat(Invitation.read(in)).isEqualTo(INVITATION);
        assertThat(in.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo("\nmore");
    }

    /** No part of an invitation is accepted, and the message never contains the key. */
    @Test
    void truncatedTextIsNamed() {
        String text = INVITATION.text();
        for (int length = Invitation.START.length(); length < text.length(); length++) {
            String part = text.substring(0, length);
            assertThatThrownBy(() -> read(part, StandardCharsets.UTF_8))
                    .as(part)
                    .hasMessage("the invitation is incomplete: its end is missing; copy all of it");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ''                                        | there is no input; 'onlink invite' on a host of the mesh prints one
                    bash: onlink: command not found           | the input is not an invitation; 'onlink invite' on
                    onlink-secret-inv                         | the input is not an invitation; 'onlink invite' on
                    onlink-secret-invitation-2,x=y            | the invitation has format 2, but this version reads only 1; install
                    onlink-secret-invitation-12:x             | the invitation has format 12, but this version reads only 1; install
                    onlink-secret-invitation-1,a=b,sum=00000000 | the invitation was damaged on its way; copy it again
                    """)
    void otherTextIsNamed(String text, String message) {
        assertThatThrownBy(() -> read(text, StandardCharsets.UTF_8))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void endlessInputIsRefused() {
        assertThatThrownBy(() -> read("x".repeat(1 << 20), StandardCharsets.UTF_8))
                .hasMessageStartingWith("the input is not an invitation");
    }

    private static Invitation read(String text, Charset charset) throws IOException {
        return Invitation.read(new ByteArrayInputStream(text.getBytes(charset)));
    }

    @Test
    void rulesTravelInBase64() throws Exception {
        Invitation invitation =
                new Invitation(List.of("access=enforce", "allow=web-*:all@db-*", "shared-rules=true"), Map.of());
        assertThat(invitation.text())
                .startsWith("onlink-secret-invitation-1,access=enforce,allow=d2ViLSo6YWxsQGRiLSo=,shared-rules=true,");
        assertThat(read(invitation.text(), StandardCharsets.UTF_8)).isEqualTo(invitation);
    }
}
